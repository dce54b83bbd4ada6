import {
  asSentence,
  didYouMean,
  formatPosition,
  type Message,
  message,
  policySetting,
  type Problem,
  problem,
  type SourcePosition,
  theTemplate,
  type Where,
} from "../../base/mod.ts";
import type { CloutIndex, Policy, Value } from "../../clout/mod.ts";
import { number } from "../graph/values.ts";

/** The profile that defines the supported policy types. */
const profile = "org.khutulun:1.0";

/** Whether a rule is a hard constraint or only a preference. */
export type Strictness = "strict" | "preferred";

/** The placement policies of a service, with targets resolved to node template names. */
export interface PlacementPolicies {
  readonly redundancy: ReadonlyMap<string, { readonly min: number; readonly max: number }>;
  readonly colocation: readonly GroupPolicy[];
  readonly separation: readonly GroupPolicy[];
  readonly scattering: readonly GroupPolicy[];
  readonly distribution: readonly DistributionPolicy[];
  readonly placement: readonly SelectorPolicy[];
  /** The `each_host` policies, by node template. */
  readonly eachHost: ReadonlyMap<string, NamedPolicy>;
  /** The `each_host` node templates whose replicas serve only their own host. */
  readonly hostLocal: ReadonlySet<string>;
  /** The elastic networks that may span hosts, with their members as the templates. */
  readonly overlays?: readonly NamedPolicy[];
  /** The networks and directories that some hosts cannot provide, with their users as the templates. */
  readonly exclusions?: readonly HostExclusion[];
  /** The plugin that a Delegation policy names, by node template. */
  readonly delegation: ReadonlyMap<string, string>;
  readonly problems: readonly Problem[];
}

/** A policy's name, source position and targeted node templates. */
export interface NamedPolicy {
  readonly name: string;
  readonly source?: SourcePosition;
  readonly templates: readonly string[];
}

export interface HostExclusion extends NamedPolicy {
  /** The reason why a host is excluded, by host id. */
  readonly hosts: ReadonlyMap<string, Tie>;
}

export interface GroupPolicy extends NamedPolicy {
  readonly strictness: Strictness;
  /**
   * Set for the implicit policy of a single-host node: all instances of the templates share one host, regardless of
   * index.
   */
  readonly tie?: Tie;
}

/** The reason why a node keeps its users on one host, and the way to separate them. Both are lower-case phrases. */
export interface Tie {
  readonly why: string;
  readonly fix: Message;
}

/** Divides instances among the values of a host label, according to `ratio` or else evenly. */
export interface DistributionPolicy extends GroupPolicy {
  readonly label: string;
  readonly ratio: ReadonlyMap<string, number>;
}

/** Restricts the hosts for the instances of the templates. Absent or empty fields do not restrict. */
export interface SelectorPolicy extends NamedPolicy {
  readonly hosts: readonly string[];
  readonly labels: ReadonlyMap<string, readonly string[]>;
  /**
   * Limits the number of matching hosts to use. `ratio` gives the limit as a fraction from 0 to 1, with a minimum of
   * one host.
   */
  readonly count?: number;
  readonly ratio?: number;
  /** The replicas of the `each_host` node are dropped on hosts that are down, or on which they do not fit. */
  readonly isOptional?: boolean;
}

/** The metadata of an `each_host` node whose replicas the service does not depend on. */
export const optionalReplicasKey = "khutulun.optional_replicas";

/** The policy types that the agent and plugins implement, rather than the placer. */
const runtimePolicyTypes = [
  "Backup",
  "Control",
  "HealthCheck",
  "Isolation",
  "Offer",
  "Reaction",
  "Replication",
  "Restart",
  "Update",
  "Warning",
];
const placementPolicyTypes = [
  "Redundancy",
  "Colocation",
  "Separation",
  "Scattering",
  "Distribution",
  "Placement",
  "Delegation",
];

const supportedPolicyTypes = [...placementPolicyTypes, ...runtimePolicyTypes];

/** Reads the placement policies of a graph. An unsupported policy type causes a warning. */
export function readPolicies(index: CloutIndex): PlacementPolicies {
  const reader = new PolicyReader(index);
  for (const policy of index.clout.service.policies) reader.read(policy);
  return reader;
}

class PolicyReader implements PlacementPolicies {
  readonly redundancy = new Map<string, { min: number; max: number }>();
  readonly colocation: GroupPolicy[] = [];
  readonly separation: GroupPolicy[] = [];
  readonly scattering: GroupPolicy[] = [];
  readonly distribution: DistributionPolicy[] = [];
  readonly placement: SelectorPolicy[] = [];
  readonly eachHost = new Map<string, NamedPolicy>();
  readonly hostLocal = new Set<string>();
  readonly delegation = new Map<string, string>();
  readonly problems: Problem[] = [];
  readonly #index: CloutIndex;
  /** For settings that a template can have only once, the policy that set the value. */
  readonly #assigned = new Map<string, { readonly policy: Policy; readonly what: string }>();

  constructor(index: CloutIndex) {
    this.#index = index;
  }

  read(policy: Policy): void {
    const templates = this.#index.templatesOf(policy)
      .filter((name) => this.#index.ofTemplate(name).length > 0);
    const { name, source } = policy;
    const common = { name, templates, ...(source && { source }) };
    switch (this.#kindOf(policy)) {
      case "Redundancy":
        return this.#redundancy(policy, templates);
      case "Colocation":
        return void this.colocation.push({ ...common, ...mode(policy, "strict") });
      case "Separation":
        return void this.separation.push({ ...common, ...mode(policy, "strict") });
      case "Scattering":
        return void this.scattering.push({ ...common, ...mode(policy, "preferred") });
      case "Distribution":
        return this.#distribution(policy, common);
      case "Placement":
        return this.#placement(policy, common);
      case "Delegation": {
        const plugin = text(policy.properties.get("plugin"));
        if (plugin === undefined) return this.#reportInvalid(policy, `it has no "plugin"`);
        for (const template of templates) {
          this.#assign(policy, "Delegation", template, `plugin "${plugin}"`);
          this.delegation.set(template, plugin);
        }
      }
    }
  }

  #kindOf(policy: Policy): string | undefined {
    const kinds = policy.types.flatMap((type) =>
      /^org\.khutulun:1\.[01]::(.*)/.exec(type)?.[1] ?? []
    );
    const kind = kinds.find((each) => placementPolicyTypes.includes(each));
    if (kind || kinds.some((each) => runtimePolicyTypes.includes(each))) return kind;
    this.problems.push(problem("PLAN_POLICY_UNKNOWN", {
      severity: "warning",
      what: message(
        asSentence(policySetting(policy.name)),
        ` has no effect: type "${policy.types[0]}" is not supported`,
      ),
      where: whereOf(policy),
      fix: didYouMean(policy.types[0]?.split("::").at(-1) ?? "", supportedPolicyTypes) ??
        `Use a policy type of profile "${profile}", or one derived from it`,
    }));
    return undefined;
  }

  #redundancy(policy: Policy, templates: readonly string[]): void {
    const min = integer(policy.properties.get("min")) ?? 1;
    const max = integer(policy.properties.get("max")) ?? min;
    if (min < 0 || max < min || max > 1_000_000) {
      return this.#reportInvalid(policy, `"min" is ${min} and "max" is ${max}`);
    }
    for (const template of templates) {
      this.#assignCount(policy, template, min === max ? `${min}` : `${min} to ${max}`);
      this.redundancy.set(template, { min, max });
    }
  }

  #assignCount(policy: Policy, template: string, number: string): void {
    if (this.#index.ofTemplate(template).some((vertex) => vertex.count !== 1)) {
      this.problems.push(problem("PLAN_COUNT_TWICE", {
        what: `The number of instances of "${template}" is set twice`,
        why: message(
          'The node template has a "count", and ',
          policySetting(policy.name),
          " sets another number",
        ),
        fix: "Leave one of them out",
      }));
    }
    this.#assign(policy, "Redundancy", template, number);
  }

  #distribution(policy: Policy, common: NamedPolicy): void {
    const label = text(policy.properties.get("label"));
    if (label === undefined) return this.#reportInvalid(policy, `it has no "label"`);
    const ratio = [...mapOf(policy.properties.get("ratio"))]
      .map(([value, share]): [string, number] => [value, number(share) ?? 0]);
    if (ratio.length > 0 && !ratio.some(([, share]) => share > 0)) {
      return this.#reportInvalid(policy, `no share of its "ratio" is above 0`);
    }
    this.distribution.push({
      ...common,
      ...mode(policy, "preferred"),
      label,
      ratio: new Map(ratio),
    });
  }

  #placement(policy: Policy, common: NamedPolicy): void {
    const count = integer(policy.properties.get("count"));
    const ratio = number(policy.properties.get("ratio"));
    if (count !== undefined && count < 1) return this.#reportInvalid(policy, `"count" is ${count}`);
    if (ratio !== undefined && !(ratio > 0 && ratio <= 1)) {
      return this.#reportInvalid(policy, `"ratio" is ${ratio}, not above 0 and at most 1`);
    }
    const labels = [...mapOf(policy.properties.get("labels"))]
      .map(([label, value]): [string, string[]] => [label, texts(value)]);
    this.placement.push({
      ...common,
      hosts: texts(policy.properties.get("hosts") ?? null),
      labels: new Map(labels),
      ...(count !== undefined && { count }),
      ...(ratio !== undefined && { ratio }),
      ...(common.templates.some((name) =>
        this.#index.ofTemplate(name)[0].metadata.has(optionalReplicasKey)
      ) && { isOptional: true }),
    });
    const isHostLocal = policy.properties.get("host_local") === true;
    if (policy.properties.get("each_host") !== true) {
      if (isHostLocal) this.#reportInvalid(policy, `"host_local" needs "each_host"`);
      return;
    }
    for (const template of common.templates) {
      this.#assignCount(policy, template, "one on each host");
      this.eachHost.set(template, common);
      if (isHostLocal) this.hostLocal.add(template);
    }
  }

  /**
   * Records the value that a policy sets for a template, and reports a conflict if another policy set a different
   * value.
   */
  #assign(policy: Policy, kind: string, template: string, what: string): void {
    const key = `${kind}/${template}`;
    const other = this.#assigned.get(key);
    this.#assigned.set(key, { policy, what });
    if (other === undefined || other.what === what) return;
    this.problems.push(problem("PLAN_POLICY", {
      what: message(
        "Cannot apply ",
        policySetting(policy.name),
        " together with ",
        policySetting(other.policy.name),
      ),
      where: whereOf(policy),
      why: message(
        formatPolicy(policy),
        ` gives "${template}" ${what}, `,
        formatPolicy(other.policy),
        ` ${other.what}`,
      ),
      fix: `Take "${template}" out of the targets of one of them, or give both the same value`,
    }));
  }

  #reportInvalid(policy: Policy, why: string): void {
    this.problems.push(problem("PLAN_POLICY", {
      what: message("Cannot apply ", policySetting(policy.name), `: ${why}`),
      where: whereOf(policy),
      fix: message("Correct the policy in ", theTemplate),
    }));
  }
}

/** Returns a policy's location for a problem. */
export function whereOf({ name, source }: Pick<Policy, "name" | "source">): Where {
  return { subject: name, ...(source && { position: source }) };
}

/** Formats a policy's name and position: `"apart" (shop.yaml:12:5)`. */
export function formatPolicy(
  { name, source }: Pick<Policy, "name" | "source">,
  noun: "" | "policy " | "Policy " = "",
): Message {
  const position = source ? ` (${formatPosition(source)})` : "";
  return policySetting(name, `${noun}"${name}"${position}`);
}

function mode(policy: Policy, otherwise: Strictness): { strictness: Strictness } {
  const given = text(policy.properties.get("mode"));
  return { strictness: given === "strict" || given === "preferred" ? given : otherwise };
}

function integer(value: Value | undefined): number | undefined {
  return typeof value === "bigint" ? Number(value) : undefined;
}

function text(value: Value | undefined): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}

function texts(value: Value): string[] {
  if (typeof value === "string") return [value];
  return Array.isArray(value) ? value.filter((each) => typeof each === "string") : [];
}

function mapOf(value: Value | undefined): ReadonlyMap<string, Value> {
  return value instanceof Map ? value : new Map();
}
