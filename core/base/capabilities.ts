/**
 * Agent capabilities: the features that an older agent in the cluster may lack during an upgrade.
 *
 * To add a capability, add a row to `published`, and call `requireCapability` or `hasCapability` before using the feature.
 * Never rename a row, because agents of other versions read the names.
 */
import { message, suggest } from "./message.ts";
import { type Problem, problem, ProblemError, type ProblemParts } from "./problem.ts";

/** The capabilities in a host document. Agents of version 0.1.0 read and write only the fields after `capabilities`. */
export interface CapabilityFields {
  readonly capabilities?: readonly string[];
  /** The plugin contract versions that the agent supports. If absent, the agent supports only version 1. */
  readonly contracts?: readonly number[];
  /** A combined digest of the plugins and profiles built into the agent's executable. */
  readonly brings?: string;
  /** Whether the host can run the services of confined namespaces, which needs root and systemd. */
  readonly confines?: boolean;
  readonly runs?: true;
  readonly ejects?: true;
  readonly mirrors?: true;
  readonly surges?: true;
  readonly folders?: true;
}

interface Row {
  /** The behaviour of an agent without the capability. It completes the sentence "The agent …". */
  readonly without: string;
  /** Detects the capability in the document of an agent that writes no list of capabilities. */
  readonly legacy?: (host: CapabilityFields) => boolean | undefined;
}

/** The capabilities that each agent lists in its host document. */
const published = {
  "argument-secrets": { without: "cannot insert secrets into commands" },
  "builds": { without: "supports neither build secrets nor links that leave a build context" },
  "confinement": { without: "ignores confinements", legacy: (host) => host.confines !== undefined },
  "data-retention": {
    without: "would delete the directories of the instances that move",
    legacy: (host) => host.brings !== undefined,
  },
  "dotted-secrets": { without: "accepts only letters, digits and underscores in such a name" },
  "eject": {
    without: "may delete the service instead of ejecting it",
    legacy: (host) => host.ejects,
  },
  "folders": { without: "does not support Folder artifacts", legacy: (host) => host.folders },
  "handovers": {
    without: "stops the programs of a removed node before their successors are ready",
  },
  "host-checks": {
    without: 'cannot read "host_checks" in the manifest of a plugin',
    // Both capabilities came with the same release.
    legacy: (host) => host.surges,
  },
  "job-secrets": {
    without: "cannot repeat a job of a confined namespace if one of its secrets changes",
  },
  "jobs": { without: "does not support jobs", legacy: (host) => supportsContract(host, 2) },
  "kept-data": { without: "neither records nor deletes the volumes of deleted services" },
  "mirror": { without: "takes no part in a restore of the state", legacy: (host) => host.mirrors },
  "namespace-alerts": { without: "sends the alerts of all namespaces to every receiver" },
  "pinned-images": { without: "starts a container with the image that has its tag on the host" },
  "quotas": { without: "ignores the quotas of namespaces" },
  "reference-index": { without: "does not index the references of the services that it deploys" },
  "runs": { without: "cannot run operations or workflows", legacy: (host) => host.runs },
  "script-logs": { without: "does not keep the output of scripts" },
  "script-secrets": { without: "cannot give secrets to scripts" },
  "share-grants": { without: "refuses shared volumes in confined namespaces" },
  "shared-backups": { without: "can neither back up nor restore a shared volume" },
  "site-settings": { without: "ignores the settings and wildcard names of sites" },
  "slots": { without: "cannot keep the new replica of a start-first update" },
  "source-folders": { without: "does not build SourceFolder artifacts" },
  "start-first": { without: "has no start-first or held updates", legacy: (host) => host.surges },
  "state-backups": { without: "makes no automatic backups of the state" },
  "state-move": { without: "cannot follow a move of the state" },
} satisfies Record<string, Row>;

/** Adds the capabilities that the caller detects itself, from the agent's response or with `supportsContract`. */
const table = {
  ...published,
  "backup-restore": { without: "cannot restore a directory from a backup" },
  "cascade": { without: "ignores --cascade" },
  "dashboard": { without: "has no dashboard" },
  "maintenance": { without: "does not support this maintenance request" },
  "plugin-contract": { without: "does not support the contract version of a plugin" },
  "roles": { without: "has only the roles admin and reader" },
} satisfies Record<string, Row>;

export type PublishedCapability = keyof typeof published;
type Capability = keyof typeof table;

/** The fields that every agent of this version writes to its host document. */
export const ownCapabilities: CapabilityFields = {
  capabilities: Object.keys(published),
  runs: true,
  ejects: true,
  mirrors: true,
  surges: true,
  folders: true,
};

export function hasCapability(host: CapabilityFields, name: PublishedCapability): boolean {
  const { legacy }: Row = published[name];
  return host.capabilities?.includes(name) ?? legacy?.(host) ?? false;
}

export function missingCapabilitiesOf(host: CapabilityFields): PublishedCapability[] {
  const names = Object.keys(published) as PublishedCapability[];
  return names.filter((name) => !hasCapability(host, name));
}

/** Describes an agent without a capability. The result completes the sentence "The agent …". */
export function describeMissing(name: Capability): string {
  return table[name].without;
}

export function supportsContract({ contracts = [1] }: CapabilityFields, contract: number): boolean {
  return contracts.includes(contract);
}

interface NamedHost {
  readonly name: string;
  readonly version?: string;
}

/** The request that needs a capability. By default, `where` is the host, and `fix` explains the upgrade. */
interface Refusal extends Pick<ProblemParts, "what" | "where" | "fix"> {
  /** A sentence that is added to the reason. */
  readonly detail?: string;
}

/** Throws `AGENT_HOST_OLDER` if the host lacks a capability. */
export function requireCapability(
  host: CapabilityFields & NamedHost,
  name: PublishedCapability,
  refusal: Refusal,
): void {
  if (!hasCapability(host, name)) refuseOlderAgent(host, name, refusal);
}

/** Throws `olderAgentProblem()`. */
export function refuseOlderAgent(
  host: NamedHost | undefined,
  name: Capability,
  refusal: Refusal,
): never {
  throw new ProblemError(olderAgentProblem(host, name, refusal));
}

/** Reports a missing capability. `host` is `undefined` if the caller does not know which host received its request. */
export function olderAgentProblem(
  host: NamedHost | undefined,
  name: Capability,
  { detail, ...refusal }: Refusal,
): Problem {
  return problem("AGENT_HOST_OLDER", {
    ...(host && { where: { host: host.name } }),
    why: `${describeOlderAgent(host, name)}${detail ? `. ${detail}` : ""}`,
    fix: message(
      "Upgrade that host: run ",
      suggest("install", "host"),
      " there with the new executable. Services keep running",
    ),
    ...refusal,
  });
}

export function describeOlderAgent(host: NamedHost | undefined, name: Capability): string {
  const agent = host ? `of host "${host.name}"` : "that received the request";
  const version = host?.version ? `version ${host.version}` : "an older version";
  return `The agent ${agent} has ${version}, and ${describeMissing(name)}`;
}
