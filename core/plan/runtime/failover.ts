import { compareStrings, type ServiceRef } from "../../base/mod.ts";
import { hashText } from "../placement/hash.ts";
import type { Instance } from "../instances/instance.ts";
import type { HostInventory } from "../placement/inventory.ts";

/**
 * The extra delay per rank before a host takes over a failover. It exceeds the duration of a failover on slow storage,
 * because a second attempt competes with the first for the same files.
 */
export const takeoverStepMs = 8_000;

export interface FailoverInput {
  readonly ref: ServiceRef;
  readonly instances: readonly Instance[];
  /** All hosts, with their liveness as seen by the local host. */
  readonly hosts: readonly Pick<HostInventory, "id" | "liveness">[];
  /** The id of the local host. */
  readonly self: string;
  /** For how long the local host has considered each host dead or departed. */
  readonly goneMs: ReadonlyMap<string, number>;
}

/** A pending failover of instances whose hosts are dead or have left. */
export interface FailoverDuty {
  /** The affected instances, sorted by id. */
  readonly lost: readonly Instance[];
  /** The delay before the local host replaces the instances, unless another host has already replaced them. */
  readonly waitMs: number;
}

/**
 * Returns the local host's failover duty for a service, or `undefined` if no instance is on a dead or departed host.
 *
 * All live hosts compute the same order by rendezvous hashing. The first host acts immediately, and each later host
 * after an extra delay. If two hosts act at once, only one generation is written, so the race is harmless.
 */
export function failoverDuty(input: FailoverInput): FailoverDuty | undefined {
  const { ref, instances, hosts, self, goneMs } = input;
  const gone = new Set(
    hosts.filter(({ liveness }) => liveness === "dead" || liveness === "left").map(({ id }) => id),
  );
  const lost = instances.filter(({ host, want }) => want !== "absent" && gone.has(host));
  if (lost.length === 0) return undefined;
  const alive = hosts.filter(({ liveness }) => liveness === "alive").map(({ id }) => id);
  const longestMs = Math.max(...lost.map(({ host }) => goneMs.get(host) ?? 0));
  const rank = takeoverRank(ref, alive, self);
  const waitMs = Math.max(0, rank * takeoverStepMs - longestMs);
  return { lost, waitMs };
}

/** Sorts hosts into their takeover order for a service (rendezvous hashing). The order differs per service. */
export function takeoverOrder(ref: ServiceRef, hosts: readonly string[]): string[] {
  const weights = new Map(hosts.map((host) => [host, weightOf(ref, host)]));
  return [...hosts].sort((a, b) => weights.get(b)! - weights.get(a)! || compareStrings(a, b));
}

/**
 * Returns a host's position in `takeoverOrder`, or the number of hosts if the host is not listed. Avoids sorting,
 * because it may be called for hundreds of failed hosts at once.
 */
export function takeoverRank(ref: ServiceRef, hosts: readonly string[], self: string): number {
  if (!hosts.includes(self)) return hosts.length;
  const own = weightOf(ref, self);
  return hosts.filter((host) => {
    const weight = weightOf(ref, host);
    return weight > own || weight === own && compareStrings(host, self) < 0;
  }).length;
}

function weightOf({ namespace, service }: ServiceRef, host: string): number {
  return hashText(`${namespace}/${service} ${host}`);
}
