import type { Problem } from "../../../base/mod.ts";
import type { FlapDamper } from "../../../mesh/mod.ts";
import type { ObservedSpec } from "../../../store/mod.ts";
import type { OldClaim } from "../../services/claims/free_claims.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import type { CheckResult, HealthCheck } from "../../services/items/health.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { HookChain } from "../hook_chain.ts";
import type { ServiceHooks } from "../hooks.ts";
import type { CheckHistory } from "./check_history.ts";
import type { EndingMemory } from "./draining/endings.ts";
import type { ItemLogs } from "./item_logs.ts";
import type { RestartBackoff } from "./restarts/restart_backoff.ts";
import type { Runs } from "./restarts/runs.ts";
import type { TurnMemory } from "./rolling_update/turns.ts";

/** How a pass ended. */
export interface PassResult {
  /** The generation that it was about; 0 where there is no graph. */
  readonly generation: number;
  /** What failed: to be tried again, later and later. */
  readonly problems: readonly Problem[];
  /** A command is under way that takes long: whether what failed before succeeds now is not known yet. */
  readonly isBusy?: boolean;
  /** Something is not ready though no step failed, and no event may tell when it is: a port that another program holds. */
  readonly isLacking?: boolean;
  /** When to go over it again in any case: a held restart, or a plugin that asked for it. */
  readonly againMs?: number;
  /** How often the health checks are to be run meanwhile. */
  readonly checkEveryMs?: number;
  /** The service has been removed from the state. */
  readonly isGone?: boolean;
}

/** What passes over one service share. */
export interface PassMemory extends TurnMemory, EndingMemory {
  /** Takes up again what was asked before an update that failed; returns the problem that tells of it, where that was done. */
  readonly rollBack: (
    generation: number,
    failed: { readonly item: string; readonly problem: Problem },
  ) => Promise<Problem | undefined>;
  /** Forgets how this host made what is gone with the service. */
  readonly forgetMade: () => Promise<void>;
  /** Has the child services of the service deleted, which is to go itself. */
  readonly deleteChildren: (state: ServiceState) => Promise<unknown>;
  readonly backoff: RestartBackoff;
  readonly checked: CheckHistory;
  readonly runs: Runs;
  readonly hooks: HookChain<ServiceHooks>;
  /** Flap damping for the replicas that rendered files list, by the name of their service. */
  readonly steadiness: Map<string, FlapDamper>;
  readonly logs: ItemLogs;
  /** Since when (monotonic) something must not run here yet, as it may run elsewhere. */
  barredSinceMs?: number;
  /** Since when (monotonic) each instance is no longer ready in its newest form, by `<generation> <id>`. */
  readonly ailingSince: Map<string, number>;
  /** Whether a deploy of the service is under way on this host. */
  readonly isDeploying: () => boolean;
  /** What the service had claimed on this host when all was as wanted last. */
  claims: readonly OldClaim[];
  /** Names of whatever is made of the items, to tell whose a changed unit is. */
  names: ReadonlySet<string>;
  /** Of these names, those whose units have changed since the pass began and were not looked at after that. */
  readonly changed: Set<string>;
  /** Other hosts whose observations may change what is done here. */
  neighbours: ReadonlySet<string>;
  /** The health checks of instances that are ready. An array: a closure would keep the whole pass in memory, with its graph. */
  checks: readonly {
    readonly item: string;
    readonly generation: number;
    readonly wasOk: boolean;
    readonly check: HealthCheck;
    readonly run: (signal: AbortSignal) => Promise<CheckResult>;
  }[];
}

/** What a pass is about. */
export interface PassSubject {
  readonly state: ServiceState;
  /** What this host wrote last. */
  readonly before: ObservedSpec | undefined;
  /** The service as it is in the state; a pass adds what it finds out. */
  readonly snapshot: ServiceSnapshot;
  /** Instances that run on as their nodes' former types, and why. */
  readonly waiting?: ReadonlyMap<string, Problem>;
  /** Records items before any step is done for them. Returns those that could not be recorded, and why. */
  readonly recordNew?: (items: readonly BuiltItem[]) => Promise<ReadonlyMap<string, Problem>>;
}
