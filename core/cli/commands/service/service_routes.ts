import { command, group } from "../../parser/command.ts";
import type { DeleteFlags, DeployFlags, ScaleFlags, UpdateFlags } from "./deploy.ts";
import type { ExecFlags } from "./exec.ts";
import type { RollbackFlags } from "./history.ts";
import type { LogFlags } from "./logs.ts";
import type { MoveFlags } from "./move.ts";
import type { PlanFlags } from "./plan.ts";
import type { RunFlags, RunsFlags } from "./run.ts";
import {
  generationNames,
  hostNames,
  instanceNames,
  outputNames,
  runnableNames,
  runNames,
  serviceAndInstanceNames,
  serviceAndOneInstanceName,
  serviceNames,
} from "../../completion/live_names.ts";
import {
  imageFlags,
  inputFlag,
  type InputFlags,
  inputsFlag,
  type NamespaceFlags,
  type OutputFlags,
  parseBytes,
  parseCount,
  parseLabel,
  parsePositive,
  switchFlag,
  textFlag,
  timeoutFlag,
  verboseFlag,
  type VerboseFlags,
  waitFlag,
  watchFlag,
  type WatchFlags,
} from "../../parser/flags.ts";
import { type ComposeFlags, composeFlags } from "../../parser/compose_flags.ts";
import { sinceForms } from "../../parser/since.ts";
import {
  confirmHarmsFlag,
  dryRunFlag,
  nameAndTemplate,
  type PlannedFlags,
  plannedFlags,
  rolloutFlags,
  serviceAliases,
  type ServiceFlags,
  serviceFlags,
  serviceName,
  serviceOutputAliases,
  serviceOutputFlags,
  serviceParameter,
  templateAliases,
  templateFlags,
  watchedService,
} from "../../parser/service_flags.ts";
import type { AgentFlags } from "../../client/with_agent.ts";
import type { PortPair } from "./forward.ts";

const plan = command<PlanFlags, [string, string?]>({
  brief: "Show the steps of a deploy on each host, without running them",
  usage: ["NAME [TEMPLATE] [--input NAME=VALUE]..."],
  load: async () => (await import("./plan.ts")).planService,
  parameters: {
    flags: {
      ...templateFlags,
      ...imageFlags,
      save: textFlag("FILE", "Save the plan to a file for service deploy --plan"),
    },
    aliases: templateAliases,
    positional: nameAndTemplate,
  },
});

const deploy = command<DeployFlags, [string, string?]>({
  brief: "Create or change a service from a file, folder or template",
  usage: ["NAME [TEMPLATE] [--input NAME=VALUE]..."],
  details: [
    "Use this command for the first deploy, and after each edit of the service's files. To change " +
    "one input, omit TEMPLATE. To take a new version of a library or registered template and keep " +
    "the inputs, use service update. To make several services match a folder, use apply.",
    "TEMPLATE is the name of a registered template, or a path. From a path, only the files that the " +
    "template needs are uploaded: the template, its imports and its artifacts. With TEMPLATE, " +
    "inputs that you do not set and instance counts return to the template's values. Without " +
    "TEMPLATE, the service keeps its template, its counts and the inputs that you do not set.",
    "TEMPLATE may be a compose file, or a folder with one. Its variables come from --input, the shell " +
    "and .env, and its passwords are stored as secrets. A setting that is not supported stops the " +
    "deploy, unless --ignore names it. For a template, --env-file stores each variable, such as " +
    "API_KEY, for which the template uses the secret NAME--api-key.",
    "New instances start at once. Running instances get a rolling update; if one fails or does not " +
    "stay up, the service rolls back automatically. Options override the Update policies of the template.",
  ].join("\n\n"),
  load: async () => (await import("./deploy.ts")).deployService,
  parameters: {
    flags: {
      ...templateFlags,
      ...imageFlags,
      dryRun: dryRunFlag,
      plan: textFlag(
        "FILE",
        "Deploy a plan from service plan --save; fails if anything has changed since",
      ),
      ...rolloutFlags,
      continue: switchFlag("Finish an update that --hold has paused"),
      confirm: confirmHarmsFlag,
      wait: waitFlag,
      timeout: timeoutFlag,
    },
    aliases: templateAliases,
    positional: nameAndTemplate,
  },
});

const update = command<UpdateFlags, [string, string?]>({
  brief: "Take a new version of a template, and keep the inputs",
  usage: ["NAME [TEMPLATE] [--input NAME=VALUE]..."],
  details: [
    "Use this command to give an existing service a new version of a library or registered " +
    "template. Instance counts and the inputs that you do not set stay the same. To deploy an " +
    "edited file or folder, or to change one input, use service deploy.",
    "Without TEMPLATE, the service gets the newest registered or uploaded version of its template, " +
    "even after a rollback. To keep the running version, use service deploy NAME --input NAME=VALUE. " +
    "With a compose file, the variables and counts come from its files, as with service deploy.",
    "The rolling update is the same as for service deploy: if an instance fails or is not ready in " +
    "time, the service rolls back automatically. Options override the Update policies of the template.",
  ].join("\n\n"),
  load: async () => (await import("./deploy.ts")).updateService,
  parameters: {
    flags: {
      ...templateFlags,
      ...imageFlags,
      dryRun: dryRunFlag,
      ...rolloutFlags,
      confirm: confirmHarmsFlag,
      wait: waitFlag,
      timeout: timeoutFlag,
    },
    aliases: templateAliases,
    positional: nameAndTemplate,
  },
});

const scale = command<ScaleFlags, [string, ...string[]]>({
  brief: "Set the number of instances for each node",
  usage: ["NAME NODE=COUNT..."],
  details: "The counts stay until you deploy the service from a template again.",
  load: async () => (await import("./deploy.ts")).scaleService,
  parameters: {
    flags: { ...plannedFlags, verbose: verboseFlag, confirm: confirmHarmsFlag },
    aliases: serviceOutputAliases,
    positional: {
      kind: "array",
      minimum: 2,
      parameter: { parse: String, placeholder: "WORD", brief: "Service, then NODE=COUNT" },
    },
  },
});

const rollback = command<RollbackFlags, [string]>({
  brief: "Roll back to an earlier deploy request",
  details: [
    "This creates a new generation with the template, inputs and plugins of that request. Without",
    "--to, it deploys the newest request that differs from the current one.",
  ].join(" "),
  load: async () => (await import("./history.ts")).rollbackService,
  parameters: {
    flags: {
      ...serviceOutputFlags,
      to: {
        kind: "parsed",
        parse: parseCount,
        proposeCompletions: generationNames,
        optional: true,
        placeholder: "REQUEST",
        brief: "Deploy the request with this number (see service history)",
      },
      restoreSecrets: switchFlag("Also restore the secrets with which that request was deployed"),
      verbose: verboseFlag,
      confirm: confirmHarmsFlag,
      dryRun: dryRunFlag,
      wait: waitFlag,
      timeout: timeoutFlag,
    },
    aliases: serviceOutputAliases,
    positional: serviceName,
  },
});

const script = command<ServiceFlags & InputFlags & ComposeFlags, [string, string?]>({
  brief: "Print the first deploy of a service as a shell script",
  usage: ["NAME [TEMPLATE] [--input NAME=VALUE]..."],
  load: async () => (await import("./plan.ts")).scriptService,
  parameters: {
    flags: { ...serviceFlags, input: inputFlag, inputs: inputsFlag, ...composeFlags },
    aliases: { ...serviceAliases, i: "input" },
    positional: nameAndTemplate,
  },
});

const remove = command<DeleteFlags, [string]>({
  brief: "Delete a service, and set its data aside",
  details: [
    "The data is kept on its hosts for at least 30 days, and can be restored until then. To list it:",
    "khutulun data list",
  ].join(" "),
  load: async () => (await import("./deploy.ts")).deleteService,
  parameters: {
    flags: {
      ...serviceOutputFlags,
      forget: {
        kind: "parsed",
        parse: parseLabel,
        proposeCompletions: hostNames,
        optional: true,
        variadic: true,
        placeholder: "HOST",
        brief: "Do not wait for this host, because it will not return (repeatable)",
      },
      purge: switchFlag("Delete its data permanently, except volumes and directories with keep"),
      volumes: switchFlag(
        "Like --purge, but also delete its volumes, set-aside data and passwords",
      ),
      confirm: switchFlag(
        "Delete the service even if other services depend on it, or a restricted path becomes public",
      ),
      dryRun: dryRunFlag,
      wait: waitFlag,
      timeout: timeoutFlag,
    },
    aliases: serviceOutputAliases,
    positional: serviceName,
  },
});

const move = command<MoveFlags, [string, string]>({
  brief: "Move an instance to another host, with its data",
  details:
    "The data is copied while the instance runs. Then the instance stops, the last changes are copied, " +
    "and it starts on the new host. The old copy of the data is set aside. Instances that share the " +
    "data move together. To cancel a move, give the current host with --to.",
  load: async () => (await import("./move.ts")).moveInstance,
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
      verify: switchFlag("Compare all content after the copy, even above 2 GB"),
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

const restart = command<PlannedFlags & VerboseFlags, [string, ...string[]]>({
  brief: "Restart instances, one at a time for each node",
  usage: ["NAME [INSTANCE...]"],
  load: async () => (await import("./deploy.ts")).restartService,
  parameters: {
    flags: { ...plannedFlags, verbose: verboseFlag },
    aliases: serviceOutputAliases,
    positional: instancesParameter,
  },
});

const stop = command<PlannedFlags, [string, ...string[]]>({
  brief: "Stop instances until you start them again",
  usage: ["NAME [INSTANCE...]"],
  details: [
    "Stopped instances keep their hosts, ports and data. They stay stopped after a boot and after a",
    "new deploy. Instances that use them keep running. To start them: khutulun service start",
  ].join(" "),
  load: async () => (await import("./stop.ts")).stopService,
  parameters: {
    flags: plannedFlags,
    aliases: serviceOutputAliases,
    positional: instancesParameter,
  },
});

const start = command<PlannedFlags, [string, ...string[]]>({
  brief: "Start stopped instances",
  usage: ["NAME [INSTANCE...]"],
  load: async () => (await import("./stop.ts")).startService,
  parameters: {
    flags: plannedFlags,
    aliases: serviceOutputAliases,
    positional: instancesParameter,
  },
});

const logs = command<LogFlags, [string, string?]>({
  brief: "Show the logs of a service's instances, merged by time",
  details: [
    "Each line starts with its time and instance. With one INSTANCE, and an output that is not a",
    "terminal, lines are printed unchanged, for use by other programs; --times adds times.",
    "The output of an instance's scripts has the name INSTANCE.scripts.",
  ].join(" "),
  load: async () => (await import("./logs.ts")).showLogs,
  parameters: {
    flags: {
      ...serviceFlags,
      follow: switchFlag("Keep showing new lines until Ctrl-C"),
      build: switchFlag("Show the output of each node's last build instead"),
      site: {
        kind: "parsed",
        parse: String,
        optional: true,
        placeholder: "SITE",
        brief: "Show the fronts' access log of this site instead",
      },
      lines: {
        kind: "parsed",
        parse: parseCount,
        optional: true,
        placeholder: "COUNT",
        brief: "Show this many last lines of each instance (default: 100; with --since: all)",
      },
      since: textFlag("TIME", `Show lines since this time, as ${sinceForms}`),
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
        brief: "Show only this instance, or the output of this node's programs",
      }],
    },
  },
});

const exec = command<ExecFlags, string[]>({
  brief: "Run a command in the environment of an instance",
  details: [
    "The command has the user, environment and directory of the instance. Its output and exit code are",
    "passed on. The name of a node selects a ready replica. For a shell: khutulun service exec -it NAME INSTANCE -- sh",
  ].join(" "),
  usage: ["[-it] NAME INSTANCE -- COMMAND [ARGUMENT...]"],
  load: async () => (await import("./exec.ts")).execInstance,
  parameters: {
    flags: {
      ...serviceFlags,
      interactive: switchFlag("Pass standard input to the command"),
      oneOff: switchFlag("Start a new container or process, as compose run --rm does"),
      tty: switchFlag("Give the command a terminal of the same size as this one"),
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

const forward = command<ServiceFlags, [string, string, PortPair]>({
  brief: "Forward a local port to an instance, until Ctrl-C",
  details: "The local port is on 127.0.0.1. The port of a container need not be published.",
  load: async () => (await import("./forward.ts")).forwardPort,
  parameters: {
    flags: serviceFlags,
    aliases: serviceAliases,
    positional: {
      kind: "tuple",
      parameters: [
        serviceParameter,
        {
          parse: String,
          proposeCompletions: instanceNames,
          placeholder: "INSTANCE",
          brief: "Instance or node",
        },
        {
          parse: parsePortPair,
          placeholder: "PORT",
          brief: "The program's port, or LOCAL:PORT for another local port",
        },
      ],
    },
  },
});

function parsePortPair(text: string): PortPair {
  const [, first, second = first] = /^(\d+)(?::(\d+))?$/.exec(text) ?? [];
  const [local, remote] = [Number(first), Number(second)];
  if (local <= 65_535 && remote >= 1 && remote <= 65_535) return { local, remote };
  throw new SyntaxError(`"${text}" is not a port: use 5432 or 15432:5432`);
}

const forgetFlag = {
  kind: "parsed",
  parse: String,
  proposeCompletions: hostNames,
  optional: true,
  variadic: true,
  placeholder: "HOST",
  brief: "Skip the tasks of this host, because it will not return (repeatable)",
} as const;

const run = command<RunFlags, [string, string, ...string[]]>({
  brief: "Run an instance operation or a workflow once",
  usage: ["NAME WHAT [INSTANCE...]"],
  details: [
    "WHAT is INTERFACE.OPERATION, or a workflow of the template. An operation runs on all instances that",
    "have a script for it, or on the given instances. Each host runs the scripts of its instances. Ctrl-C does not stop the run. To list runs: khutulun service runs NAME",
  ].join(" "),
  load: async () => (await import("./run.ts")).runOperation,
  parameters: {
    flags: {
      ...serviceOutputFlags,
      input: { ...inputFlag, brief: "Set an input of the operation or workflow (repeatable)" },
      inputs: inputsFlag,
      parallel: {
        kind: "parsed",
        parse: parsePositive,
        optional: true,
        placeholder: "COUNT",
        brief: "Run an operation on this many instances at a time (default: all)",
      },
      forget: forgetFlag,
      dryRun: { ...dryRunFlag, brief: "Show what would run where, and run nothing" },
      wait: { ...waitFlag, brief: "Wait until the run has finished" },
      timeout: { ...timeoutFlag, default: "1h" },
    },
    aliases: { ...serviceOutputAliases, i: "input" },
    positional: {
      kind: "array",
      minimum: 2,
      parameter: {
        parse: String,
        proposeCompletions: runnableNames,
        placeholder: "WORD",
        brief: "Service, what to run, then instances (default: all)",
      },
    },
  },
});

const runs = command<RunsFlags, [string, string?]>({
  brief: "List the runs of a service, or show, cancel or unblock one",
  load: async () => (await import("./run.ts")).showRuns,
  parameters: {
    flags: {
      ...serviceOutputFlags,
      watch: watchFlag,
      cancel: switchFlag("Cancel the run: running scripts finish, and no others begin"),
      forget: forgetFlag,
    },
    aliases: { ...serviceOutputAliases, w: "watch" },
    positional: {
      kind: "tuple",
      parameters: [{ ...serviceParameter, proposeCompletions: serviceNames }, {
        parse: String,
        proposeCompletions: runNames,
        optional: true,
        placeholder: "RUN",
        brief: "Show only this run",
      }],
    },
  },
});

export const serviceRoutes = group({
  brief: "Scale, roll back, restart and delete services",
  routes: {
    list: command<AgentFlags & NamespaceFlags & OutputFlags & WatchFlags, []>({
      brief: "List services",
      load: async () => (await import("./services.ts")).listServices,
      parameters: watchedService,
    }),
    show: command<ServiceFlags & OutputFlags, [string]>({
      brief: "Show a service: instances, connections, inputs, outputs, history",
      load: async () => (await import("./services.ts")).showService,
      parameters: {
        flags: serviceOutputFlags,
        aliases: serviceOutputAliases,
        positional: serviceName,
      },
    }),
    plan,
    deploy,
    update,
    scale,
    move,
    stop,
    start,
    restart,
    history: command<ServiceFlags & OutputFlags & WatchFlags, [string]>({
      brief: "List the deploy requests of a service, oldest first",
      details:
        "Shows the time, requester, template and changes of each request, and marks the current " +
        "request. The service's runs of operations and workflows follow.",
      load: async () => (await import("./history.ts")).showHistory,
      parameters: { ...watchedService, positional: serviceName },
    }),
    rollback,
    run,
    runs,
    inputs: command<ServiceFlags & OutputFlags, [string]>({
      brief: "Show the inputs of a service, and which nodes can be scaled",
      load: async () => (await import("./inputs.ts")).showInputs,
      parameters: {
        flags: serviceOutputFlags,
        aliases: serviceOutputAliases,
        positional: serviceName,
      },
    }),
    output: command<ServiceFlags & OutputFlags, [string, string?]>({
      brief: "Show the outputs of a service, or the value of one",
      load: async () => (await import("./services.ts")).showOutputs,
      parameters: {
        flags: serviceOutputFlags,
        aliases: serviceOutputAliases,
        positional: {
          kind: "tuple",
          parameters: [serviceParameter, {
            parse: String,
            proposeCompletions: outputNames,
            optional: true,
            placeholder: "OUTPUT",
            brief: "Print only the value of this output",
          }],
        },
      },
    }),
    logs,
    exec,
    forward,
    script,
    delete: remove,
  },
});
