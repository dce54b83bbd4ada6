/** The observed state of a service, which each host writes for its own instances. */
import type { JsonObject, ObservedPhase, ProblemCode, WithParts } from "../../base/mod.ts";
import type { HeldDirectorySpec } from "./data.ts";

/** The status of one service on one host. Only that host writes the document. */
export interface ObservedSpec {
  /** The last graph generation that the host has fully reconciled. */
  readonly acted: number;
  /** The boot of the host in which the items were observed. Absent if version 0.1.0 wrote the status. */
  readonly boot?: string;
  /** The slots of the host's instances when the status was written. See `SlotMap`. */
  readonly slots?: Readonly<Record<string, string>>;
  readonly items: readonly ObservedItem[];
  /** The ids and epochs of the instances that the host has finished removing. */
  readonly removed: readonly { readonly id: string; readonly epoch: number }[];
  /**
   * The directories on this host that may hold the service's data. Each directory is recorded before a program that
   * writes to it starts.
   */
  readonly holds?: readonly HeldDirectorySpec[];
  /**
   * The replicas on this host that are draining before a stop or restart, each with a number that identifies the drain:
   * `web-2@81234`. Clients stop sending traffic to these replicas and acknowledge in `letGo`.
   */
  readonly ending?: readonly string[];
  /**
   * The draining replicas, on any host, to which no instance on this host sends work any more. The entry for a replica of another
   * service starts with that service's name: `shop/web-2@81234`. The entry `web-2@teardown` reports that the relationships to a removed
   * program on this host are torn down.
   */
  readonly letGo?: readonly string[];
  /** The latest image build of each node on this host. Only shown to users. */
  readonly builds?: readonly BuildSpec[];
}

export interface BuildSpec {
  readonly node: string;
  /** The graph generation that last needed the build. */
  readonly generation: number;
  /** Absent while the build runs. */
  readonly result?: { readonly isSuccess: boolean; readonly tookMs: number };
}

/**
 * The attributes that a service's instances on one host report about themselves. Only that host writes the document.
 */
export interface ReportedSpec {
  /** By instance id. */
  readonly attributes: Readonly<Record<string, JsonObject>>;
}

/** A summary of all hosts' statuses during a rolling update. It is only a cache, and may be missing or outdated. */
export interface RolloutSpec {
  readonly generation: number;
  /** Differs in each write. */
  readonly nonce: number;
  /** One letter for each instance of the graph: `d` (done), `r` (ready, but not done) or `u` (unready). */
  readonly progress: string;
}

export interface ObservedItem extends WithParts {
  readonly id: string;
  readonly phase: ObservedPhase;
  readonly why?: string;
  /** The problem code or wait code for `why`. */
  readonly code?: ProblemCode | `WAIT_${string}`;
  /** The suggested fix, if any. */
  readonly fix?: string;
  /** The details of `why` if a long-running program exited. */
  readonly end?: EndSpec;
  /**
   * The number of automatic restarts since the last requested start. Absent if zero, or if an older agent wrote the
   * status.
   */
  readonly restarts?: number;
  readonly since: string;
  /** The time of the first failure, if the item has been retried since. Each retry resets `since`. */
  readonly failedSince?: string;
  /** Set in the phase "failed" if only the update has failed: the old version is still healthy, and keeps its traffic. */
  readonly serves?: true;
  /** In the phase "failed": whether the host will roll back the change if the failure lasts. Older agents omit the field. */
  readonly rollsBack?: boolean;
  readonly attributes: JsonObject;
  readonly epoch: number;
  readonly revision: number;
  /** Set in an interim status, while a pass has not ended. Overrides `ObservedSpec.boot`, which may be an earlier boot. */
  readonly boot?: string;
  /** Set by a reader, which replaces the phase of an earlier boot with "starting". */
  readonly phaseBeforeBoot?: ObservedPhase;
  /** The reason why the item still runs an older generation: it is waiting for its turn in the rolling update. */
  readonly outdated?: string;
  /**
   * The long-running command in progress for the item or its dependencies. While set, the item does not count as
   * overdue.
   */
  readonly busy?: string;
  /** The `service` generation that the item was last updated to, until the item passes the minimum-uptime check. */
  readonly trial?: number;
  /** Set during a start-first update while the item may still become outdated, because a server of the item is being updated. */
  readonly awaitsServer?: true;
}

/** The details of a program's exit. */
export interface EndSpec {
  /** A message such as `It ended with exit code 3`. */
  readonly how: string;
  readonly exitCode?: number;
  /** The reason why the program is not restarted. */
  readonly givenUp?: string;
  /** The last log lines before the exit, oldest first. */
  readonly log?: readonly string[];
}
