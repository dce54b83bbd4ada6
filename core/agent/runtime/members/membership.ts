/**
 * Cluster membership and requests between agents. `GossipMembership` implements `Membership` from gossip and
 * heartbeats, and `Peers` calls the agents of other hosts.
 */
import type { ServiceRef } from "../../../base/mod.ts";
import type { Liveness } from "../../../gossip/mod.ts";
import type { Endpoint } from "../../../ports/mod.ts";

/** The local view of a cluster member. */
export interface MemberFacts {
  /** The host's id. */
  readonly id: string;
  /** The liveness that placement uses (see `Membership.liveness`). */
  readonly liveness: Liveness;
  /** The liveness according to gossip alone. Absent if the host is unknown to gossip. */
  readonly gossip?: Liveness;
  /** The host's API endpoint, if announced. */
  readonly api?: Endpoint;
  readonly version?: string;
}

/** A host's relation to the shared state. Gossip carries it, because it matters most while hosts share no state. */
export interface StateFacts {
  /** See `StateCopySpec`. */
  readonly serial?: number;
  /** The host knows that its copy of the state is outdated. */
  readonly isOutdated?: boolean;
  /** Whether the state is on the host's own disk. Absent if unknown. */
  readonly isLocal?: boolean;
  /** Set if the host has a brick of the state: how many such hosts may be down. */
  readonly lossesMax?: number;
  /** Set while the host's heartbeats fail: the time of the first failure. */
  readonly unwrittenSince?: string;
}

/** A gossip notification that a service has a new generation, or that a host has written a new status. */
export interface Hint {
  readonly ref: ServiceRef;
  /** In a hint about a status, 0 means that a front has only acknowledged drains. Released agents ignore the value there. */
  readonly generation: number;
  /** The host that wrote a new status. Absent if the hint announces a new graph. */
  readonly observer?: string;
}

/**
 * Cluster membership. A host is dead only if gossip reports it dead *and* its heartbeat has stopped changing, so a
 * network partition causes no failover while shared storage is reachable.
 */
export interface Membership {
  /** The liveness that placement uses. A host unknown to gossip is dead once its heartbeat stops changing. */
  liveness(host: string): Liveness;
  /** Whether a host is unresponsive after announcing an agent restart, which delays failover. */
  isRestarting(host: string): boolean;
  list(): readonly MemberFacts[];
  /** The host's last announced API endpoint. If the endpoint changes, the host's address may have changed too. */
  api(host: string): Endpoint | undefined;
  /** The host's current boot (see `shortBootId`), if its gossip or its heartbeat shows the boot. */
  boot(host: string): string | undefined;
  /** Returns the ids of hosts that are dead or have left. The cost does not grow with the number of live hosts. */
  away(): readonly string[];
  /** How long the host's heartbeat has been unchanged, or 0 if the host is not watched. */
  stillMs(host: string): number;
  /** Rereads a watched host's heartbeat to refresh its liveness. */
  look(host: string): Promise<void>;
  /** Subscribes to liveness changes and reboots. Returns the function that unsubscribes. */
  onChange(callback: (hosts: readonly string[]) => void): () => void;
  /** Subscribes to changes of hosts' API endpoints. Returns the function that unsubscribes. */
  onMoved(callback: (host: string) => void): () => void;
  /** Broadcasts a hint, so that other hosts read the state without waiting for their next poll. */
  hint(hint: Hint): void;
  /** Subscribes to hints from other hosts. Returns the function that unsubscribes. */
  onHint(callback: (hint: Hint) => void): () => void;
  /** The last facts of each host, including this host and hosts that are down. */
  readonly stateFacts: ReadonlyMap<string, StateFacts>;
  /** Subscribes to changes of another host's facts. Returns the function that unsubscribes. */
  onStateFacts(callback: (host: string) => void): () => void;
  announceState(change: StateFacts): void;
  /** Replaces the gossip keys, primary key first. Cannot turn encryption on or off. */
  setKeys(keys: readonly Uint8Array[]): void;
  /** Announces that this host leaves, and resolves when enough members know. */
  leave(): Promise<void>;
}

/** The address of another agent. */
export interface PeerAddress {
  /** The host's id. */
  readonly id: string;
  readonly api: Endpoint;
}
