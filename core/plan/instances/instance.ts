import type { Handover } from "./handover.ts";
import { partsOfInstanceId } from "./names.ts";

/**
 * The desired state of an instance. An `absent` instance is a tombstone, which is kept until its host has removed the
 * instance.
 */
export type Want = "running" | "stopped" | "absent";

/** A replica of a node on a host. Instances are stored in the graph document, so the field names are fixed. */
export interface Instance {
  /** `<name>-<index>`. The id is stable and unique within the service. */
  readonly id: string;
  /** The id of the instance's vertex. */
  readonly vertex: string;
  readonly index: number;
  readonly host: string;
  /** Incremented each time the instance is placed on another host, or is replaced by a surge replica. */
  readonly epoch: number;
  readonly want: Want;
  /** Incremented to restart the instance. */
  readonly revision: number;
  /** The revision of the last explicit restart, which chose the container's image. Absent if it equals `revision`. */
  readonly imageRevision?: number;
  /** The name of the plugin that implements the instance, and the plugin digest that the service is pinned to. */
  readonly plugin: string;
  readonly pluginDigest: string;
  readonly claims: readonly Claim[];
  /**
   * The target instance of each requirement (`connection.0`: `db-1`), if it differs from the default target. This keeps
   * an existing connection, so that a client is not restarted when a closer replica appears.
   */
  readonly links?: Readonly<Record<string, string>>;
  /** On a tombstone: the instance keeps running until its replacement is ready, on another host or under another node. */
  readonly handsOver?: true;
  /** On the tombstone of a program whose node was removed from the template. */
  readonly handover?: Handover;
  /** On a tombstone: the instance's data is deleted instead of set aside. */
  readonly purges?: true;
  /** With `purges`: a directory with `keep: true` is deleted too. */
  readonly purgesKept?: true;
  /** On a tombstone: the host stops managing the instance and leaves it running. */
  readonly ejected?: true;
  /** On the tombstone of a directory: the data stays in place, because the instance that used it may return. */
  readonly rests?: true;
  /** The name and time of the set-aside copy to restore into this directory. Also kept on a tombstone with `rests`. */
  readonly restores?: string;
  /** On each instance of a shared volume: the copy that replaces the volume, until the restore is complete. */
  readonly restoring?: string;
  /** The number of restores that have replaced the instance's data. Each one reruns the relationship scripts that have the instance as their target. */
  readonly restoreCount?: number;
  /** A pending move: another host copies the instance's data and then takes over the instance. */
  readonly moves?: Move;
  /** For a stopped instance, the author and time of the stop request. */
  readonly stopped?: Stopped;
  /**
   * The instance's host is down and no other host can take the instance. The instance waits until its host returns or
   * another host becomes available.
   */
  readonly stranded?: true;
  /**
   * Set on the extra replica of a start-first update, and on its ports and nested instances. Names the node that
   * has the extra replica.
   */
  readonly surge?: string;
  /** With `surge`: the id that the instance takes over when the update is complete. Otherwise it is removed then. */
  readonly replaces?: string;
  /** The name of the instance's resources on its host, if it differs from the id. See `SlotMap`. */
  readonly slot?: string;
  /** The update is held, and the instance keeps its old version until a user continues the update. */
  readonly onHold?: true;
  /** A user has moved this replica, or another replica of its node, to this host. A release does not move the replica. */
  readonly placedByUser?: true;
}

/**
 * Whether the addresses and attributes of `target` may become part of the configuration of `source`. A surge replica is
 * visible only to its own parts, because any other instance would restart when the replica appears and disappears.
 */
export function isVisibleTo(
  source: Pick<Instance, "surge"> | undefined,
  target: Pick<Instance, "surge">,
): boolean {
  return target.surge === undefined || target.surge === source?.surge;
}

/** Returns the nodes whose clients may send requests to a replica: its own node, or the successors of a removed node. */
export function nodesServedBy({ handover, id }: Instance): readonly string[] {
  return handover?.successors ?? [partsOfInstanceId(id).node];
}

/** The author and time (RFC 3339) of a stop request. */
export interface Stopped {
  readonly at: string;
  readonly by: string;
  /** The id of the data export for which the instance is temporarily stopped, or `restoreHold`. */
  readonly hold?: string;
}

/** A move of an instance with its data to another host. */
export interface Move {
  readonly id: string;
  readonly to: string;
  /** The bandwidth limit of the copy. */
  readonly bytesPerSecond?: number;
  /** Whether the final verification compares all file contents, regardless of size. */
  readonly isThorough?: true;
}

/** A host resource that only one instance may hold, such as a port, path or disk. */
export interface Claim {
  /** For example `tcp`, `udp` or `path`. */
  readonly kind: string;
  /** For example `9001` or `/srv/data`. */
  readonly key: string;
  /** The name under which the plugin requested the claim and receives its key, for example `port`. */
  readonly name: string;
}

/** A claim that a plugin requests for an instance, in its reply to the verb `place`. */
export interface ClaimWanted {
  readonly name: string;
  readonly kind: string;
  /** Either exactly this key, or any free number in the inclusive `range`. */
  readonly want: { readonly key: string } | { readonly range: readonly [number, number] };
}
