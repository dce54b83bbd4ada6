import type { ServiceRef } from "../../../base/mod.ts";
import type { Liveness } from "../../../gossip/mod.ts";
import type { Endpoint } from "../../../ports/mod.ts";

/** A host as this one knows it. */
export interface MemberFacts {
  /** The host's id. */
  readonly id: string;
  /** What placement goes by (see `Membership.liveness`). */
  readonly liveness: Liveness;
  /** What gossip alone believes; nothing of a host that it never heard of. */
  readonly gossip?: Liveness;
  /** Where its API is, where it has said so. */
  readonly api?: Endpoint;
  readonly version?: string;
}

/** A gossip notification that a service has a new generation, or that a host has written a new status. */
export interface Hint {
  readonly ref: ServiceRef;
  readonly generation: number;
  /** The host that has written an observation; absent where the graph is new. */
  readonly observer?: string;
}

/**
 * Cluster membership. A host is dead only if gossip reports it dead *and* its heartbeat has stopped changing, so a
 * network partition causes no failover while shared storage is reachable.
 */
export interface Membership {
  /** What placement may go by. A host that nobody has heard of is dead once its heartbeat stands still. */
  liveness(host: string): Liveness;
  /** Whether a host does not answer, and has said before that its agent restarts: it is not dead for a while. */
  isRestarting(host: string): boolean;
  list(): readonly MemberFacts[];
  /** Where a host's API is, as it has said last: another place means that its address may be another too. */
  api(host: string): Endpoint | undefined;
  /** Returns the hosts that are dead or have left, by id. Where there are none it costs nothing, however many hosts there are. */
  away(): readonly string[];
  /** Milliseconds (monotonic) for which the host's heartbeat has stood still; 0 where it is not watched. */
  stillMs(host: string): number;
  /** Rereads a watched host's heartbeat to refresh its liveness. */
  look(host: string): Promise<void>;
  /** Calls back with the hosts whose liveness has changed. Returns how to stop. */
  onChange(callback: (hosts: readonly string[]) => void): () => void;
  /** Calls back with each host that is reached at another place than before. Returns how to stop. */
  onMoved(callback: (host: string) => void): () => void;
  /** Broadcasts a hint, so that other hosts read the state without waiting for their next poll. */
  hint(hint: Hint): void;
  /** Calls back with the hints of others. Returns how to stop. */
  onHint(callback: (hint: Hint) => void): () => void;
  /** Takes another ring of gossip keys, the one to use first. It cannot turn encryption on or off. */
  setKeys(keys: readonly Uint8Array[]): void;
  /** Announces that this host leaves, and resolves when enough members know. */
  leave(): Promise<void>;
}

/** Where another agent is asked. */
export interface PeerAddress {
  /** The host's id. */
  readonly id: string;
  readonly api: Endpoint;
}
