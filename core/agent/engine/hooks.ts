/**
 * The extension points of the reconciler, which calls features only through these hooks, in the order of the list in
 * `create_agent.ts`. Hooks return values, and only the reconciler writes these values to an `ItemRecord`.
 */

import type { JsonObject, Message, Problem, ServiceRef } from "../../base/mod.ts";
import type { Clout } from "../../clout/mod.ts";
import type { Instance, keepData, RemoveEffect, SecretSource, Step } from "../../plan/mod.ts";
import type { Item, Phase } from "../../plugin/mod.ts";
import type { FailureSpec, HeldDirectorySpec } from "../../store/mod.ts";
import type { BuiltItem, ServiceSnapshot } from "../services/items/built_item.ts";
import type { CheckPorts } from "../services/items/health.ts";
import type { ServiceState } from "../services/state/service_state.ts";
import type { ServiceSummary } from "../services/state/summary_cache.ts";
import type { FoundCause } from "../services/status/service_cause.ts";

/** Problems by item id. */
export type ItemProblems = ReadonlyMap<string, Problem>;

/** A request for the downloads of the instances that a move will place on this host. */
export interface Arrival {
  readonly move: string;
  /** Returns the service's instances after the move. */
  predictInstances(): Promise<readonly Instance[]>;
  /** Called when all downloads have succeeded, or when a download has failed. */
  report(failure: Problem | undefined): void;
}

/** Returns the path of a directory instance, or `undefined` if the path is not known yet. */
export type PathOf = (directory: string) => string | undefined;

/** The steps that plugins returned for the items of one service. */
export interface PlannedRemovals {
  readonly ref: ServiceRef;
  readonly steps: readonly Step[];
  readonly items: readonly Item[];
  /** Items that are removed from this host because they have moved to another host. */
  readonly moved: ReadonlySet<string>;
  /** Items whose data is to be deleted. */
  readonly purged: ReadonlySet<string>;
  /** The purged items whose data is deleted despite `keep: true`. */
  readonly purgedKept?: ReadonlySet<string>;
  /** Items whose data stays in place, because their users may return. */
  readonly resting?: ReadonlySet<string>;
}

export interface PlannedItems {
  /** The items that the plugins were asked about. */
  readonly asked: readonly BuiltItem[];
  readonly items: readonly BuiltItem[];
  readonly clout: Clout;
  /** Wraps a health check's command, so that it runs inside its instance. */
  readonly enter: CheckPorts["enter"];
}

/** Hooks of the planner. They run both for printed and for executed plans. */
export interface PlanHooks {
  /** Adds facts to items that only this host knows. Called often, so it does no I/O. */
  describeItems?(items: readonly BuiltItem[], clout: Clout): readonly BuiltItem[];
  /** Adds host-specific facts to items once for each plan. Unlike `describeItems`, this hook may do I/O. */
  beforePlan?(
    items: readonly BuiltItem[],
    snapshot: ServiceSnapshot,
  ): Promise<readonly BuiltItem[]>;
  /** Runs only for a printed plan, which can be requested before the service's first pass. */
  beforePrintedPlan?(items: readonly BuiltItem[]): Promise<void>;
  beforePluginCall?(): Promise<void>;
  /** Rewrites the steps that would delete data. */
  protectData?(planned: PlannedRemovals): Promise<ReturnType<typeof keepData>>;
  /** Adds steps before and after the steps of the plugins. */
  wrapSteps?(steps: readonly Step[], planned: PlannedItems): Promise<readonly Step[]>;
}

export interface ReconcileHooks extends PlanHooks {
  /** Replaces the plan hooks in plans for an empty host (`service script`). */
  readonly onEmptyHost?: PlanHooks;
  /** Returns steps for a printed plan that the feature would run outside the plan. */
  previewSteps?(snapshot: ServiceSnapshot): Promise<readonly Step[]>;
  /** Returns the ledger for a printed plan, if resources pass from removed items to the items that replace them. */
  previewLedger?(snapshot: ServiceSnapshot): ServiceSnapshot["owned"] | undefined;
  /** Returns the `jobOrders` for a printed plan. */
  previewJobOrders?(snapshot: ServiceSnapshot): Promise<ReadonlyMap<string, JsonObject>>;

  /** Returns services with leftovers on this host. They are reconciled at the start even if no instance is placed here. */
  localServices?(): Promise<readonly ServiceRef[]>;
  /** Called once for each service, for hooks that keep state between passes. */
  forService?(ref: ServiceRef): ServiceHooks;
  /** Called after a service was read. Throws if the host must not act on that state. */
  verifyState?(state: ServiceState): Promise<void>;
  /** Called before each pass, after `verifyState`, even if the service has no graph. */
  beforePass?(state: ServiceState): Promise<void>;
  /** Returns the services that have a front, or `undefined` if a damaged document hides them. Every site depends on these services. */
  frontServices?(): Promise<readonly ServiceRef[] | undefined>;
  /** Returns the causes that the feature finds in the status of these services. */
  serviceCauses?(services: readonly ServiceSummary[]): Promise<readonly FoundCause[]>;
  /** Returns this host's current failures by key. Shared storage may lack them, because its disk is full or read-only. */
  localFailures?(): Readonly<Record<string, FailureSpec>>;
  /** Called at the end of each pass, with the service's items on this host. */
  afterItems?(ref: ServiceRef, items: readonly Item[], clout: Clout): Promise<void>;
  /** Called at the start of each pass over an existing service. */
  onService?(state: ServiceState): void;
  /** Returns instances that this pass must keep stopped. `seen` is called after the pass has reported their status. */
  stoppedInstances?(ref: ServiceRef): { readonly ids: ReadonlySet<string>; seen(): void };
  /** Returns the moves to this host that wait for their downloads. */
  arrivals?(state: ServiceState): readonly Arrival[];
  /** Creates only the secret files: before the boot gate opens, and before an image is pulled ahead of a replacement or a move. */
  provideSecrets?(items: readonly Item[]): Promise<unknown>;
  /** Called once for each pass, for hooks that keep state during the pass. */
  forPass?(state: ServiceState): Promise<PassHooks>;

  /** Creates the files that instances need before they start. An instance with a problem is held. */
  provideFiles?(
    items: readonly BuiltItem[],
    state: ServiceState,
  ): Promise<{ readonly problems: ItemProblems; readonly requeueAfterMs?: number }>;
  /** Removes the files of instances that a pass has removed. */
  releaseFiles?(items: readonly Item[]): Promise<ItemProblems>;
  /** Removes the files of an instance that is in no graph any more, by the item's name. */
  removeOrphanFiles?(name: string): Promise<void>;
  /** Whether the feature rewrites this file by itself, so that the write is not reported as a repair. */
  ownsFile?(path: string): boolean;
  /** Called before the ledger releases removed items. */
  beforeRelease?(ref: ServiceRef, items: readonly string[]): Promise<void>;

  /** Called immediately before a step's effect. Throws `AGENT_STEP_LASTS` to postpone the step. */
  beforeEffect?(ref: ServiceRef, step: Step): Promise<void>;
  /** Called after a step's effect has ended. A command that continues in the background has not ended. */
  afterEffect?(ref: ServiceRef, step: Step, hasFailed: boolean): void;
  /** Returns the keys of steps to run now, although their items are waiting for their turn in an update. */
  earlySteps?(state: ServiceState, held: readonly BuiltItem[]): Promise<readonly string[]>;
  /** Gives an item's user access to the item's data. Called before the item starts, and after a file was written for it. */
  grantAccess?(item: string, items: readonly Item[]): Promise<void>;
  /** Decrypts the newest generation of a secret, or the given generation. */
  openSecret?(source: SecretSource, generation?: number): Promise<Uint8Array>;
  /** Renames a directory instead of deleting it. Returns false if the directory was empty. */
  setAside?(
    ref: ServiceRef,
    item: string,
    effect: RemoveEffect & { readonly aside: string },
    facts: SetAsideFacts,
  ): Promise<boolean>;
  /** Called after a plan that has set directories aside. */
  afterSetAside?(): Promise<void>;
}

export interface ServiceHooks {
  onUnitChanged?(unit: string): void;
  /** Called after the items were observed, if the service has or had jobs. Returns the delay before the next pass. */
  afterObserve?(
    snapshot: ServiceSnapshot,
    items: readonly BuiltItem[],
  ): Promise<number | undefined>;
  /** Returns the instructions that plugins receive for jobs, by instance. */
  jobOrders?(): ReadonlyMap<string, JsonObject>;
  /** Returns the status of a job, which replaces the status that its plugin has observed. */
  jobStatus?(
    item: string,
  ): { readonly phase: Phase; readonly why?: Message; readonly fix?: Message } | undefined;
  afterStart?(item: string): void;
  /** Returns the delay until the feature needs another pass. Called at the end of each pass. */
  requeueAfterMs?(): number | undefined;
}

/** The instances of a service on this host at the end of a pass. */
export interface PassOutcome {
  isDown(id: string): boolean;
  /** Whether an instance has loaded the files that the pass has rendered. */
  hasLoadedConfiguration(id: string): boolean;
  /** Whether a local program waits for its turn in a rolling update. */
  waitsForTurn(id: string): boolean;
}

export interface PassHooks {
  /** Called first, with the snapshot from which the pass renders files. */
  onSnapshot?(snapshot: ServiceSnapshot): void;
  /** Called before the pass reports its status. Returns the delay until the feature needs another pass. */
  beforeReport?(snapshot: ServiceSnapshot, outcome: PassOutcome): number | undefined;
  /** Called at the start of a pass, before items are observed. An item with `isHeld` is left unchanged for the rest of the pass. */
  beforeObserve?(
    snapshot: () => Promise<ServiceSnapshot>,
    signal: AbortSignal,
  ): Promise<
    readonly { readonly item: string; readonly problem: Problem; readonly isHeld: boolean }[]
  >;
  /** Returns the reasons why items must not be changed or started. */
  holdReasons?(items: ReadonlySet<string>, pathOf?: PathOf): Promise<ItemProblems>;
  /** Called with the items that have run before, and with the items that a plan is about to start. */
  beforeStart?(items: ReadonlySet<string>, pathOf: PathOf): Promise<void>;
  /** Whether the graph may be too old to start these items. The pass then ends, and is repeated. */
  isOutdated?(starting: ReadonlySet<string>): Promise<boolean>;
  /** Called immediately before a start step. A problem fails the step. */
  checkStart?(item: string, pathOf: PathOf): Promise<Problem | undefined>;
  /** Returns the data directories for this host's status. */
  heldData?(): readonly HeldDirectorySpec[];
  afterPass?(): Promise<void>;
}

/** The facts that the record of a set-aside directory stores. See `AsideSpec`. */
export interface SetAsideFacts {
  readonly wasNewest?: boolean;
  readonly removal?: string;
}
