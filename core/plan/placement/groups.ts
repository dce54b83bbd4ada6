import { type Message, message, policySetting } from "../../base/mod.ts";
import type { HostState } from "./host_state.ts";
import type { Reason } from "./reason.ts";
import type { DistributionPolicy, Strictness } from "../policies/placement_policies.ts";

/**
 * An anti-affinity group: members of different sides should be on different hosts.
 *
 * To scatter a single node template, each instance is its own side.
 */
export class AntiAffinityGroup {
  readonly #byHost = new Map<HostState, Map<string, number>>();
  readonly #totals = new Map<HostState, number>();

  constructor(
    readonly strictness: Strictness,
    /** The cost of sharing a host, if the rule is not strict. */
    readonly weight: number,
    /** The start of a message: `policy "apart" keeps it apart from`. */
    readonly why: Message,
    /** The policy's name. Empty for the default preference to spread replicas. */
    readonly policy: string = "",
  ) {}

  /** Counts the members of other sides on a host. */
  conflicts(hostState: HostState, side: string): number {
    const total = this.#totals.get(hostState) ?? 0;
    return total === 0 ? 0 : total - (this.#byHost.get(hostState)!.get(side) ?? 0);
  }

  /** Returns the other sides that are present on a host. */
  othersOn(hostState: HostState, side: string): string[] {
    return [...this.#byHost.get(hostState) ?? []]
      .filter(([each, count]) => each !== side && count > 0).map(([each]) => each);
  }

  change(hostState: HostState, side: string, by: 1 | -1): void {
    const sides = this.#byHost.get(hostState) ?? new Map<string, number>();
    this.#byHost.set(hostState, sides);
    sides.set(side, (sides.get(side) ?? 0) + by);
    this.#totals.set(hostState, (this.#totals.get(hostState) ?? 0) + by);
  }
}

/** The placed members of a service's elastic networks. They prefer to share a host, so that they need no overlay. */
export class Neighbourhood {
  readonly #counts = new Map<HostState, number>();

  /** The hosts that have members. */
  get hostStates(): HostState[] {
    return [...this.#counts.keys()];
  }

  /** The cost of a host is below 1, so spreading replicas and all policies take precedence. */
  cost(hostState: HostState): number {
    return this.#counts.size === 0 || this.#counts.has(hostState) ? 0 : 0.5;
  }

  change(hostState: HostState, by: 1 | -1): void {
    const count = (this.#counts.get(hostState) ?? 0) + by;
    if (count === 0) this.#counts.delete(hostState);
    else this.#counts.set(hostState, count);
  }
}

/** Tracks the quotas of a Distribution policy, which divides instances among the values of a host label. */
export class DistributionGroup {
  readonly #quotas: Quotas;
  readonly #placed = new Map<string, number>();

  constructor(
    readonly policy: DistributionPolicy,
    total: number,
    hostStates: readonly HostState[],
  ) {
    this.#quotas = quotas(policy, total, hostStates);
  }

  get strictness(): Strictness {
    return this.policy.strictness;
  }

  /** Whether the quota for the host's label value is used up. */
  isFull(hostState: HostState): boolean {
    const value = hostState.host.labels[this.policy.label];
    return value === undefined || (this.#placed.get(value) ?? 0) >= this.#quotaOf(value);
  }

  #quotaOf(value: string): number {
    const { fixed, spare, tied } = this.#quotas;
    const takers = tied.filter((each) =>
      each !== value && (this.#placed.get(each) ?? 0) > fixed.get(each)!
    );
    return (fixed.get(value) ?? 0) + Number(tied.includes(value) && takers.length < spare);
  }

  change(hostState: HostState, by: 1 | -1): void {
    const value = hostState.host.labels[this.policy.label];
    if (value !== undefined) this.#placed.set(value, (this.#placed.get(value) ?? 0) + by);
  }

  whyFull(hostState: HostState): Reason {
    const { label, name: policy } = this.policy;
    const value = hostState.host.labels[label];
    if (value === undefined) {
      return {
        why: message(
          policySetting(policy),
          ` wants label "${label}", but the host has no such label`,
        ),
        lack: { kind: "label", policy, label },
      };
    }
    return {
      why: message(
        policySetting(policy),
        ` allows ${this.#quotaOf(value)} instances for "${value}", and they are placed already`,
      ),
      lack: { kind: "share", policy, label },
    };
  }
}

interface Quotas {
  /** By label value. */
  readonly fixed: ReadonlyMap<string, number>;
  /** The values with an equal claim to one of the `spare` places. */
  readonly tied: readonly string[];
  readonly spare: number;
}

/** Divides a total according to a ratio, by the largest remainder method. */
function quotas(
  { label, ratio }: DistributionPolicy,
  total: number,
  hostStates: readonly HostState[],
): Quotas {
  const values = [...new Set(hostStates.flatMap(({ host }) => host.labels[label] ?? []))].sort();
  const shares = values.map((value): [string, number] => [
    value,
    ratio.size === 0 ? 1 : ratio.get(value) ?? 0,
  ]);
  const sum = shares.reduce((all, [, share]) => all + share, 0);
  if (sum === 0) return { fixed: new Map(), tied: [], spare: 0 };
  const exact = shares.map(([value, share]) => ({ value, exact: total * share / sum }));
  const fixed = new Map(exact.map(({ value, exact }) => [value, Math.floor(exact)]));
  const left = total - [...fixed.values()].reduce((all, each) => all + each, 0);
  const least = exact.map(({ exact }) => exact % 1).sort((a, b) => b - a)[left - 1] ?? Infinity;
  const larger = exact.filter(({ exact }) => exact % 1 > least);
  for (const { value } of larger) fixed.set(value, fixed.get(value)! + 1);
  const tied = exact.filter(({ exact }) => exact % 1 === least).map(({ value }) => value);
  return { fixed, tied, spare: left - larger.length };
}
