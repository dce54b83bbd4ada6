import {
  formatDurationMs,
  formatServiceRef,
  type Problem,
  type ServiceRef,
  toProblem,
} from "../../../base/mod.ts";
import type { Random } from "../../../ports/mod.ts";
import { BootGate } from "./boot_gate.ts";
import type { Isolation } from "../../runtime/fencing/isolation.ts";
import type { Hint } from "../../runtime/members/membership.ts";
import type { IncomingMoves } from "../../features/data/moves/incoming_moves.ts";
import { servicesElsewhere } from "./elsewhere.ts";
import { Haste } from "./haste.ts";
import type { ReconcileContext } from "./reconcile_context.ts";
import { ServiceWorker, type WorkersDeployer } from "./service_worker.ts";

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

const backoffMinMs = 1_000;
const backoffMaxMs = 60_000;

interface Entry {
  readonly ref: ServiceRef;
  readonly worker: ServiceWorker;
  /** Set while a pass runs; aborted when a newer generation makes it pointless. */
  running?: AbortController;
  /** Hosts that had news while the pass ran. Only at its end is it known which of them concern the service. */
  readonly heard: Set<string>;
  isWanted: boolean;
  isQueued: boolean;
  /** This host has nothing to do with it, as far as it was found unchanged since that was known. */
  isElsewhere: boolean;
  failures: number;
  /** How many passes in a row had nothing to do about something that is not ready. */
  lacks: number;
  readonly haste: Haste;
  /** The generation that the last pass was about. */
  generation: number;
  cancelTimer?: () => void;
  cancelChecks?: () => void;
  resyncs: number;
}

/**
 * Drives the passes over all services of this host: by what happens (a new generation, a changed unit), by what was asked
 * for (a retry, a held restart), and slowly in any case. Nothing happens while nothing happens.
 */
export class Loop {
  readonly #context: ReconcileContext;
  readonly #deployer: WorkersDeployer;
  readonly #isolation: Isolation;
  readonly #random: Random;
  readonly #incoming: Pick<IncomingMoves, "see" | "copied">;
  readonly #gate: BootGate;
  readonly #entries = new Map<string, Entry>();
  readonly #queue: Entry[] = [];
  readonly #idle: (() => void)[] = [];
  #signal = AbortSignal.abort();
  #busy = 0;
  /** It is being seen to what comes before all starts; nothing else is begun meanwhile. */
  #isBeginning = false;
  #begun: Promise<void> = Promise.resolve();

  constructor(
    context: ReconcileContext,
    deployer: WorkersDeployer,
    { isolation, random, incoming }: {
      readonly isolation: Isolation;
      readonly random: Random;
      readonly incoming: Pick<IncomingMoves, "see" | "copied">;
    },
  ) {
    this.#context = context;
    this.#deployer = deployer;
    this.#isolation = isolation;
    this.#random = random;
    this.#incoming = incoming;
    this.#gate = new BootGate(context.files, context.options);
  }

  /** Runs until the signal is given and what was begun has ended. */
  async run(signal: AbortSignal): Promise<void> {
    this.#signal = signal;
    await this.#remember();
    const stopListening = this.#context.bus.listen((each) => {
      if (each.kind === "graph") this.#wantNewer(each.ref);
      if (each.kind === "ended") this.#want(each.ref);
      if (each.kind === "reported") this.#wantConsumersOf(each.ref);
      if (each.kind === "unit") this.#unitChanged(each.unit);
    });
    const stopHints = this.#context.membership.onHint((hint) => void this.#takeHint(hint));
    const stopMoved = this.#context.membership.onMoved((host) => this.#wantUsersOf(host));
    const stopLiveness = this.#context.membership.onChange((hosts) => this.#wantProxiesOf(hosts));
    const stopLifted = this.#isolation.onLifted(() => void this.#begin());
    signal.addEventListener("abort", () => this.#abortAll(), { once: true });
    await this.#begin();
    await this.#resync(signal);
    stopListening();
    stopLifted();
    stopHints();
    stopMoved();
    stopLiveness();
    await this.#begun;
    for (const entry of this.#entries.values()) this.#clear(entry);
    await this.#drained();
  }

  /**
   * Takes up the work after the host was away: what it may not run any more is stopped on it before anything is started, for all
   * services; then each is gone over that may have anything to do with this host.
   */
  #begin(): Promise<void> {
    if (!this.#isBeginning) this.#begun = this.#openGate();
    return this.#begun;
  }

  async #openGate(): Promise<void> {
    this.#isBeginning = true;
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
        for (let entry = left.shift(); entry && !this.#signal.aborted; entry = left.shift()) {
          const { ref, worker } = entry;
          await worker.beforeStarts(this.#signal, isSameBoot).catch((error) =>
            this.#note(error, `stop what may not run here of service "${formatServiceRef(ref)}"`)
          );
        }
      };
      await Promise.all(Array.from({ length: parallelMax }, stopper));
      // While the state does not answer nobody knows what may run: the gate's own limit decides.
      if (!this.#isolation.problem && !this.#signal.aborted) {
        await this.#gate.open();
        elsewhere = await servicesElsewhere(this.#context, this.#incoming);
      }
    } catch (error) {
      this.#note(error, "find the services");
    } finally {
      this.#isBeginning = false;
    }
    for (const [key, entry] of this.#entries) {
      const generation = elsewhere.get(key);
      if (generation === undefined) this.#want(entry.ref);
      else if (!entry.running && !entry.isQueued) {
        entry.isElsewhere = true;
        entry.generation = generation;
      }
    }
    this.#next();
  }

  /** Goes over the service as soon as may be; with `isNewer`, what is under way is left off. */
  #want(ref: ServiceRef, isNewer = false): void {
    if (this.#signal.aborted) return;
    const entry = this.#entry(ref);
    if (isNewer) {
      entry.failures = entry.lacks = 0;
      entry.haste.forget();
    }
    entry.isElsewhere = false;
    entry.worker.noteNews();
    if (entry.running) {
      entry.isWanted = true;
      if (isNewer) entry.running.abort();
      return;
    }
    this.#enqueue(entry);
  }

  #enqueue(entry: Entry): void {
    entry.cancelTimer?.();
    if (!entry.isQueued) this.#queue.push(entry);
    entry.isQueued = true;
    this.#next();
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
  async #takeHint({ ref, generation, observer }: Hint): Promise<void> {
    if (this.#signal.aborted || this.#isolation.problem) return;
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
      const worker = new ServiceWorker(this.#context, ref, this.#deployer, this.#incoming);
      const not = { isWanted: false, isQueued: false, isElsewhere: false };
      const counts = { failures: 0, lacks: 0, generation: 0, resyncs: 0 };
      entry = { ref, worker, ...not, ...counts, haste: new Haste(), heard: new Set() };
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

  #next(): void {
    while (this.#busy < parallelMax && this.#queue.length > 0) {
      if (this.#signal.aborted || this.#isolation.problem || this.#isBeginning) break;
      const entry = this.#queue.shift()!;
      entry.isQueued = false;
      this.#busy++;
      this.#pass(entry).finally(() => {
        this.#busy--;
        this.#next();
        if (this.#busy === 0) { for (const resolve of this.#idle.splice(0)) resolve(); }
      });
    }
  }

  async #pass(entry: Entry): Promise<void> {
    const controller = new AbortController();
    entry.running = controller;
    entry.isWanted = false;
    this.#clear(entry);
    try {
      const result = await entry.worker.pass(controller.signal);
      entry.generation = result.generation;
      if (result.problems.length > 0) entry.failures++;
      else if (!result.isBusy) entry.failures = 0;
      entry.lacks = result.isLacking && result.problems.length === 0 ? entry.lacks + 1 : 0;
      if (result.isGone) this.#entries.delete(formatServiceRef(entry.ref));
      else this.#later(entry, result.problems, result.againMs);
      const { checkEveryMs, isGone } = result;
      if (checkEveryMs !== undefined && !isGone) this.#checkLater(entry, checkEveryMs);
    } catch (error) {
      entry.failures++;
      this.#note(error, `go over service "${formatServiceRef(entry.ref)}"`);
      this.#later(entry, [toProblem(error, "go over a service")], undefined);
    } finally {
      entry.running = undefined;
      const hasMissedNews = entry.heard.values().some((host) => entry.worker.concerns(host));
      entry.heard.clear();
      if (entry.isWanted || entry.worker.hasMissedChange || hasMissedNews) this.#want(entry.ref);
    }
  }

  #later(entry: Entry, problems: readonly Problem[], againMs: number | undefined): void {
    const count = problems.length > 0 ? entry.failures : entry.lacks;
    const backoffMs = Math.min(backoffMinMs * 2 ** (count - 1), backoffMaxMs);
    const jitter = 0.75 + this.#random.next() / 2;
    // A pause that was asked for may be long, and for the sake of something else.
    const mostMs = count > 0 ? backoffMaxMs : Infinity;
    const askedMs = againMs && Math.min(againMs, mostMs);
    const delayMs = entry.haste.delayMs(askedMs ?? (count > 0 ? backoffMs * jitter : Infinity));
    if (delayMs === Infinity) return;
    const again = formatDurationMs(delayMs);
    for (const { what } of problems) {
      this.#context.logger.log("warning", what, { ...entry.ref, again });
    }
    entry.cancelTimer = this.#after(delayMs, () => this.#enqueue(entry));
  }

  #checkLater(entry: Entry, everyMs: number): void {
    const cancel = this.#after(everyMs, async () => {
      const isNews = await entry.worker.checkHealth(this.#signal).catch(() => true);
      // A pass that began meanwhile sees to the checks itself, be it over by now or not.
      if (entry.cancelChecks !== cancel) return;
      if (isNews) this.#want(entry.ref);
      else this.#checkLater(entry, everyMs);
    });
    entry.cancelChecks = cancel;
  }

  #clear(entry: Entry): void {
    entry.cancelTimer?.();
    entry.cancelChecks?.();
    entry.cancelTimer = entry.cancelChecks = undefined;
  }

  /** Looks slowly for what nobody told us: services that others wrote, and what changed on the host by itself. */
  async #resync(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const byCountMs = this.#entries.size * 1_000 / resyncServicesPerSecond;
      const spreadMs = resyncMinMs + this.#random.next() * (resyncMaxMs - resyncMinMs);
      await this.#context.clock.sleep(Math.max(spreadMs, byCountMs), signal).catch(() => {});
      if (signal.aborted || this.#isolation.problem) continue;
      try {
        await this.#find();
      } catch (error) {
        this.#note(error, "look for services");
      }
      const look = (entry: Entry) =>
        this.#look(entry).catch((error) => this.#note(error, "look for changes"));
      const left = [...this.#entries.values()];
      while (left.length > 0 && !signal.aborted && !this.#isolation.problem) {
        await Promise.all(left.splice(0, looksAtOnce).map(look));
      }
    }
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

  #abortAll(): void {
    for (const entry of this.#entries.values()) entry.running?.abort();
  }

  #drained(): Promise<void> {
    if (this.#busy === 0) return Promise.resolve();
    return new Promise((resolve) => this.#idle.push(resolve));
  }

  /** Calls back after a while, unless cancelled or the agent ends before. */
  #after(durationMs: number, callback: () => void): () => void {
    const cancelled = new AbortController();
    const signal = AbortSignal.any([cancelled.signal, this.#signal]);
    this.#context.clock.sleep(durationMs, signal).then(callback, () => {});
    return () => cancelled.abort();
  }
}
