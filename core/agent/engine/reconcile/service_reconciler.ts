import { isSameService, type ServiceRef, SlotMap } from "../../../base/mod.ts";
import {
  externalNodesIn,
  followsOf,
  grantedNamespaces,
  type Instance,
  relativeName,
  resolveName,
  slotsOn,
} from "../../../plan/mod.ts";
import { idleDirectories } from "../../services/data/held_data.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import { currentSnapshot } from "../../services/items/current_snapshot.ts";
import { isOpenToOthers } from "../../services/items/find_callers.ts";
import { isOfScripts } from "../../services/state/edge_scripts.ts";
import {
  readLocalState,
  reconcilerPresence,
  statusDelayMs,
} from "../../services/state/local_state.ts";
import { loadRedactor } from "../../services/state/redaction.ts";
import { secretsNamedIn } from "../../services/state/secrets_read.ts";
import {
  isAsWanted,
  readServiceState,
  type ServiceState,
} from "../../services/state/service_state.ts";
import { isTrustedByOthers } from "../../services/state/trusted_ends.ts";
import type { Deployer } from "../deploy/deployer.ts";
import { rollBackFailedUpdate } from "../deploy/rollbacks.ts";
import type { EngineContext } from "../engine_context.ts";
import { HookChain } from "../hook_chain.ts";
import { Arrivals } from "./arrivals.ts";
import { bootChecks } from "./boot_gate.ts";
import { CheckHistory } from "./check_history.ts";
import { ItemLogs } from "./item_logs.ts";
import { isPartOf } from "./item_records.ts";
import { LastAppliedRecord } from "./last_applied_record.ts";
import { orphanedScripts } from "../host_plan/orphaned_scripts.ts";
import { OrphanCleanup } from "./orphan_cleanup.ts";
import { ParentWatch } from "./parent_watch.ts";
import { runPass, stopForbidden } from "./pass.ts";
import { PassState } from "./pass_state.ts";
import type { PassMemory, PassResult } from "./pass_types.ts";
import { pruneItemMemory } from "./remember_pass.ts";
import { RestartBackoff } from "./restarts/restart_backoff.ts";
import { CrashLoopTracker } from "./restarts/crash_loop_tracker.ts";
import { ProvenChecks } from "./proven_checks.ts";
import { MinUptimeChecks } from "./rolling_update/min_uptime_checks.ts";
import { finishUpdate } from "./rolling_update/surge.ts";
import { ScriptRetries } from "./script_retries.ts";
import { StatusNotifications } from "./status_notifications.ts";
import { isWantedOn } from "./tombstones.ts";
import { renameDrains } from "./draining/connection_draining.ts";

/** Limits the passes for a failing health check whose output differs each time. */
const reasonRefreshMs = 30_000;

export type ReconcilerDeployer = Pick<
  Deployer,
  "isUnderway" | "change" | "delete" | "deleteChildren"
>;

/**
 * Reconciles one service on this host, one pass at a time. The state kept between passes is in memory only, because
 * shared storage and the ledger are sufficient after an agent restart.
 */
export class ServiceReconciler {
  readonly #context: EngineContext;
  readonly #ref: ServiceRef;
  readonly #memory: PassMemory;
  readonly #lastApplied: LastAppliedRecord;
  readonly #orphans: OrphanCleanup;
  readonly #arrivals: Arrivals;
  /** The other services that this service's graph refers to. */
  #others: ReadonlySet<string> = new Set();
  /** The services that serve this service's plugins. */
  #pluginServers: readonly ServiceRef[] = [];
  #slots = new SlotMap();
  /** The namespaces whose services may connect to this service on this host. */
  #openTo: readonly string[] = [];
  #runsHere = false;
  readonly #parent: ParentWatch;
  readonly notifications = new StatusNotifications();
  /** The generation that the running or the last pass has read. */
  lastReadGeneration: number | undefined;

  constructor(context: EngineContext, ref: ServiceRef, deployer: ReconcilerDeployer) {
    this.#context = context;
    this.#ref = ref;

    this.#lastApplied = new LastAppliedRecord(() => context.own.placements(ref));
    const scriptRetries = new ScriptRetries(context);
    this.#orphans = new OrphanCleanup(context, ref, this.#lastApplied, scriptRetries);
    this.#arrivals = new Arrivals(context, this.#lastApplied);
    this.#parent = new ParentWatch(context, deployer);
    const crashLoops = new CrashLoopTracker();
    this.#memory = {
      rollBack: (generation, failed) =>
        rollBackFailedUpdate(context, deployer, ref, generation, failed),
      finishUpdate: (generation) => finishUpdate(context, deployer, ref, generation),
      isDeploying: () => deployer.isUnderway(ref),
      deleteChildren: (state) => deployer.deleteChildren(state),
      pruneLastApplied: async () =>
        await this.#lastApplied.forgetGone(await context.own.ledger.of(ref)),
      claims: [],
      backoff: new RestartBackoff(),
      checkHistory: new CheckHistory(),
      crashLoops,
      scriptRetries,
      hooks: new HookChain(context.hooks.call("forService", ref)),
      flapDampers: new Map(),
      logs: new ItemLogs(context),
      awaitedStatuses: new Set(),
      uptimeChecks: new MinUptimeChecks(crashLoops),
      doneSince: new Map(),
      idlePolls: 0,
      draining: new Map(),
      acknowledgements: [],
      pendingReload: new Set(),
      unreadySince: new Map(),
      unknownSince: new Map(),
      unitNames: new Set(),
      changedUnits: new Set(),
      lastPlanAtMs: context.clock.nowMs(),
      unitChangeCount: 0,
      neighbours: new Set(),
      checks: [],
      provenChecks: new ProvenChecks(),
    };
  }

  /** If false, `isWatching`, `recordStatuses` and `followsStatusOf` return false until the next pass. */
  get hasLocalWork(): boolean {
    const { awaitedStatuses, unitNames } = this.#memory;
    return this.#runsHere || unitNames.size > 0 || awaitedStatuses.size > 0;
  }

  /** Whether a unit belongs to this service. */
  isWatching(unit: string): boolean {
    return this.#memory.unitNames.has(unit);
  }

  /** Records a unit change. Returns whether the unit belongs to this service. */
  recordUnitChange(unit: string): boolean {
    if (!this.isWatching(unit)) return false;
    this.#memory.hooks.call("onUnitChanged", unit);
    this.#memory.changedUnits.add(unit);
    this.#memory.unitChangeCount++;
    this.#context.pluginResults.invalidate({ item: unit }, this.#ref);
    return true;
  }

  /** Whether a unit has changed since the last pass observed it. Starts by the pass itself do not count. */
  get hasMissedChange(): boolean {
    return this.#memory.changedUnits.size > 0;
  }

  /** Records new statuses, each as a `statusKey`. Returns true if they include the last status that a draining replica waits for. */
  recordStatuses(keys: Iterable<string>): boolean {
    const { awaitedStatuses } = this.#memory;
    const awaited = [...keys].filter((key) => awaitedStatuses.delete(key));
    return awaited.length > 0 && awaitedStatuses.size === 0;
  }

  /** Resets the rolling update's poll backoff after a change notification. */
  resetPollBackoff(): void {
    this.#memory.idlePolls = 0;
  }

  /** Whether another host's status can affect the service on this host. */
  concerns(host: string): boolean {
    return this.#memory.neighbours.has(host);
  }

  /** How long to collect status changes of other hosts before a pass, which reads the status of each of them. */
  get statusDelayMs(): number {
    return statusDelayMs(this.#memory.neighbours.size);
  }

  /** Whether this service connects to nodes of the given service, or calls a plugin that the given service serves. */
  uses(ref: ServiceRef): boolean {
    return this.#others.has(relativeName(ref, this.#ref)) ||
      this.#pluginServers.some((each) => isSameService(each, ref));
  }

  /** Whether an instance on this host may have to react if a replica of another service changes its status. */
  followsStatusOf(ref: ServiceRef): boolean {
    return this.#runsHere && this.uses(ref);
  }

  /** Whether the rendered files or DNS records on this host may list a replica on `host`. */
  listsReplicasOn(host: string): boolean {
    return this.listedHostCount > 0 && this.concerns(host);
  }

  /** The number of other hosts whose replicas the rendered files or DNS records on this host may list. */
  get listedHostCount(): number {
    const { flapDampers, hasOverlay, neighbours } = this.#memory;
    return flapDampers.size > 0 || hasOverlay ? neighbours.size : 0;
  }

  /** The services whose replicas the rendered files or DNS records on this host may list. */
  get listedServices(): ServiceRef[] {
    return [this.#ref, ...this.#others.values().map((name) => resolveName(name, this.#ref))];
  }

  isChildOf(ref: ServiceRef): boolean {
    return this.#parent.isOf(ref);
  }

  /** Whether the given service may connect to this service's ports. */
  isOpenTo({ namespace }: ServiceRef): boolean {
    return this.#openTo.includes(namespace);
  }

  /** Runs one reconcile pass. No new step starts after `signal` is aborted. */
  async pass(signal: AbortSignal): Promise<PassResult> {
    const { clock, hooks, host, backgroundCommands: lasting, rollouts } = this.#context;
    const begunMs = clock.monotonicMs();
    this.#memory.changedUnits.clear();
    // Acknowledgements of a drain are not recorded as notifications.
    if (!this.#memory.hasOverlay || this.#memory.draining.size > 0) this.notifications.reset();
    const state = await this.notifications.read(
      begunMs,
      (unchanged) => readLocalState(this.#context, this.#ref, { unchanged }),
    );
    this.lastReadGeneration = state.graph?.generation;
    await hooks.run("verifyState", state);
    this.#useSlotsOf(state);
    rollouts.track(state);
    await loadRedactor(this.#context, state);
    await hooks.run("beforePass", state);
    const parentMs = await this.#parent.check(state);
    // Cancel obsolete background commands before planning, so that the plan sees any resources they leave behind.
    const arriving = await this.#endObsoleteCommands(state, state.graph?.generation);
    await this.#arrivals.removeCancelledFiles(state);
    if (state.graph === undefined) {
      if (state.asked !== undefined) {
        return { generation: 0, problems: [], requeueAfterMs: parentMs };
      }
      const left = await this.#orphans.remove(state, () => [], signal);
      // Let features release the deleted service's state, which would block a later service with the same name.
      await new HookChain(await hooks.run("forPass", state)).run("afterPass");
      const isGone = left.requeueAfterMs === undefined && left.problems.length === 0;
      return { generation: 0, ...left, isGone };
    }
    const { generation, spec: { clout } } = state.graph;
    this.#others = new Set([...externalNodesIn(clout).values()].map((each) => each.service));
    this.#runsHere = state.instances.some((each) => each.host === host && each.want === "running");
    const isPlacedHere = state.instances.some((each) => each.host === host);
    this.#openTo = isPlacedHere && (isOpenToOthers(clout) || isTrustedByOthers(clout))
      ? [this.#ref.namespace, ...grantedNamespaces(clout)]
      : [];
    hooks.call("onService", state);
    await releaseEjected(this.#context, state);
    const stopped = hooks.call("stoppedInstances", this.#ref);
    const current = await currentSnapshot(this.#context, state);
    this.#pluginServers = current.resolver.all.flatMap(({ manifest }) =>
      manifest.servedBy?.ref ?? []
    );
    const instances = current.instances.filter(({ ejected }) => !ejected);
    const mustStop = (each: Instance) =>
      each.host === host && stopped.some(({ ids }) => ids.has(each.id));
    const wanted = withStopped({ ...current, instances }, state.instances.filter(mustStop));
    const left = await orphanedScripts(this.#context, state, wanted);
    const snapshot = left.length > 0 ? { ...wanted, left } : wanted;
    const here = () => this.#context.planner.items(snapshot);
    const { problems, failed = [] } = await this.#orphans.remove(state, here, signal, arriving);
    const replaced = await this.#orphans.removeReplaced(generation, snapshot, signal);
    if (replaced.isDone) {
      const hasSucceeded = replaced.problems.length === 0 && !signal.aborted;
      return hasSucceeded ? await this.pass(signal) : { generation, problems: replaced.problems };
    }
    const previousStatus = state.observed.get(host);
    const { waiting } = replaced;
    const acted = waiting.size === 0 ? generation : undefined;
    const applied = { pins: snapshot.resolver.pins, leaving: this.#orphans.leaving };
    const recordNew = (built: readonly BuiltItem[]) =>
      this.#lastApplied.add(acted, { ...applied, built });
    const lastApplied = () => this.#lastApplied.items();
    const hasLeavingScripts = applied.leaving.some(({ item }) => isOfScripts(item.id));
    const subject = {
      state,
      previousStatus,
      snapshot,
      waiting,
      lastApplied,
      recordNew,
      hasLeavingScripts,
      failedTeardowns: failed.filter(({ item }) => isOfScripts(item.id)),
    };
    const pass = new PassState(this.#context, this.#memory, subject, signal);
    if (state.isPartlyRead) pass.requeueAfter(this.notifications.dueInMs(begunMs));
    const result = await runPass(pass);
    if (result.isGone) this.#context.redactors.retain(this.#ref, () => false);
    await this.#arrivals.download(state, applied.leaving, signal);
    if (!signal.aborted) {
      for (const each of stopped) each.seen();
      lasting.forget(this.#ref, begunMs);
    }
    // Keep the old record while an instance still runs as its old node type, because its removal needs that record.
    if (!result.isGone && !signal.aborted && waiting.size === 0) {
      const resting = await idleDirectories(this.#context, state);
      const leaving = [...applied.leaving, ...await this.#arrivals.pending(state)];
      await this.#lastApplied.replace(
        generation,
        { ...applied, leaving, built: pass.items },
        resting,
      );
    }
    const requeueAfterMs = parentMs === undefined
      ? result.requeueAfterMs
      : Math.min(result.requeueAfterMs ?? Infinity, parentMs);
    return { ...result, problems: [...result.problems, ...problems], requeueAfterMs };
  }

  /**
   * Runs before the boot gate opens: stops instances that must not run on this host, and writes the current secrets of
   * the other instances. Starts nothing. Without a reboot, instances that are already stopped are skipped.
   */
  async runBootChecks(signal: AbortSignal, isSameBoot: boolean): Promise<void> {
    const { hooks, host, membership, own, planner, store } = this.#context;
    const ledger = await own.ledger.of(this.#ref);
    if (![...ledger.values()].some((owned) => owned.length > 0)) return;
    const state = await readServiceState(store, this.#ref, reconcilerPresence(host, membership));
    await hooks.run("verifyState", state);
    this.#useSlotsOf(state);
    if (state.graph === undefined) return;
    await loadRedactor(this.#context, state);
    // An instance that was ejected while the host was offline starts unchanged.
    if (state.instances.some((each) => each.ejected && each.host === host)) return;
    const forbidden = [
      ...(await Promise.all(bootChecks.map((check) => check(state, host)))).flat(),
      ...await this.#withoutData(state),
    ].filter((each) => !isSameBoot || each.want !== "stopped" || !isAsWanted(state, each));
    const hasSecrets = secretsNamedIn(state.graph.spec.clout).size > 0;
    const hasLeftovers = this.#orphans.orphansIn(await own.ledger.of(this.#ref), state).length > 0;
    if (forbidden.length === 0 && !hasSecrets && !hasLeftovers) return;
    const snapshot = await currentSnapshot(this.#context, state);
    if (hasLeftovers) {
      const arriving = await this.#endObsoleteCommands(state);
      const left = await orphanedScripts(this.#context, state, snapshot);
      const here = () => planner.items({ ...snapshot, left });
      await this.#orphans.remove(state, here, signal, arriving);
    }
    if (forbidden.length > 0) {
      const previousStatus = state.observed.get(host);
      const subject = { state, previousStatus, snapshot: withStopped(snapshot, forbidden) };
      await stopForbidden(new PassState(this.#context, this.#memory, subject, signal), forbidden);
    }
    if (!hasSecrets) return;
    const starting = planner.items(snapshot).map(({ item }) => item).filter(({ kind, id }) =>
      kind === "instance" && !forbidden.some((each) => each.id === id)
    );
    await hooks.run("provideSecrets", starting);
  }

  /** Stops the background commands of items that neither run on this host nor move here. Returns the items that move here. */
  async #endObsoleteCommands(
    state: ServiceState,
    generation?: number,
  ): Promise<ReadonlySet<string>> {
    const { backgroundCommands, host } = this.#context;
    const arriving = new Set((await this.#arrivals.pending(state)).map(({ item }) => item.id));
    const isRemoved = (id: string): boolean =>
      !arriving.has(id) && !isWantedOn(host, id, state.instances);
    await backgroundCommands.end(this.#ref, isRemoved, generation);
    return arriving;
  }

  /** Makes this host's records follow the ids of the graph, which change when a surge replica replaces an old replica. */
  #useSlotsOf({ instances }: ServiceState): void {
    const slots = slotsOn(instances, this.#context.host);
    this.#context.own.ledger.useSlots(this.#ref, slots);
    const rename = slots.renamingFrom(this.#slots);
    if (rename === undefined) return;
    this.#slots = slots;
    this.#lastApplied.useSlots(slots);
    renameDrains(this.#memory, rename);
    const unchanged = new Set(instances.map(({ id }) => id).filter((id) => rename(id) === id));
    pruneItemMemory(this.#memory, unchanged);
    this.#memory.checks = this.#memory.checks.filter(({ item }) => unchanged.has(item));
  }

  /** Returns the instances that would start without their data, for example because a disk is not mounted. */
  async #withoutData(state: ServiceState): Promise<Instance[]> {
    const { host } = this.#context;
    const { vertexes } = state.graph!.spec.clout;
    const here = state.instances.filter((each) =>
      each.host === host && each.want === "running" &&
      followsOf(vertexes.get(each.vertex)!) === undefined
    );
    const hooks = new HookChain(await this.#context.hooks.run("forPass", state));
    const reasons = await hooks.run("holdReasons", new Set(here.map(({ id }) => id)));
    return here.filter(({ id }) => reasons.some((each) => each.has(id)));
  }

  /** The delay until the next health check, or `undefined` if no running instance has a check. */
  get checkDueInMs(): number | undefined {
    const { checkHistory, checks } = this.#memory;
    const nowMs = this.#context.clock.monotonicMs();
    const delays = checks.map(({ item, check: { intervalMs } }) =>
      checkHistory.dueInMs(item, intervalMs, nowMs) ?? intervalMs
    );
    return delays.length > 0 ? Math.min(...delays) : undefined;
  }

  /** Runs the due health checks. Returns true if a result has changed or requires a restart. */
  async checkHealth(signal: AbortSignal): Promise<boolean> {
    const { clock } = this.#context;
    const { checkHistory, checks } = this.#memory;
    const changes = await Promise.all(
      checks.map(async ({ item, generation, wasOk, lastDetail, check, run }) => {
        if (checkHistory.dueInMs(item, check.intervalMs, clock.monotonicMs())) return false;
        const { ok, detail } = await run(signal);
        if (signal.aborted) return false;
        const failures = checkHistory.record(item, generation, ok, clock.monotonicMs());
        const hasNewReason = !ok && detail !== lastDetail &&
          failures % Math.ceil(reasonRefreshMs / check.intervalMs) === 0;
        return ok !== wasOk || hasNewReason || failures === check.restartAfter;
      }),
    );
    return changes.includes(true);
  }
}

/** Returns a snapshot in which the given instances are marked as stopped. */
function withStopped(snapshot: ServiceSnapshot, forbidden: readonly Instance[]): ServiceSnapshot {
  const instances = snapshot.instances.map((each): Instance =>
    each.want === "running" && forbidden.includes(each) ? { ...each, want: "stopped" } : each
  );
  return { ...snapshot, instances };
}

/**
 * Removes ejected instances from the ledger, so that neither this pass nor orphan cleanup deletes their resources.
 * Idempotent.
 */
async function releaseEjected(
  context: EngineContext,
  { instances, ref }: ServiceState,
): Promise<void> {
  const ejected = instances.filter(({ ejected }) => ejected);
  if (ejected.length === 0) return;
  const staying = instances.filter(({ want, host }) => want !== "absent" && host === context.host);
  const known = await context.own.ledger.of(ref);
  // The ledger may also hold the target side of a relationship whose source instance is on another host.
  const items = [...known.keys()].filter((item) =>
    ejected.some(({ id }) => isPartOf(item, id)) && !staying.some(({ id }) => isPartOf(item, id))
  );
  await context.own.ledger.set(ref, items.map((item) => ({ item, resources: [] })));
}
