import { serviceNames, templateNames } from "../completion/live_names.ts";
import { composeFlags } from "./compose_flags.ts";
import {
  inputFlag,
  inputsFlag,
  namespaceFlag,
  type NamespaceFlags,
  outputFlag,
  type OutputFlags,
  parseDurationOrZero,
  parsePositive,
  rootFlag,
  switchFlag,
  textFlag,
  timeoutFlag,
  verboseFlag,
  type VerboseFlags,
  waitFlag,
  type WaitFlags,
  watchFlag,
} from "./flags.ts";
import type { AgentFlags } from "../client/with_agent.ts";

/** The options of every command about one service. */
export type ServiceFlags = AgentFlags & NamespaceFlags;

/** Options that control a rolling update. */
export interface RolloutFlags extends VerboseFlags {
  readonly parallel?: number;
  readonly pause?: number;
  readonly minUptime?: number;
  readonly rollback?: boolean;
  readonly hold?: boolean;
  readonly message?: string;
}

/** The options of commands that change a service and wait for the change. */
export type ChangeFlags = ServiceFlags & OutputFlags & WaitFlags;

/** The options of service changes that support `--dry-run`. */
export type PlannedFlags = ChangeFlags & { readonly dryRun?: boolean };

export const serviceFlags = { root: rootFlag, namespace: namespaceFlag } as const;
export const serviceOutputFlags = { ...serviceFlags, output: outputFlag } as const;
export const templateFlags = {
  ...serviceOutputFlags,
  input: inputFlag,
  inputs: inputsFlag,
  ...composeFlags,
  envFile: {
    ...composeFlags.envFile,
    brief: "Read a compose file's variables, or a template's secrets, from this file (repeatable)",
  },
} as const;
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
    proposeCompletions: templateNames,
    optional: true,
    placeholder: "TEMPLATE",
    brief:
      "Registered template, library/NAME, template file, compose file or folder (default: the current template)",
  }],
} as const;
export const dryRunFlag = switchFlag("Show the plan, and change nothing");
export const confirmHarmsFlag = switchFlag(
  "Confirm the harms in the plan's impact: lost data, a public path, or a loss for another service",
);
export const plannedFlags = {
  ...serviceOutputFlags,
  dryRun: dryRunFlag,
  wait: waitFlag,
  timeout: timeoutFlag,
} as const;
export const rolloutFlags = {
  parallel: {
    kind: "parsed",
    parse: parsePositive,
    optional: true,
    placeholder: "COUNT",
    brief: "Change this many running instances of a node at a time (default: a quarter)",
  },
  pause: {
    kind: "parsed",
    parse: parseDurationOrZero,
    optional: true,
    placeholder: "DURATION",
    brief: "Wait this long after an instance is ready before changing the next",
  },
  minUptime: {
    kind: "parsed",
    parse: parseDurationOrZero,
    optional: true,
    placeholder: "DURATION",
    brief: "Require each changed instance to stay up this long (default: 3s)",
  },
  rollback: {
    kind: "boolean",
    optional: true,
    brief: "Roll back automatically if a running instance fails during the change",
  },
  hold: switchFlag(
    "Pause after the first new replica, until service deploy --continue or service rollback",
  ),
  message: textFlag("TEXT", "Describe the change in the service's history"),
  verbose: verboseFlag,
} as const;
export const serviceAliases = { n: "namespace" } as const;
export const serviceOutputAliases = { n: "namespace", o: "output" } as const;
export const watchedService = {
  flags: { ...serviceOutputFlags, watch: watchFlag },
  aliases: { ...serviceOutputAliases, w: "watch" },
} as const;
export const templateAliases = { ...serviceOutputAliases, i: "input" } as const;

/** The optional argument that limits a list to one service. */
export const optionalService = {
  kind: "tuple",
  parameters: [{
    ...serviceParameter,
    optional: true,
    placeholder: "SERVICE",
    brief: "Show only this service",
  }],
} as const;
