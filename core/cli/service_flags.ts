import { packageNames, serviceNames } from "./completion/live_names.ts";
import {
  type AgentFlags,
  inputFlag,
  type InputFlags,
  inputsFlag,
  namespaceFlag,
  type NamespaceFlags,
  outputFlag,
  type OutputFlags,
  parsePositive,
  parseSpan,
  rootFlag,
  switchFlag,
  timeoutFlag,
  waitFlag,
  type WaitFlags,
  watchFlag,
} from "./flags.ts";

/** What every command about one service takes. */
export type ServiceFlags = AgentFlags & NamespaceFlags;

export type PlanFlags = ServiceFlags & InputFlags & OutputFlags & { readonly save?: string };

/** How instances that run change. */
export interface TurnFlags {
  readonly parallel?: number;
  readonly pause?: number;
  readonly minUptime?: number;
  readonly rollback?: boolean;
}

export type DeployFlags = ServiceFlags & InputFlags & OutputFlags & WaitFlags & TurnFlags & {
  readonly confirm?: boolean;
  readonly dryRun?: boolean;
  readonly plan?: string;
};

/** What commands take that change a service and wait for it. */
export type ChangeFlags = ServiceFlags & OutputFlags & WaitFlags;

/** What those take that can show beforehand what they would do. */
export type PlannedFlags = ChangeFlags & { readonly dryRun?: boolean };

export type UpdateFlags = PlannedFlags & InputFlags & TurnFlags & { readonly confirm?: boolean };

export type DeleteFlags = PlannedFlags & {
  readonly forget?: readonly string[];
  readonly purge?: boolean;
  readonly confirm?: boolean;
};

export type MoveFlags = ChangeFlags & {
  readonly to?: string;
  /** Bytes in a second. */
  readonly limit?: number;
  readonly verify?: boolean;
};

export type RollbackFlags = PlannedFlags & { readonly to?: number; readonly confirm?: boolean };

export type ExecFlags = ServiceFlags & { readonly interactive?: boolean; readonly tty?: boolean };

export type LogFlags = ServiceFlags & {
  readonly follow?: boolean;
  readonly lines?: number;
  /** As it was typed: `10m`. */
  readonly since?: string;
  readonly times?: boolean;
  /** The number of a job's run. */
  readonly run?: number;
};

export const serviceFlags = { root: rootFlag, namespace: namespaceFlag } as const;
export const shownFlags = { ...serviceFlags, output: outputFlag } as const;
export const madeFlags = { ...shownFlags, input: inputFlag, inputs: inputsFlag } as const;
export const serviceParameter = {
  parse: String,
  proposeCompletions: serviceNames,
  placeholder: "NAME",
  brief: "Service, as NAME or NAMESPACE/NAME",
} as const;
export const serviceName = { kind: "tuple", parameters: [serviceParameter] } as const;
export const nameAndTemplate = {
  kind: "tuple",
  parameters: [serviceParameter, {
    parse: String,
    proposeCompletions: packageNames("template"),
    optional: true,
    placeholder: "TEMPLATE",
    brief: "Registered template, or a file or folder to upload (default: the current template)",
  }],
} as const;
export const dryRunFlag = {
  kind: "boolean",
  optional: true,
  withNegated: false,
  brief: "Show the plan, and change nothing",
} as const;
export const confirmEmptyFlag = switchFlag(
  "Confirm a change that leaves an instance without its data",
);
export const plannedFlags = {
  ...shownFlags,
  dryRun: dryRunFlag,
  wait: waitFlag,
  timeout: timeoutFlag,
} as const;
export const turnFlags = {
  parallel: {
    kind: "parsed",
    parse: parsePositive,
    optional: true,
    placeholder: "COUNT",
    brief: "Change this many running instances of a node at a time (default: a quarter)",
  },
  pause: {
    kind: "parsed",
    parse: parseSpan,
    optional: true,
    placeholder: "DURATION",
    brief: "Wait this long after an instance is ready before changing the next",
  },
  minUptime: {
    kind: "parsed",
    parse: parseSpan,
    optional: true,
    placeholder: "DURATION",
    brief: "Require each changed instance to stay up this long (default: 3s)",
  },
  rollback: {
    kind: "boolean",
    optional: true,
    brief: "Roll back automatically if a running instance fails during the change",
  },
} as const;
export const serviceAliases = { n: "namespace" } as const;
export const shownAliases = { n: "namespace", o: "output" } as const;
export const watchedService = {
  flags: { ...shownFlags, watch: watchFlag },
  aliases: { ...shownAliases, w: "watch" },
} as const;
export const madeAliases = { ...shownAliases, i: "input" } as const;
