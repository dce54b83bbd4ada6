import type { Problem, ServiceRef } from "../../../../base/mod.ts";
import type { DeployRequest } from "../../../engine/deploy/requests.ts";

/** What is to be tried out. Hosts are given by id or name. */
export interface RehearsalRequest {
  /** They lose their power. */
  readonly lose?: readonly string[];
  /** Of those: they will not return, as after `host lost`. */
  readonly isGivenUp?: boolean;
  readonly drain?: readonly string[];
  /** The drained hosts then reboot, so instances that stay on them are down. */
  readonly reboot?: boolean;
  /** Data on drained hosts moves with its users. */
  readonly withData?: boolean;
  readonly add?: readonly AddedHost[];
  /** It is deployed first. */
  readonly service?: DeployRequest;
  /** What programs have used at most counts as their memory where templates are silent. */
  readonly memory?: boolean;
  /** Hosts are asked for their steps: they tell what they lack. */
  readonly ask?: boolean;
  /** It is given up where it takes longer: then there is only a problem that says so. */
  readonly withinMs?: number;
}

/** A host that would join. It has room for everything where nothing is said of that. */
export interface AddedHost {
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly cpus?: number;
  readonly memoryBytes?: number;
}

/** What would become of services. */
export interface RehearsalView {
  readonly instances: readonly RehearsedInstance[];
  readonly hosts: readonly RehearsedHost[];
  /** What would do for services that find no place. */
  readonly shortages: readonly {
    readonly ref: ServiceRef;
    readonly host: string;
    readonly cpus: number;
    readonly memoryBytes: number;
  }[];
  /** What keeps the service that was given from being deployed, and what hosts lack. */
  readonly problems: readonly Problem[];
}

export interface RehearsedInstance {
  readonly ref: ServiceRef;
  readonly instance: string;
  /** Absent where it is new. */
  readonly from?: string;
  /** Several where that depends on which host is faster; none where no host takes it. */
  readonly to: readonly string[];
  /**
   * `moves`, or `waits` where it finds no place or may find none; `spare` where it finds none, and the service can do without it.
   */
  readonly fate: "moves" | "waits" | "spare";
  /** For how long no other instance serves in its place; absent if that lasts until its host is back. */
  readonly awayMs?: number;
  readonly why: string;
  /** Set where its data keeps it on its host. */
  readonly isHeldByData?: true;
  /** The nodes that depend on it, directly or indirectly. Present only if it has downtime. */
  readonly dependents?: readonly { readonly ref: ServiceRef; readonly node: string }[];
}

/** What instances ask for on a host, and what there is. */
export interface RehearsedHost {
  readonly name: string;
  readonly change?: "lost" | "drained" | "added";
  readonly capacity: HostRoom;
  readonly before: HostRoom;
  /** Absent where the host is lost. */
  readonly after?: HostRoom;
}

export interface HostRoom {
  readonly cpus?: number;
  readonly memoryBytes?: number;
}
