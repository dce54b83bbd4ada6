import type { Problem } from "../../../base/mod.ts";
import type { FlapDamper } from "../../../mesh/mod.ts";
import type { ObservedSpec } from "../../../store/mod.ts";
import type { InstanceClaim } from "../../services/claims/free_claims.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import type { CheckResult, HealthCheck } from "../../services/items/health.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { HookChain } from "../hook_chain.ts";
import type { ServiceHooks } from "../hooks.ts";
import type { CheckHistory } from "./check_history.ts";
import type { DrainMemory } from "./draining/connection_draining.ts";
import type { ItemLogs } from "./item_logs.ts";
import type { ProvenChecks } from "./proven_checks.ts";
import type { RestartBackoff } from "./restarts/restart_backoff.ts";
import type { CrashLoopTracker } from "./restarts/crash_loop_tracker.ts";
import type { RollingUpdateMemory } from "./rolling_update/rolling_update.ts";
import type { AppliedItem } from "../host_plan/applied_items.ts";
import type { FailedRemoval } from "./orphan_cleanup.ts";
import type { ScriptRetries } from "./script_retries.ts";

export interface PassResult {
  /** The generation that was reconciled, or 0 if the service has no graph. */
  readonly generation: number;
  /** Failures, which are retried with exponential backoff. */
  readonly problems: readonly Problem[];
  /** A background command is still running, so the failure count is not reset yet. */
  readonly isBusy?: boolean;
  /** An item is not ready although no step failed, for example because its port is in use. This requires polling. */
  readonly hasUnreadyItem?: boolean;
  /** The delay until the next pass, for example for a delayed restart or at a plugin's request. */
  readonly requeueAfterMs?: number;
  /** The pass has reported its findings, so `PassMemory.checks` is up to date. */
  readonly isComplete?: boolean;
  /** The service has been removed from shared storage. */
  readonly isGone?: boolean;
}

/** The in-memory state of a service that lasts from one pass to the next. */
export interface PassMemory extends RollingUpdateMemory, DrainMemory {
  /** Rolls back a failed update. Returns the problem that reports the rollback, or `undefined` if there was none. */
  readonly rollBack: (
    generation: number,
    failed: { readonly item: string; readonly problem: Problem },
  ) => Promise<Problem | undefined>;
  /** The generation for which `rollBack` has found nothing to restore. */
  declinedRollback?: number;
  /** Ends the complete start-first updates. Returns the error that prevents this, if any. */
  readonly finishUpdate: (generation: number) => Promise<Problem | undefined>;
  /** Removes the deleted service's items from the last-applied record. */
  readonly pruneLastApplied: () => Promise<void>;
  /** Deletes the child services of a service that is being deleted. */
  readonly deleteChildren: (state: ServiceState) => Promise<unknown>;
  readonly backoff: RestartBackoff;
  readonly checkHistory: CheckHistory;
  readonly provenChecks: ProvenChecks;
  readonly crashLoops: CrashLoopTracker;
  readonly hooks: HookChain<ServiceHooks>;
  /** Flap damping for the replicas that rendered files list, by the name of their service. */
  readonly flapDampers: Map<string, FlapDamper>;
  readonly logs: ItemLogs;
  /** When an instance first had to wait for the fence or for its exclusive predecessor, on the monotonic clock. */
  fencedSinceMs?: number;
  /** When this host first waited for the other hosts to complete a deletion, on the monotonic clock. */
  deletion?: { readonly generation: number; readonly sinceMs: number };
  /** When each updated instance became unhealthy, on the monotonic clock, by `<generation> <id>`. */
  readonly unreadySince: Map<string, number>;
  /** Since when each item's state cannot be checked, on the monotonic clock. */
  readonly unknownSince: Map<string, number>;
  /** Whether a deploy of the service is in progress on this host. */
  readonly isDeploying: () => boolean;
  /** The service's claims on this host when it last converged. */
  claims: readonly InstanceClaim[];
  /** The names of the service's units, used to map unit changes to the service. */
  unitNames: ReadonlySet<string>;
  /** The units that have changed during the pass and have not been observed since. */
  readonly changedUnits: Set<string>;
  /** The wall-clock time at which the last plan ended, or else the start of the reconciler. */
  lastPlanAtMs: number;
  readonly scriptRetries: ScriptRetries;
  /** The number of unit changes so far. */
  unitChangeCount: number;
  /** Other hosts whose status can affect the service on this host. */
  neighbours: ReadonlySet<string>;
  /** Whether this host publishes the DNS names of its neighbours' containers on an elastic network. */
  hasOverlay?: boolean;
  /**
   * The health checks of running instances. Plain data, because a closure would retain the whole pass and its graph.
   */
  checks: readonly {
    readonly item: string;
    readonly generation: number;
    readonly wasOk: boolean;
    /** The output of the check in the last pass. */
    readonly lastDetail?: string;
    readonly check: HealthCheck;
    readonly run: (signal: AbortSignal) => Promise<CheckResult>;
  }[];
}

/** The input of a pass. */
export interface PassSubject {
  readonly state: ServiceState;
  /** This host's previous status. */
  readonly previousStatus: ObservedSpec | undefined;
  /** The service as read from shared storage, before the pass adds its observations. */
  readonly snapshot: ServiceSnapshot;
  /** Instances that keep running as their old node type, each with the reason. */
  readonly waiting?: ReadonlyMap<string, Problem>;
  /** Returns the items of the previous pass. */
  readonly lastApplied?: () => Promise<readonly AppliedItem[]>;
  /**
   * Adds items to the last-applied record before their first step. Returns a problem for each item that was not added.
   */
  readonly recordNew?: (items: readonly BuiltItem[]) => Promise<ReadonlyMap<string, Problem>>;
  /** The teardown of a relationship that has moved to another host is still running, or has failed. */
  readonly hasLeavingScripts?: boolean;
  /** The failed teardowns among these. They are in the host's status, although they are no items of the pass. */
  readonly failedTeardowns?: readonly FailedRemoval[];
}
