/**
 * The reconciler makes this host match the graphs in shared storage. `ReconcileQueue` schedules passes, one
 * `ServiceReconciler` holds the state of each service between passes, and `runPass` observes, plans, executes and reports.
 * `draining/`, `restarts/` and `rolling_update/` decide when an instance may stop, restart or be updated.
 */
import {
  formatDurationMs,
  formatServiceRef,
  isSameService,
  mapConcurrently,
  type Problem,
  ProblemError,
  type ServiceRef,
  toProblem,
} from "../../../base/mod.ts";
import type { Signal } from "../../runtime/context/bus.ts";
import { Backoff } from "../../runtime/controllers/backoff.ts";
import {
  afterMs,
  type AnyController,
  type ControllerTrigger,
} from "../../runtime/controllers/controller.ts";
import { type Delay, WorkQueue } from "../../runtime/controllers/work_queue.ts";
import { runOfHint } from "../../runtime/members/hint_text.ts";
import type { Hint } from "../../runtime/members/membership.ts";
import type { EngineContext } from "../engine_context.ts";
import type { InvalidationCause } from "../host_plan/plugin_results.ts";
import { isBootGateOpen, openBootGate } from "./boot_gate.ts";
import { statusKey } from "./draining/connection_draining.ts";
import { isUnknown } from "./item_records.ts";
import { type ReconcilerDeployer, ServiceReconciler } from "./service_reconciler.ts";

/** The number of services that are reconciled concurrently. */
const parallelMax = 4;

/** A booting host is often slow, so a boot check is repeated if a plugin cannot check the host. */
const bootCheckAttemptsMax = 5;

/** The range of the random interval between resyncs. */
const resyncMinMs = 30_000;
const resyncMaxMs = 60_000;

/** Rate limit for resyncs, so that more services lengthen the interval instead of raising the load. */
const resyncServicesPerSecond = 0.4;

/** The number of services that a resync polls concurrently, so that their storage reads are batched. */
const pollConcurrency = 8;

/** A resync only polls for a new generation, which is cheap. Every nth resync also runs a full pass. */
const resyncsPerPass = 10;

/**
 * Gossip can lose the notification of a new status. So a resync reconciles a service whose rendered files may list replicas on other
 * hosts if a status has changed, unless that pass would read the status of more hosts than this.
 */
const resyncedHostsMax = 32;

const backoff = new Backoff(1_000, 60_000);

interface Entry {
  readonly ref: ServiceRef;
  readonly reconciler: ServiceReconciler;
  /** Set while a pass runs. Aborted if a newer generation arrives. */
  running?: AbortController;
  /** Hosts whose status changed during the pass. The hosts that affect the service are known only after the pass. */
  readonly changedHosts: Set<string>;
  /** The statuses of any service that changed during the pass. The statuses that a drain waits for are known only after the pass. */
  readonly newStatuses: Set<string>;
  /** The service has nothing on this host, and has not changed since that was determined. */
  isRemote: boolean;
  failures: number;
  /** The number of consecutive passes that found an unready item but had no failed step. */
  unreadyPasses: number;
  /** The generation of the last pass. */
  generation: number;
  /** Identifies the series of health checks that the last pass has scheduled. */
  checks?: symbol;
  resyncs: number;
  /** The change stamps of the listed services at the last resync that compared them. */
  stamps?: string;
}

/**
 * Schedules the reconcile passes of all services on this host. A pass is triggered by an event (a new generation, a
 * changed unit), by a requeue (a retry, a delayed restart), or by the periodic resync.
 */
export class ReconcileQueue {
  readonly #context: EngineContext;
  readonly #deployer: ReconcilerDeployer;

  readonly #entries = new Map<string, Entry>();
  /** The services that a unit change or a status of another service can affect: those with a running pass or with local work. */
  readonly #local = new Set<Entry>();
  readonly #passes: WorkQueue<ServiceRef>;
  readonly #healthChecks: WorkQueue<ServiceRef>;
  readonly #resyncs: WorkQueue;
  /** The boot checks must run before the next pass starts. */
  #isGateDue = false;
  #hasReadPlacements = false;

  constructor(context: EngineContext, deployer: ReconcilerDeployer) {
    this.#context = context;
    this.#deployer = deployer;
    this.#resyncs = new WorkQueue(context.clock);

    this.#passes = new WorkQueue(context.clock, formatServiceRef);
    this.#healthChecks = new WorkQueue(context.clock, formatServiceRef);
  }

  controllers(): AnyController[] {
    const { bus, isolation, membership } = this.#context;
    const onStartOrReconnect: ControllerTrigger = (enqueue) => {
      const request = () => {
        this.#isGateDue = true;
        this.#passes.setPaused(true);
        enqueue();
      };
      request();
      return isolation.onLifted(request);
    };
    return [{
      name: "boot-gate",
      action: "list the services and run the boot checks",
      triggers: [onStartOrReconnect],
      runsWhileIsolated: true,
      reconcile: (_, signal) => this.#openGate(signal),
    }, {
      name: "services",
      action: "reconcile a service",
      queue: this.#passes,
      concurrency: parallelMax,
      triggers: [
        () => bus.listen((signal) => this.#onSignal(signal)),
        () => membership.onHint((hint) => void this.#onHint(hint)),
        () => membership.onMoved((host) => this.#enqueueUsersOf(host)),
        () => membership.onChange((hosts) => this.#enqueueProxiesOf(hosts)),
      ],
      reconcile: (ref, signal) => this.#pass(this.#entry(ref), signal),
    }, {
      name: "health-checks",
      action: "run the health checks",
      queue: this.#healthChecks,
      concurrency: Infinity,
      runsWhileIsolated: true,
      isDetached: true,
      reconcile: (ref, signal) => this.#checkHealth(ref, signal),
    }, {
      name: "resync",
      action: "poll shared storage for services",
      queue: this.#resyncs,
      reconcile: (_, signal) => this.#resync(signal),
    }];
  }

  #onSignal(signal: Signal): void {
    switch (signal.kind) {
      case "graph":
        return this.#onNewGeneration(signal.ref);
      case "ended":
        return this.#enqueue(signal.ref, "command-ended");
      case "reconcile":
        return this.#enqueue(signal.ref, signal.reason, signal.reason === "move");
      case "reconcile-all":
        return this.#enqueueAll(signal.reason);
      case "reported":
        this.#resumeDrains(signal.ref, this.#context.host);
        return this.#enqueueConsumersOf(signal.ref);
      case "unit":
        return this.#unitChanged(signal.unit);
    }
  }

  /**
   * Runs at startup and after isolation ends. First stops every instance that must not run on this host, then opens the
   * boot gate and queues each service that may involve this host.
   */
  async #openGate(signal: AbortSignal): Promise<void> {
    this.#isGateDue = false;
    if (!this.#hasReadPlacements) await this.#loadLastApplied();
    this.#hasReadPlacements = true;
    let remote: ReadonlyMap<string, number> = new Map();
    try {
      await this.#discoverServices();
      const inLedger = new Set((await this.#context.own.ledger.services()).map(formatServiceRef));
      // Services without entries in this host's ledger have nothing to stop here. A running pass stops its service itself.
      const left = [...this.#entries.values()].filter(({ ref, running }) =>
        !running && inLedger.has(formatServiceRef(ref))
      );
      const isSameBoot = await isBootGateOpen(this.#context);
      await mapConcurrently(left, parallelMax, async ({ ref, reconciler }) => {
        if (signal.aborted) return;
        const action = `stop the instances of "${
          formatServiceRef(ref)
        }" that must not run on this host`;
        for (let attempt = 1; attempt <= bootCheckAttemptsMax && !signal.aborted; attempt++) {
          try {
            return await reconciler.runBootChecks(signal, isSameBoot);
          } catch (error) {
            this.#logError(error, action);
            if (!(error instanceof ProblemError && isUnknown(error.problem))) return;
          }
        }
      });
      // If shared storage is unreachable, the checks cannot run. The gate then opens after its own timeout.
      if (!this.#context.isolation.problem && !signal.aborted) {
        await openBootGate(this.#context);
        remote = await remoteServices(this.#context);
      }
    } catch (error) {
      this.#logError(error, "list the services and run the boot checks");
    }
    for (const [key, entry] of this.#entries) {
      const generation = remote.get(key);
      if (generation === undefined) this.#enqueue(entry.ref, "resync");
      else if (!this.#passes.isActive(entry.ref)) {
        entry.isRemote = true;
        entry.generation = generation;
      }
    }
    this.#passes.setPaused(this.#isGateDue);
    this.#resyncs.addAfter(undefined, this.#resyncDelay());
  }

  /** Queues a service. With `isNewer`, also aborts the running pass and resets the backoff. */
  #enqueue(ref: ServiceRef, cause: InvalidationCause, isNewer = false, generation?: number): void {
    const entry = this.#entry(ref);
    if (isNewer) {
      entry.failures = entry.unreadyPasses = 0;
      this.#passes.resetBackoff(ref);
    }
    this.#context.pluginResults.invalidate(cause, ref);
    this.#resume(entry);
    // A pass may find a generation before its notification arrives. An abort would then end the wait for the new replicas.
    const isRead = generation !== undefined && generation === entry.reconciler.lastReadGeneration;
    if (isNewer && !isRead) entry.running?.abort();
  }

  /** Queues a service for a reason that says nothing about this host, so that the pass need not probe settled resources. */
  #resume(entry: Entry): void {
    entry.isRemote = false;
    entry.reconciler.notifications.reset();
    entry.reconciler.resetPollBackoff();
    this.#passes.add(entry.ref);
  }

  /** Queues a service that has a new graph, its child services, and the services that are or may be connected to it. */
  #onNewGeneration(ref: ServiceRef, generation?: number): void {
    this.#enqueue(ref, "generation", true, generation);
    for (const { ref: user, reconciler } of this.#entries.values()) {
      if (reconciler.uses(ref) || reconciler.isOpenTo(ref) || reconciler.isChildOf(ref)) {
        this.#enqueue(user, "generation");
      }
    }
  }

  /** Reconciles the services that connect to a service whose status has changed. */
  #enqueueConsumersOf(ref: ServiceRef): void {
    for (const entry of this.#local) {
      if (isSameService(entry.ref, ref) || !entry.reconciler.followsStatusOf(ref)) continue;
      this.#onStatusChanged(entry);
    }
  }

  /** Queues the services whose draining replicas have waited only for this status. */
  #resumeDrains(ref: ServiceRef, host: string): void {
    const key = statusKey(ref, host);
    for (const entry of this.#local) {
      if (entry.running) entry.newStatuses.add(key);
      else if (entry.reconciler.recordStatuses([key])) this.#resume(entry);
    }
  }

  #onStatusChanged(entry: Entry): void {
    const ms = entry.reconciler.statusDelayMs;
    if (ms === 0) this.#resume(entry);
    else this.#passes.addAfter(entry.ref, { ms });
  }

  /**
   * Queues services with rendered files after the liveness of hosts has changed. No graph or status file may have
   * changed, and a suspect host could not send its status notifications.
   */
  #enqueueProxiesOf(hosts: readonly string[]): void {
    for (const entry of this.#entries.values()) {
      if (hosts.some((host) => entry.reconciler.listsReplicasOn(host))) this.#resume(entry);
    }
  }

  /** Queues the services that involve a host whose address has changed. */
  #enqueueUsersOf(host: string): void {
    this.#context.pluginResults.invalidate("host-address", "all");
    for (const entry of this.#entries.values()) this.#onHostChanged(entry, host);
  }

  /** Queues a service if the status of `host` affects it. */
  #onHostChanged(entry: Entry, host: string): void {
    entry.reconciler.notifications.record(host);
    if (entry.reconciler.concerns(host)) this.#onStatusChanged(entry);
    else if (entry.running) entry.changedHosts.add(host);
  }

  /**
   * Handles a gossip notification. The notification is only a trigger: the pass reads the facts from shared storage.
   */
  async #onHint(hint: Hint): Promise<void> {
    const { bus, isolation, membership } = this.#context;
    const { ref, generation, observer } = hint;
    if (isolation.problem) return;
    const run = runOfHint(hint);
    if (run !== undefined) {
      bus.publish({ kind: "run", ref, id: run });
      // A host name can look like a run id.
      if (!membership.list().some(({ id }) => id === observer)) return;
    }
    const entry = this.#entries.get(formatServiceRef(ref));
    if (observer !== undefined) {
      this.#resumeDrains(ref, observer);
      if (generation === 0) return;
      bus.publish({ kind: "observed", ref, host: observer });
      if (entry) this.#onHostChanged(entry, observer);
      this.#enqueueConsumersOf(ref);
      return;
    }
    // A recreated service reuses generation numbers, so a known generation also triggers a pass.
    const isNewer = entry === undefined || generation > entry.generation;
    // Read the generation by name, because NFS listings can be stale. If the read fails, the pass reports the error.
    if (isNewer) await this.#context.store.graph(ref).at(generation).catch(() => {});
    if (isNewer) this.#onNewGeneration(ref, generation);
    else this.#enqueue(ref, "generation");
    bus.publish({ kind: "observed", ref, host: "" });
  }

  #entry(ref: ServiceRef): Entry {
    const key = formatServiceRef(ref);
    let entry = this.#entries.get(key);
    if (entry === undefined) {
      const reconciler = new ServiceReconciler(this.#context, ref, this.#deployer);
      const counts = { failures: 0, unreadyPasses: 0, generation: 0, resyncs: 0 };
      entry = {
        ref,
        reconciler,
        isRemote: false,
        ...counts,
        changedHosts: new Set(),
        newStatuses: new Set(),
      };
      this.#entries.set(key, entry);
    }
    return entry;
  }

  /** Whether this host's status of a service has been checked since the agent started. An older status may precede a reboot. */
  hasReconciled(ref: ServiceRef): boolean {
    return (this.#entries.get(formatServiceRef(ref))?.generation ?? 0) > 0;
  }

  /** Whether a unit belongs to a service on this host, even if Khutulun did not create the unit. */
  isWatching(unit: string): boolean {
    return this.#local.values().some(({ reconciler }) => reconciler.isWatching(unit));
  }

  #enqueueAll(cause: InvalidationCause): void {
    this.#context.pluginResults.invalidate(cause, "all");
    for (const entry of this.#entries.values()) if (!entry.isRemote) this.#resume(entry);
  }

  #unitChanged(unit: string | undefined): void {
    this.#context.pluginResults.invalidate("unit", "all");
    if (unit === undefined) return this.#enqueueAll("service-unit");
    for (const { reconciler, ref, running } of this.#local) {
      if (reconciler.recordUnitChange(unit) && !running) this.#enqueue(ref, "service-unit");
    }
  }

  async #pass(entry: Entry, shutdown: AbortSignal): Promise<Delay | undefined> {
    const { ref, reconciler } = entry;
    const running = entry.running = new AbortController();
    const abort = () => running.abort();
    shutdown.addEventListener("abort", abort);
    entry.checks = undefined;
    this.#healthChecks.remove(ref);
    this.#local.add(entry);
    try {
      const result = await reconciler.pass(running.signal);
      entry.generation = result.generation;
      if (result.problems.length > 0) entry.failures++;
      else if (!result.isBusy) entry.failures = 0;
      entry.unreadyPasses = result.hasUnreadyItem && result.problems.length === 0
        ? entry.unreadyPasses + 1
        : 0;
      if (result.isGone) return void this.#entries.delete(formatServiceRef(ref));
      const { checkDueInMs } = reconciler;
      if (result.isComplete && checkDueInMs !== undefined) {
        entry.checks = Symbol();
        this.#healthChecks.addAfter(ref, { ms: checkDueInMs });
      }
      return this.#requeue(entry, result.problems, result.requeueAfterMs);
    } catch (error) {
      entry.failures++;
      this.#context.counters.controllerFailures.add("services");
      this.#logError(error, `reconcile service "${formatServiceRef(ref)}"`);
      return this.#requeue(entry, [toProblem(error, "reconcile a service")]);
    } finally {
      shutdown.removeEventListener("abort", abort);
      entry.running = undefined;
      const isGone = this.#entries.get(formatServiceRef(ref)) !== entry;
      this.#context.pluginResults.invalidate(isGone ? "service-removed" : "pass-ended", ref);
      if (isGone || !reconciler.hasLocalWork) this.#local.delete(entry);
      const hasMissedStatus = reconciler.recordStatuses(entry.newStatuses) ||
        entry.changedHosts.values().some((host) => reconciler.concerns(host));
      entry.changedHosts.clear();
      entry.newStatuses.clear();
      if (reconciler.hasMissedChange || hasMissedStatus) this.#resume(this.#entry(ref));
      else if (this.#passes.isDirty(ref)) reconciler.resetPollBackoff();
    }
  }

  #requeue(entry: Entry, problems: readonly Problem[], requeueAfterMs?: number): Delay | undefined {
    const { logger, random } = this.#context;
    const attempts = problems.length > 0 ? entry.failures : entry.unreadyPasses;
    if (attempts === 0) return afterMs(requeueAfterMs);
    this.#context.pluginResults.invalidate("failure", entry.ref);
    // A requested delay may be long and have another purpose, so it must not postpone the retry beyond the longest backoff.
    const ms = requeueAfterMs === undefined
      ? backoff.jitteredMs(attempts, random)
      : Math.max(0, Math.min(requeueAfterMs, backoff.maxMs));
    const details = { ...entry.ref, again: formatDurationMs(ms) };
    for (const { what } of problems) logger.log("warning", what, details);
    return { ms };
  }

  async #checkHealth(ref: ServiceRef, signal: AbortSignal): Promise<Delay | undefined> {
    const entry = this.#entries.get(formatServiceRef(ref));
    const checks = entry?.checks;
    if (entry === undefined || checks === undefined) return;
    const hasChanged = await entry.reconciler.checkHealth(signal).catch(() => true);
    // A concurrent pass may have reused the previous result, so a changed result always needs another pass.
    if (hasChanged) return void this.#enqueue(ref, "health");
    // If a pass has started in the meantime, that pass schedules the checks.
    if (entry.checks === checks) return afterMs(entry.reconciler.checkDueInMs);
  }

  #resyncDelay(): Delay {
    const byCountMs = this.#entries.size * 1_000 / resyncServicesPerSecond;
    const spreadMs = resyncMinMs + this.#context.random.next() * (resyncMaxMs - resyncMinMs);
    return { ms: Math.max(spreadMs, byCountMs) };
  }

  /** Polls for changes whose notification was lost: graphs that other hosts wrote, and drift on this host. */
  async #resync(signal: AbortSignal): Promise<Delay> {
    await this.#discoverServices().catch((error) =>
      this.#logError(error, "poll shared storage for services")
    );
    const poll = (entry: Entry) =>
      this.#poll(entry).catch((error) => this.#logError(error, "poll a service for changes"));
    const left = [...this.#entries.values()];
    while (left.length > 0 && !signal.aborted && !this.#context.isolation.problem) {
      await Promise.all(left.splice(0, pollConcurrency).map(poll));
    }
    return this.#resyncDelay();
  }

  async #poll(entry: Entry): Promise<void> {
    if (entry.running) return;
    entry.resyncs++;
    // List the generations without reading them. If the listing is stale, the next resync finds the change.
    const generation = (await this.#context.store.graph(entry.ref).history()).at(-1) ?? 0;
    const isNewer = generation !== entry.generation;
    if (isNewer) this.#context.bus.publish({ kind: "observed", ref: entry.ref, host: "" });
    const { listedHostCount } = entry.reconciler;
    if (isNewer) this.#onNewGeneration(entry.ref);
    else if (entry.resyncs % resyncsPerPass === 0) this.#enqueue(entry.ref, "resync");
    else if (listedHostCount > 0 && listedHostCount <= resyncedHostsMax) {
      await this.#resumeIfChanged(entry);
    }
  }

  /** The stamps are taken before the pass, so that a write during the pass changes the next stamps. */
  async #resumeIfChanged(entry: Entry): Promise<void> {
    const stamps = await this.#context.store.stamps(entry.reconciler.listedServices);
    if (stamps.includes(undefined) || stamps.join() !== entry.stamps) this.#resume(entry);
    entry.stamps = stamps.join();
  }

  /** Registers the services that have a last-applied record, which may be the only trace of a deleted service. */
  async #loadLastApplied(): Promise<void> {
    try {
      for (const ref of await this.#context.own.tidyPlacements()) this.#entry(ref);
    } catch (error) {
      this.#logError(error, "read this host's last-applied records");
    }
  }

  async #discoverServices(): Promise<void> {
    for (const ref of await this.#context.store.services()) this.#entry(ref);
    // The ledger also lists deleted services that left resources on this host.
    for (const ref of await this.#context.own.ledger.services()) this.#entry(ref);
  }

  #logError(error: unknown, doing: string): void {
    const found = toProblem(error, doing);
    this.#context.logger.log("warning", found.what, { why: found.why });
  }
}

/**
 * Returns the services that this host can skip at startup, with their graph generations. Such a service has no
 * instance, pending removal or leftover on this host. If in doubt, a service is not skipped.
 */
export async function remoteServices(
  { hooks, host, own, summaries }: EngineContext,
): Promise<ReadonlyMap<string, number>> {
  const remote = await summaries.unrelatedTo(host);
  // Read local storage last, because the host records everything it creates there first.
  const here = await Promise.all([own.ledger.services(), own.marked(), hooks.run("localServices")]);
  for (const ref of here.flat(2)) remote.delete(formatServiceRef(ref));
  return remote;
}
