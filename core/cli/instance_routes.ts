import { command } from "./command.ts";
import {
  hostNames,
  instanceNames,
  serviceAndInstanceNames,
  serviceAndOneInstanceName,
  serviceNames,
} from "./completion/live_names.ts";
import { parseBytes, parseCount, parsePositive, timeoutFlag, waitFlag } from "./flags.ts";
import { sinceForms } from "./point_in_time.ts";
import {
  type ExecFlags,
  type LogFlags,
  type MoveFlags,
  type PlannedFlags,
  plannedFlags,
  serviceAliases,
  serviceFlags,
  serviceOutputAliases,
  serviceOutputFlags,
  serviceParameter,
} from "./service_flags.ts";

export const move = command<MoveFlags, [string, string]>({
  brief: "Move an instance to another host, with its data",
  details:
    "The data is copied while the instance runs. Then the instance stops, the last changes are copied, " +
    "and it starts on the new host. The old copy of the data is set aside. Instances that share the " +
    "data move together. To cancel a move, give the current host with --to.",
  load: async () => (await import("./commands/move.ts")).moveInstance,
  parameters: {
    flags: {
      ...serviceOutputFlags,
      to: {
        kind: "parsed",
        parse: String,
        proposeCompletions: hostNames,
        optional: true,
        placeholder: "HOST",
        brief: "Move to this host (default: any host with enough room)",
      },
      limit: {
        kind: "parsed",
        parse: parseBytes,
        optional: true,
        placeholder: "SIZE",
        brief: "Copy at most this much per second, as 50M",
      },
      verify: {
        kind: "boolean",
        optional: true,
        withNegated: false,
        brief: "Compare all content after the copy, even above 2 GB",
      },
      wait: waitFlag,
      timeout: { ...timeoutFlag, default: "1d" },
    },
    aliases: serviceOutputAliases,
    positional: {
      kind: "tuple",
      parameters: [
        {
          parse: String,
          proposeCompletions: serviceNames,
          placeholder: "SERVICE",
          brief: "Service, as NAME or NAMESPACE/NAME",
        },
        {
          parse: String,
          proposeCompletions: instanceNames,
          placeholder: "INSTANCE",
          brief: "Instance, as db-0",
        },
      ],
    },
  },
});

const instancesParameter = {
  kind: "array",
  minimum: 1,
  parameter: {
    parse: String,
    proposeCompletions: serviceAndInstanceNames,
    placeholder: "WORD",
    brief: "Service, then instances (default: all)",
  },
} as const;

export const restart = command<PlannedFlags, [string, ...string[]]>({
  brief: "Restart instances, one at a time for each node",
  usage: ["NAME [INSTANCE...]"],
  load: async () => (await import("./commands/deploy.ts")).restartService,
  parameters: {
    flags: plannedFlags,
    aliases: serviceOutputAliases,
    positional: instancesParameter,
  },
});

export const stop = command<PlannedFlags, [string, ...string[]]>({
  brief: "Stop instances until you start them again",
  usage: ["NAME [INSTANCE...]"],
  details: [
    "Stopped instances keep their hosts, ports and data. They stay stopped after a boot and after a",
    "new deploy. Instances that use them keep running. To start them: khutulun service start",
  ].join(" "),
  load: async () => (await import("./commands/stop.ts")).stopService,
  parameters: {
    flags: plannedFlags,
    aliases: serviceOutputAliases,
    positional: instancesParameter,
  },
});

export const start = command<PlannedFlags, [string, ...string[]]>({
  brief: "Start stopped instances",
  usage: ["NAME [INSTANCE...]"],
  load: async () => (await import("./commands/stop.ts")).startService,
  parameters: {
    flags: plannedFlags,
    aliases: serviceOutputAliases,
    positional: instancesParameter,
  },
});

export const logs = command<LogFlags, [string, string?]>({
  brief: "Show the logs of a service's instances, merged by time",
  details: [
    "Each line starts with its time and instance. With one INSTANCE, and an output that is not a",
    "terminal, lines are printed unchanged, for use by other programs; --times adds times.",
  ].join(" "),
  load: async () => (await import("./commands/logs.ts")).showLogs,
  parameters: {
    flags: {
      ...serviceFlags,
      follow: {
        kind: "boolean",
        optional: true,
        withNegated: false,
        brief: "Keep showing new lines until Ctrl-C",
      },
      lines: {
        kind: "parsed",
        parse: parseCount,
        optional: true,
        placeholder: "COUNT",
        brief: "Show this many last lines of each instance (default: 100; with --since: all)",
      },
      since: {
        kind: "parsed",
        parse: String,
        optional: true,
        placeholder: "TIME",
        brief: `Show lines since this time, as ${sinceForms}`,
      },
      times: { kind: "boolean", optional: true, brief: "Start each line with its time" },
      run: {
        kind: "parsed",
        parse: parsePositive,
        optional: true,
        placeholder: "NUMBER",
        brief: "Show only this run of a job (see job history)",
      },
    },
    aliases: { ...serviceAliases, f: "follow" },
    positional: {
      kind: "tuple",
      parameters: [serviceParameter, {
        parse: String,
        proposeCompletions: instanceNames,
        optional: true,
        placeholder: "INSTANCE",
        brief: "Show only this instance",
      }],
    },
  },
});

export const exec = command<ExecFlags, string[]>({
  brief: "Run a command in the environment of an instance",
  details: [
    "The command has the user, environment and directory of the instance. Its output and exit code are",
    "passed on. For a shell: khutulun service exec -it NAME INSTANCE -- sh",
  ].join(" "),
  usage: ["[-it] NAME INSTANCE -- COMMAND [ARGUMENT...]"],
  load: async () => (await import("./commands/exec.ts")).execInstance,
  parameters: {
    flags: {
      ...serviceFlags,
      interactive: {
        kind: "boolean",
        optional: true,
        withNegated: false,
        brief: "Pass standard input to the command",
      },
      tty: {
        kind: "boolean",
        optional: true,
        withNegated: false,
        brief: "Give the command a terminal of the same size as this one",
      },
    },
    aliases: { ...serviceAliases, i: "interactive", t: "tty" },
    positional: {
      kind: "array",
      minimum: 3,
      parameter: {
        parse: String,
        proposeCompletions: serviceAndOneInstanceName,
        placeholder: "WORD",
        brief: "Service, instance, and the command",
      },
    },
  },
});
