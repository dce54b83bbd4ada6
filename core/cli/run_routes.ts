import { command } from "./command.ts";
import { hostNames, runnableNames, runNames, serviceNames } from "./completion/live_names.ts";
import {
  inputFlag,
  type InputFlags,
  inputsFlag,
  parsePositive,
  timeoutFlag,
  waitFlag,
  watchFlag,
  type WatchFlags,
} from "./flags.ts";
import {
  type ChangeFlags,
  dryRunFlag,
  type ServiceFlags,
  serviceOutputAliases,
  serviceOutputFlags,
  serviceParameter,
} from "./service_flags.ts";

export type RunFlags = ChangeFlags & InputFlags & {
  readonly parallel?: number;
  readonly forget?: readonly string[];
  readonly dryRun?: boolean;
};

export type RunsFlags = ServiceFlags & Pick<ChangeFlags, "output"> & WatchFlags & {
  readonly cancel?: boolean;
  readonly forget?: readonly string[];
};

const forgetFlag = {
  kind: "parsed",
  parse: String,
  proposeCompletions: hostNames,
  optional: true,
  variadic: true,
  placeholder: "HOST",
  brief: "Skip what this host was to do, because it will not return (repeatable)",
} as const;

export const run = command<RunFlags, [string, string, ...string[]]>({
  brief: "Run an operation of instances, or a workflow, once",
  usage: ["NAME WHAT [INSTANCE...]"],
  details: [
    "WHAT is INTERFACE.OPERATION, or a workflow of the template. An operation runs at all instances that",
    "have a script for it, or at those given. Each host runs the scripts of its instances. Ctrl-C leaves the run going. To list runs: khutulun service runs NAME",
  ].join(" "),
  load: async () => (await import("./commands/run.ts")).runOperation,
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
        brief: "Run an operation at this many instances at a time (default: all)",
      },
      forget: forgetFlag,
      dryRun: { ...dryRunFlag, brief: "Show what would run where, and run nothing" },
      wait: { ...waitFlag, brief: "Wait until the run is over" },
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

export const runs = command<RunsFlags, [string, string?]>({
  brief: "List the runs of a service, or show, cancel or unblock one",
  load: async () => (await import("./commands/run.ts")).showRuns,
  parameters: {
    flags: {
      ...serviceOutputFlags,
      watch: watchFlag,
      cancel: {
        kind: "boolean",
        optional: true,
        withNegated: false,
        brief: "Cancel the run: running scripts finish, and no others begin",
      },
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
