import type { Problem, ServiceRef, WaitReason } from "../base/mod.ts";
import type { Instance } from "./instance.ts";
import type { Step } from "./step.ts";

/** The changes that one deploy makes to the desired graph, as plain data. */
export interface ServicePlan {
  readonly ref: ServiceRef;
  /** The graph generation on which the plan is based, or 0 for a new service. */
  readonly baseGeneration: number;
  /** All instances after the change, including tombstones, sorted by id. */
  readonly instances: readonly Instance[];
  /** The change to each instance, including unchanged instances, sorted by id. */
  readonly changes: readonly InstanceChange[];
  /** Errors and warnings, such as instances that cannot be placed. Any error rejects the whole plan. */
  readonly problems: readonly Problem[];
}

export interface InstanceChange {
  readonly id: string;
  readonly change: "create" | "update" | "move" | "remove" | "unchanged";
  readonly host: string;
  /** Messages that explain why the instance is created, changed or removed. */
  readonly reasons: readonly string[];
  /**
   * Set if the change causes downtime: the instance is the `only` serving replica, or all replicas restart `together`.
   */
  readonly away?: "only" | "together";
}

/** The steps for one host, in execution order. The same value is printed and executed. */
export interface HostPlan {
  readonly host: string;
  readonly ref: ServiceRef;
  /** In a deterministic topological order of needs and gates. */
  readonly steps: readonly Step[];
  /** For each item with a gated step, the items that must first be ready (`start`) or stopped (`stop`). */
  readonly waits: readonly Wait[];
  /** The items whose steps cannot be planned yet, with the reason for the wait. */
  readonly later:
    readonly ({ readonly item: string } & Partial<WaitReason> & Pick<WaitReason, "why">)[];
  /** The directories that are left in place although their items are removed, with the reason. */
  readonly stays?: readonly StayingDirectory[];
  /** Planning problems. An error for one item does not remove the steps of other items. */
  readonly problems: readonly Problem[];
  /**
   * The current content of the files that the steps overwrite, by path, if the content may be shown. Used only for
   * display.
   */
  readonly files?: Readonly<Record<string, string>>;
}

export interface StayingDirectory {
  readonly item: string;
  readonly path: string;
  readonly why: string;
}

/** An item that waits for other items. */
export interface Wait {
  readonly item: string;
  readonly gate: "start" | "stop";
  readonly for: readonly string[];
}
