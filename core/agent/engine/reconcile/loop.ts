import {
  formatDurationMs,
  formatServiceRef,
  type Problem,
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
import { BootGate } from "./boot_gate.ts";
import { servicesElsewhere } from "./elsewhere.ts";
import { ServiceWorker, type WorkersDeployer } from "./service_reconciler.ts";

/** How many services are gone over at the same time. */
const parallelMax = 4;

/** Every service is looked at again after so long in any case, earlier or later by chance. */
const resyncMinMs = 30_000;
const resyncMaxMs = 60_000;

/** At most so many services a second are looked at for the resync's sake: many services make it slower, not busier. */
const resyncServicesPerSecond = 0.4;

/** So many services are looked at together: the state's files answer them in one go. */
const looksAtOnce = 8;

/** A look for a newer generation is cheap; every so many of them the host itself is looked at too. */
const resyncsPerPass = 10;

/**
 * Gossip can lose the notification of a new status. So every resync reconciles a service whose rendered files may list replicas on
 * other hosts, unless that pass would read the status of more hosts than this.
 */
const resyncedHostsMax = 32;

const backoff = new Backoff(1_000, 60_000);

interface Entry {
  readonly ref: ServiceRef;
  readonly worker: ServiceWorker;
  /** Set while a pass runs; aborted when a newer generation makes it pointless. */
  running?: AbortController;
  /** Hosts that had news while the pass ran. Only at its end is it known which of them concern the service. */
  readonly heard: Set<string>;
  /** This host has nothing to do with it, as far as it was found unchanged since that was known. */
  isElsewhere: boolean;
  failures: number;
  /** How many passes in a row had nothing to do about something that is not ready. */
  lacks: number;
  /** The generation that the last pass was about. */
  generation: number;
  /** The schedule of the health checks between passes. Each pass replaces the object. */
  checks?: { readonly everyMs: number };
  resyncs: number;
}

/**
 * Drives the passes over all services of this host: by what happens (a new generation, a changed unit), by what was asked
 * for (a retry, a held restart), and slowly in any case. Nothing happens while nothing happens.
 */
export class Loop {
  readonly #context: EngineContext;
  readonly #deployer: WorkersDeployer;
  readonly #gate: BootGate;
  readonly #entries = new Map<string, Entry>();
  readonly #passes: WorkQueue<ServiceRef>;
  readonly #healthChecks: WorkQueue<ServiceRef>;
  readonly #resyncs: WorkQueue;
  /** The boot gate has to run, or to run again. No pass starts before that. */
  #isGateDue = false;
  #hasReadPlacements = false;

  constructor(context: EngineContext, deployer: WorkersDeployer) {
    this.#context = context;
    this.#deployer = deployer;
    this.#resyncs = new WorkQueue(context.clock);
    this.#gate = new BootGate(context.files, context.options);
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
      action: "find the services",
      triggers: [onStartOrReconnect],
      runsWhileIsolated: true,
      reconcile: (_, signal) => this.#openGate(signal),
    }, {
      name: "services",
      action: "go over a service",
      queue: this.#passes,
      concurrency: parallelMax,
      triggers: [
        () => bus.listen((signal) => this.#onSignal(signal)),
        () => membership.onHint((hint) => void this.#takeHint(hint)),
        () => membership.onMoved((host) => this.#wantUsersOf(host)),
        () => membership.onChange((hosts) => this.#wantProxiesOf(hosts)),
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
      action: "look for services",
      queue: this.#resyncs,
      reconcile: (_, signal) => this.#resync(signal),
    }];
  }

  #onSignal(signal: Signal): void {
    switch (signal.kind) {
      case "graph":
        return this.#wantNewer(signal.ref);
      case "ended":
        return this.#want(signal.ref);
      case "reconcile":
        return this.#want(signal.ref, signal.reason === "move");
      case "reconcile-all":
        return this.#unitChanged(undefined);
      case "reported":
        return this.#wantConsumersOf(signal.ref);
      case "unit":
        return this.#unitChanged(signal.unit);
    }
  }

  /**
   * Takes up the work after the host was away: what it may not run any more is stopped on it before anything is started, for all
   * services; then each is gone over that may have anything to do with this host.
   */
  async #openGate(signal: AbortSignal): Promise<void> {
    this.#isGateDue = false;
    if (!this.#hasReadPlacements) await this.#remember();
    this.#hasReadPlacements = true;
    let elsewhere: ReadonlyMap<string, number> = new Map();
    try {
      await this.#find();
      const made = new Set((await this.#context.own.ledger.services()).map(formatServiceRef));
      // Services without entries in this host's ledger have nothing to stop here. A running pass stops its service itself.
      const left = [...this.#entries.values()].filter(({ ref, running }) =>
        !running && made.has(formatServiceRef(ref))
      );
      const isSameBoot = await this.#gate.isOpen();
      const stopper = async () => {
        for (let entry = left.shift(); entry && !signal.aborted; entry = left.shift()) {
          const { ref, worker } = entry;
          await worker.beforeStarts(signal, isSameBoot).catch((error) =>
            this.#note(error, `stop what may not run here of service "${formatServiceRef(ref)}"`)
          );
        }
      };
      await Promise.all(Array.from({ length: parallelMax }, stopper));
      // While the state does not answer nobody knows what may run: the gate's own limit decides.
      if (!this.#context.isolation.problem && !signal.aborted) {
        await this.#gate.open();
        elsewhere = await servicesElsewhere(this.#context);
      }
    } catch (error) {
      this.#note(error, "find the services");
    }
    for (const [key, entry] of this.#entries) {
      const generation = elsewhere.get(key);
      if (generation === undefined) this.#want(entry.ref);
      else if (!this.#passes.isActive(entry.ref)) {
        entry.isElsewhere = true;
        entry.generation = generation;
      }
    }
    this.#passes.setPaused(this.#isGateDue);
    this.#resyncs.addAfter(undefined, this.#resyncDelay());
  }

  /** Goes over the service as soon as may be; with `isNewer`, what is under way is left off. */
  #want(ref: ServiceRef, isNewer = false): void {
    const entry = this.#entry(ref);
    if (isNewer) {
      entry.failures = entry.lacks = 0;
      this.#passes.resetBackoff(ref);
    }
    entry.isElsewhere = false;
    entry.worker.noteNews();
    this.#passes.add(entry.ref);
    if (isNewer) entry.running?.abort();
  }

  /**
   * Goes over a service that has a newer graph, and over those that connect to it, or that it may connect to: its copies may be
   * elsewhere now. Its children go with it.
   */
  #wantNewer(ref: ServiceRef): void {
    this.#want(ref, true);
    for (const { ref: user, worker } of this.#entries.values()) {
      if (worker.uses(ref) || worker.isOpenTo(ref) || worker.isChildOf(ref)) this.#want(user);
    }
  }

  /** Reconciles the services that connect to a service whose status has changed. */
  #wantConsumersOf(ref: ServiceRef): void {
    for (const entry of this.#entries.values()) {
      if (entry.ref.service === ref.service || !entry.worker.followsStatusOf(ref)) continue;
      this.#want(entry.ref);
    }
  }

  /**
   * Renders files again if the liveness of hosts has changed. That event need not change a graph or a status file, and a host
   * that was suspect could not notify this host of its status.
   */
  #wantProxiesOf(hosts: readonly string[]): void {
    for (const { ref, worker } of this.#entries.values()) {
      if (hosts.some((host) => worker.listsReplicasOn(host))) this.#want(ref);
    }
  }

  /** Goes over services that have something on another host: it is reached at another address now. */
  #wantUsersOf(host: string): void {
    for (const entry of this.#entries.values()) this.#hear(entry, host);
  }

  /** Goes over a service if news of this host concern it. */
  #hear(entry: Entry, host: string): void {
    if (entry.worker.concerns(host)) this.#want(entry.ref);
    else if (entry.running) entry.heard.add(host);
  }

  /** Looks at once where another host says that there is something new; the state alone is believed. */
  async #takeHint(hint: Hint): Promise<void> {
    const { bus, isolation, membership } = this.#context;
    const { ref, generation, observer } = hint;
    if (isolation.problem) return;
    const run = runOfHint(hint);
    if (run !== undefined) {
      bus.publish({ kind: "run", ref, id: run });
      // A host's name can have the same form.
      if (!membership.list().some(({ id }) => id === observer)) return;
    }
    const entry = this.#entries.get(formatServiceRef(ref));
    if (observer !== undefined) {
      this.#context.bus.publish({ kind: "observed", ref, host: observer });
      if (entry) this.#hear(entry, observer);
      this.#wantConsumersOf(ref);
      return;
    }
    // Where a service is removed and begun anew its numbers come again: one that is known is looked at all the same.
    const isNewer = entry === undefined || generation > entry.generation;
    // A listing may be stale for a while on a network's file system: the very generation is asked for by name. Where that
    // cannot be read, the pass that follows says why, and is tried again.
    if (isNewer) await this.#context.store.graph(ref).at(generation).catch(() => {});
    if (isNewer) this.#wantNewer(ref);
    else this.#want(ref);
    this.#context.bus.publish({ kind: "observed", ref, host: "" });
  }

  #entry(ref: ServiceRef): Entry {
    const key = formatServiceRef(ref);
    let entry = this.#entries.get(key);
    if (entry === undefined) {
      const worker = new ServiceWorker(this.#context, ref, this.#deployer);
      const counts = { failures: 0, lacks: 0, generation: 0, resyncs: 0 };
      entry = { ref, worker, isElsewhere: false, ...counts, heard: new Set() };
      this.#entries.set(key, entry);
    }
    return entry;
  }

  /** Whether this host's status of a service has been checked since the agent started. An older status may precede a reboot. */
  hasReconciled(ref: ServiceRef): boolean {
    return (this.#entries.get(formatServiceRef(ref))?.generation ?? 0) > 0;
  }

  /** Whether a unit belongs to a service here, whoever has made it. */
  isWatching(unit: string): boolean {
    return this.#entries.values().some(({ worker }) => worker.isWatching(unit));
  }

  #unitChanged(unit: string | undefined): void {
    for (const entry of this.#entries.values()) {
      if (unit === undefined) !entry.isElsewhere && this.#want(entry.ref);
      else if (entry.worker.noteChange(unit) && !entry.running) this.#want(entry.ref);
    }
  }

  async #pass(entry: Entry, shutdown: AbortSignal): Promise<Delay | undefined> {
    const { ref, worker } = entry;
    const running = entry.running = new AbortController();
    const abort = () => running.abort();
    shutdown.addEventListener("abort", abort);
    entry.checks = undefined;
    this.#healthChecks.remove(ref);
    try {
      const result = await worker.pass(running.signal);
      entry.generation = result.generation;
      if (result.problems.length > 0) entry.failures++;
      else if (!result.isBusy) entry.failures = 0;
      entry.lacks = result.isLacking && result.problems.length === 0 ? entry.lacks + 1 : 0;
      if (result.isGone) return void this.#entries.delete(formatServiceRef(ref));
      if (result.checkEveryMs !== undefined) {
        entry.checks = { everyMs: result.checkEveryMs };
        this.#healthChecks.addAfter(ref, { ms: result.checkEveryMs });
      }
      return this.#requeue(entry, result.problems, result.againMs);
    } catch (error) {
      entry.failures++;
      this.#context.tallies.controllerFailures.add("services");
      this.#note(error, `go over service "${formatServiceRef(ref)}"`);
      return this.#requeue(entry, [toProblem(error, "go over a service")], undefined);
    } finally {
      shutdown.removeEventListener("abort", abort);
      entry.running = undefined;
      const hasMissedStatus = entry.heard.values().some((host) => worker.concerns(host));
      entry.heard.clear();
      if (worker.hasMissedChange || hasMissedStatus) this.#want(ref);
      else if (this.#passes.isDirty(ref)) worker.noteNews();
    }
  }

  #requeue(
    entry: Entry,
    problems: readonly Problem[],
    againMs: number | undefined,
  ): Delay | undefined {
    const { logger, random } = this.#context;
    const attempts = problems.length > 0 ? entry.failures : entry.lacks;
    if (attempts === 0) return afterMs(againMs);
    // A requested delay may be long and have another purpose, so it must not postpone the retry beyond the longest backoff.
    const ms = againMs === undefined
      ? backoff.jitteredMs(attempts, random)
      : Math.max(0, Math.min(againMs, backoff.maxMs));
    for (const { what } of problems) {
      logger.log("warning", what, { ...entry.ref, again: formatDurationMs(ms) });
    }
    return { ms };
  }

  async #checkHealth(ref: ServiceRef, signal: AbortSignal): Promise<Delay | undefined> {
    const entry = this.#entries.get(formatServiceRef(ref));
    const checks = entry?.checks;
    if (entry === undefined || checks === undefined) return;
    const hasChanged = await entry.worker.checkHealth(signal).catch(() => true);
    // A pass that began meanwhile schedules the checks itself.
    if (entry.checks !== checks) return;
    if (!hasChanged) return { ms: checks.everyMs };
    this.#want(ref);
  }

  #resyncDelay(): Delay {
    const byCountMs = this.#entries.size * 1_000 / resyncServicesPerSecond;
    const spreadMs = resyncMinMs + this.#context.random.next() * (resyncMaxMs - resyncMinMs);
    return { ms: Math.max(spreadMs, byCountMs) };
  }

  /** Polls for changes whose notification was lost: graphs that other hosts wrote, and drift on this host. */
  async #resync(signal: AbortSignal): Promise<Delay> {
    await this.#find().catch((error) => this.#note(error, "look for services"));
    const look = (entry: Entry) =>
      this.#look(entry).catch((error) => this.#note(error, "look for changes"));
    const left = [...this.#entries.values()];
    while (left.length > 0 && !signal.aborted && !this.#context.isolation.problem) {
      await Promise.all(left.splice(0, looksAtOnce).map(look));
    }
    return this.#resyncDelay();
  }

  async #look(entry: Entry): Promise<void> {
    if (entry.running) return;
    entry.resyncs++;
    // One listing, and nothing read: that a list may be old is what the next look is for.
    const generation = (await this.#context.store.graph(entry.ref).history()).at(-1) ?? 0;
    const isNewer = generation !== entry.generation;
    if (isNewer) this.#context.bus.publish({ kind: "observed", ref: entry.ref, host: "" });
    const { listedHostCount } = entry.worker;
    const isDue = entry.resyncs % resyncsPerPass === 0 ||
      listedHostCount > 0 && listedHostCount <= resyncedHostsMax;
    if (isNewer) this.#wantNewer(entry.ref);
    else if (isDue) this.#want(entry.ref);
  }

  /** Takes up what the agent's life before wrote down: of a service that has gone since, nothing else may tell. */
  async #remember(): Promise<void> {
    try {
      for (const ref of await this.#context.own.tidyPlacements()) this.#entry(ref);
    } catch (error) {
      this.#note(error, "read what this host made before");
    }
  }

  async #find(): Promise<void> {
    for (const ref of await this.#context.store.services()) this.#entry(ref);
    // Of what the host made of a service that is no more, nobody else tells.
    for (const ref of await this.#context.own.ledger.services()) this.#entry(ref);
  }

  #note(error: unknown, doing: string): void {
    const found = toProblem(error, doing);
    this.#context.logger.log("warning", found.what, { why: found.why });
  }
}
