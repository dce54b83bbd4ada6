import {
  type JsonObject,
  type Problem,
  sameJson,
  type SlotMap,
  type WaitReason,
} from "../../../base/mod.ts";
import { FlapDamper } from "../../../mesh/mod.ts";
import { sitesIn, slotsOn, type Step } from "../../../plan/mod.ts";
import type { ObservedItem, ObservedSpec } from "../../../store/mod.ts";
import type { Signal } from "../../runtime/context/bus.ts";
import type { AgentEvent } from "../../runtime/context/events.ts";
import { shortBootId } from "../../runtime/members/boot_id.ts";
import { hasRendered } from "../../services/items/artifact_names.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import { remoteReplicas } from "../../services/items/external_nodes.ts";
import { runningPhases } from "../../services/state/current_status.ts";
import {
  isDraining,
  isUnavailable,
  type ServiceState,
  servingPhase,
  servingPhaseOf,
} from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import { HookChain } from "../hook_chain.ts";
import type { PassHooks, PathOf } from "../hooks.ts";
import { ConnectionDrainer } from "./draining/connection_draining.ts";
import { waitingForNetworkMove } from "../../services/items/network_moves.ts";
import { FencedInstances } from "./fenced_instances.ts";
import { PredictedAttributes } from "./predicted_attributes.ts";
import { isPartOf, isUnknown, ItemRecords, reasonOf } from "./item_records.ts";
import { ItemWatch } from "./item_watch.ts";
import { isServing } from "./observations.ts";
import type { PassMemory, PassSubject } from "./pass_types.ts";
import { RollingUpdate } from "./rolling_update/rolling_update.ts";
import { surgeHosts } from "../../services/state/local_state.ts";

/** The state that the stages of one reconcile pass share. */
export class PassState {
  readonly generation: number;
  readonly boot: string;
  readonly slots: SlotMap;
  readonly records = new ItemRecords();
  readonly hooks = new HookChain<PassHooks>();
  /** Observed or predicted attributes by item id, including items on other hosts. */
  readonly attributes: Map<string, JsonObject>;
  readonly watch: ItemWatch;
  readonly rollingUpdate: RollingUpdate;
  readonly drainer: ConnectionDrainer;
  readonly fenced: FencedInstances;
  readonly predicted: PredictedAttributes;
  #builds: ObservedSpec["builds"];
  #failed: ReadonlySet<string> | undefined;
  #networkWaits: ReadonlyMap<string, WaitReason> | undefined;
  #flapDamper: FlapDamper | undefined;
  #remoteReplicas: ServiceSnapshot["elsewhere"];
  /** The service's items on this host, as of the latest snapshot. */
  items: readonly BuiltItem[] = [];
  /** Whether a local instance waits for its turn in a rolling update, or for its successor. */
  isWaitingForTurn = false;
  /** The shortest requested delay until the next pass. */
  requeueAfterMs: number | undefined;

  constructor(
    readonly context: EngineContext,
    readonly memory: PassMemory,
    readonly subject: PassSubject,
    readonly signal: AbortSignal,
  ) {
    const graph = subject.state.graph!;
    this.generation = graph.generation;
    this.boot = shortBootId(context.options.boot);
    this.slots = slotsOn(subject.state.instances, context.host);
    this.predicted = new PredictedAttributes(context.planner);
    this.attributes = new Map(subject.snapshot.attributes);

    this.fenced = new FencedInstances(context, subject.state);
    this.rollingUpdate = new RollingUpdate(context, subject.state, memory);
    this.drainer = new ConnectionDrainer(context, subject.state, memory, subject.snapshot);
    this.#remoteReplicas = subject.snapshot.elsewhere;
    this.#dampReplicas();
    this.watch = new ItemWatch(context, subject, memory, this.records);
  }

  /** Flap damping, if the service renders files: a replica's readiness counts only after it has lasted for a moment. */
  #dampReplicas(): void {
    const { snapshot } = this.subject;
    const { flapDampers } = this.memory;
    if (!hasRendered(snapshot.clout)) return flapDampers.clear();
    const remote = snapshot.remote?.services ?? [];
    const names = [snapshot.ref, ...remote.map(({ state }) => state.ref)].map((ref) => ref.service);
    for (const name of flapDampers.keys()) if (!names.includes(name)) flapDampers.delete(name);
    this.#flapDamper = this.#damp(this.drainer.currentState);
    this.#remoteReplicas = remoteReplicas(remote, (state) => this.#damp(state));
  }

  #damp(state: ServiceState): FlapDamper {
    const damping = this.memory.flapDampers.get(state.ref.service) ?? new FlapDamper();
    this.memory.flapDampers.set(state.ref.service, damping);
    // A drained replica has not failed, so it receives traffic as soon as it is ready again.
    const afterMs = damping.record(
      state.instances.filter((each) => !isDraining(state, each)),
      (each) => servingPhaseOf(state, each) === "ready",
      this.context.clock.monotonicMs(),
    );
    this.requeueAfter(afterMs);
    return damping;
  }

  async snapshot(): Promise<ServiceSnapshot> {
    const owned = await this.context.own.ledger.of(this.subject.state.ref);
    const unhealthy = new Set(this.records.all("failedChecks").keys());
    const damped = { steadiness: this.#flapDamper, elsewhere: this.#remoteReplicas };
    const seen = { state: this.drainer.currentState, failed: this.#findFailed, ...damped };
    const jobs = this.memory.hooks.first("jobOrders");
    const found = { attributes: this.attributes, owned, unwell: unhealthy, jobs, ...seen };
    return await this.predicted.of({ ...this.subject.snapshot, ...found });
  }

  readonly #findFailed = (): ReadonlySet<string> => {
    const { state } = this.subject;
    return this.#failed ??= new Set(
      state.instances.filter((each) => isUnavailable(state, each)).map(({ id }) => id),
    );
  };

  update(snapshot: ServiceSnapshot, items = this.context.planner.items(snapshot)): void {
    this.items = items;
    for (const [id, attributes] of snapshot.attributes) this.attributes.set(id, attributes);
    this.watch.update(this.items);
    // Watch the units before observing them, because a program may exit between the observation and the end of the
    // pass.
    this.memory.unitNames = this.memory.unitNames.union(this.names());
  }

  /** The instances that do not join their new container network yet. Read it after the first `update`, which predicts attributes. */
  get networkWaits(): ReadonlyMap<string, WaitReason> {
    return this.#networkWaits ??= waitingForNetworkMove(
      this.subject.state,
      ({ id }) => this.attributes.get(id),
    );
  }

  /** Returns the names of the items' units. */
  names(): Set<string> {
    return new Set(this.items.flatMap(({ item: { id, name } }) => {
      // A unit that existed before Khutulun managed it keeps its original name.
      const { unit } = this.attributes.get(id) ?? {};
      const isService = typeof unit === "string" && unit.endsWith(".service");
      return isService ? [name, unit.slice(0, -".service".length)] : [name];
    }));
  }

  async observe(ids: readonly string[], { isAfterWait = false } = {}): Promise<void> {
    if (ids.length === 0) return;
    const observations = await this.watch[isAfterWait ? "observeAfterWait" : "observe"](ids);
    for (const id of ids) {
      const observation = observations.get(id);
      if (observation === undefined) continue;
      const record = this.records.of(id);
      if (observation.busy || record.busy === record.observation?.busy) {
        record.busy = observation.busy;
      }
      record.observation = observation;
      if (observation.unknown) this.holdUnknown(id, observation.unknown);
      this.attributes.set(id, { ...this.attributes.get(id), ...observation.attributes });
    }
  }

  item(id: string): BuiltItem | undefined {
    return this.items.find(({ item }) => item.id === id);
  }

  /** Returns an item's entry in this host's previous status. */
  previous(id: string): ObservedItem | undefined {
    return this.subject.previousStatus?.items.find((each) => each.id === id);
  }

  readonly pathOf: PathOf = (directory) => {
    const path = this.attributes.get(directory)?.path;
    return typeof path === "string" ? path : undefined;
  };

  /** Leaves instances and their relationships unchanged for the rest of the pass. */
  hold(instances: ReadonlyMap<string, WaitReason>, items: readonly BuiltItem[]): void {
    for (const [id, reason] of instances) {
      const parts = items.filter(({ item, removedWith = item.id }) => isPartOf(removedWith, id));
      const isLeaving = parts.some(({ item }) => item.id === id && item.want === "absent");
      for (const { item } of parts) {
        // The target side of a relationship already belongs to the successor, which waits for it.
        if (!isLeaving || item.want === "absent") this.records.of(item.id).held = reason;
      }
    }
  }

  /** Records an item's problem, and leaves the item unchanged for the rest of the pass. */
  block(id: string, problem: Problem): void {
    if (isUnknown(problem)) return this.holdUnknown(id, problem);
    Object.assign(this.records.of(id), { problem, held: reasonOf(problem) });
  }

  /** Leaves an item unchanged for the rest of the pass, because its state could not be checked. */
  holdUnknown(id: string, cause: Problem): void {
    Object.assign(this.records.of(id), { unknown: cause, held: reasonOf(cause) });
  }

  /** Whether an item was up to date and running in this generation, so that starting it again counts as a restart. */
  wasUpToDate(id: string): boolean {
    const { phase, outdated } = this.previous(id) ?? {};
    return this.subject.previousStatus?.acted === this.generation && outdated === undefined &&
      isServing(phase);
  }

  /** Whether an earlier pass has applied this generation to the item, so that any later exit was not requested. */
  isKnown(id: string): boolean {
    return this.subject.previousStatus?.acted === this.generation &&
      this.previous(id)?.busy === undefined;
  }

  /** Whether the item's old version still serves after a failed update. Its drain starts only when a retry reaches the restart. */
  retriesUpdate(id: string): boolean {
    return this.isKnown(id) && this.previous(id)?.serves === true;
  }

  /** Whether an instance is observed as ready, and was ready or degraded in the last status. */
  serves(id: string): boolean {
    return isServing(servingPhase(this.previous(id))) && !this.records.has(id, "failedChecks") &&
      this.records.of(id).observation?.phase === "ready";
  }

  /**
   * Whether an instance runs and passed its last health check. Only such an instance is protected by the rolling update and by
   * connection draining: replacing an unhealthy replica costs no availability, and may be the repair.
   */
  isReady(id: string): boolean {
    return servingPhase(this.previous(id)) === "ready" && this.serves(id);
  }

  /** Whether the last observation found the item not running. An item whose restart failed may still have a process. */
  isDown(id: string): boolean {
    const { observation } = this.records.of(id);
    return observation !== undefined && !runningPhases.has(observation.phase) &&
      observation.attributes.pid === undefined;
  }

  /** Whether a local program has loaded its latest configuration, or is not running. `pending` are the steps that have not run. */
  hasLoadedConfiguration(id: string, pending: readonly Step[]): boolean {
    if (this.isDown(id)) return true;
    const { held, problem, waiting } = this.records.of(id);
    const isWaiting = waiting !== undefined && waiting.code !== "WAIT_PLUGIN";
    return !held && !problem && !isWaiting && !this.memory.pendingReload.has(id) &&
      !pending.some(({ item }) => item === id);
  }

  /** Whether an item is being started because it exited or was unhealthy, and not because of a request. */
  isRestart(id: string): boolean {
    return this.records.has(id, "isRestarting") || this.records.has(id, "failedChecks");
  }

  /** Returns the local ports whose list of client hosts has changed since the last status. */
  portsToOpen(): ReadonlySet<string> {
    const before = this.subject.previousStatus?.items ?? [];
    const known = new Map(before.map(({ id, attributes }) => [id, attributes.callers]));
    const opened = this.items.map(({ item }) => item).filter(({ id, properties: { callers } }) =>
      callers !== undefined && !sameJson(callers, known.get(id))
    );
    return new Set(opened.map(({ id }) => id));
  }

  /** Returns the field `builds` for this host's next status. */
  builds(): Pick<ObservedSpec, "builds"> {
    const { previousStatus, state: { ref } } = this.subject;
    const known = this.#builds ?? previousStatus?.builds ?? [];
    this.#builds = this.context.backgroundCommands.builds.take(
      ref,
      known,
      this.items.map(({ item }) => item.id),
    );
    return this.#builds.length > 0 ? { builds: this.#builds } : {};
  }

  /** Requests another pass after a delay. The shortest requested delay wins. */
  requeueAfter(afterMs: number | undefined): void {
    if (afterMs !== undefined) {
      this.requeueAfterMs = Math.min(this.requeueAfterMs ?? Infinity, afterMs);
    }
  }

  publishProgress(progress: Extract<Signal, { kind: "progress" }>["progress"]): void {
    const { ref } = this.subject.state;
    const { bus, clock } = this.context;
    const report = { ref, generation: this.generation, progress: this.redact(progress) };
    if (progress.kind === "step") bus.recentSteps.add({ ...report, atMs: clock.monotonicMs() });
    bus.publish({ kind: "progress", ...report });
  }

  /** Removes the service's secret values from messages, which may quote plugins, commands and evaluated values. */
  redact<View>(view: View): View {
    return this.context.redactors.of(this.subject.state.ref).view(view);
  }

  /** Notifies the other hosts, and the other services on this host, that this host has written a new status. */
  notifyStatus(): void {
    const { bus, host, membership } = this.context;
    const { state: { onlyHost, ref }, snapshot } = this.subject;
    // Gossip delivers a notification to every host, and only servers, fronts and surge replicas wait for an independent replica.
    const isAwaited = !onlyHost || snapshot.elsewhere?.size || sitesIn(snapshot.clout).length > 0 ||
      surgeHosts(snapshot.instances).length > 0;
    if (isAwaited) {
      membership.hint({ ref, generation: this.generation, observer: host });
    }
    bus.publish({ kind: "reported", ref });
  }

  /** Notifies only the draining replicas, because the new status has no other change than an acknowledgement. */
  notifyAcknowledgement(): void {
    const { context: { bus, host, membership }, subject: { state: { ref } } } = this;
    membership.hint({ ref, generation: 0, observer: host });
    bus.publish({ kind: "reported", ref });
  }

  /** Records an event for this service. */
  record(event: AgentEvent): Promise<void> {
    const { ref } = this.subject.state;
    return this.context.recorder.record({ ...event, ref, request: this.rollingUpdate.request });
  }
}
