import type { HostInventory } from "../plan/mod.ts";

/** The hypothetical changes to hosts in a rehearsal, by host id. */
export interface HostChanges {
  /** The hosts that fail without warning. */
  readonly lose?: readonly string[];
  readonly drain?: readonly string[];
  /** The empty hosts that join the cluster. */
  readonly add?: readonly HostInventory[];
  /** Whether the failed hosts are declared lost. No instance waits for a lost host. */
  readonly isGivenUp?: boolean;
}

/** Applies hypothetical changes to a host inventory. */
export function hostsAfter(
  hosts: readonly HostInventory[],
  { lose = [], drain = [], add = [], isGivenUp = false }: HostChanges,
): readonly HostInventory[] {
  const known = hosts.map((host) => {
    if (lose.includes(host.id)) {
      return { ...host, liveness: "dead", ...(isGivenUp && { isLost: true, isCordoned: true }) };
    }
    return drain.includes(host.id) ? { ...host, isCordoned: true, isDraining: true } : host;
  });
  // A new host is assumed to mount the same shares.
  const shares = hosts.find((each) => each.shares?.length)?.shares;
  return [
    ...known as readonly HostInventory[],
    ...add.map((each) => shares ? { ...each, shares } : each),
  ];
}
