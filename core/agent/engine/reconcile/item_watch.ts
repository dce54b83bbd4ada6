import { type JsonObject, Mutex, type Problem, sameJson, withParts } from "../../../base/mod.ts";
import type { ResourceId } from "../../../plan/mod.ts";
import type { Item, ItemResponse } from "../../../plugin/mod.ts";
import type { EndSpec, ObservedItem } from "../../../store/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import {
  readRunState,
  type RunStateByHost,
  runStateOf,
  withRunOutputs,
} from "../../services/items/run_outputs.ts";
import type { PluginResolver } from "../../services/packages/plugin_resolver.ts";
import { runningPhases } from "../../services/state/current_status.ts";
import { hostOfScripts, isOfScripts } from "../../services/state/edge_scripts.ts";
import { isOpenToConnections, whyClosed } from "../../services/state/open_ports.ts";
import { checkExternalPort } from "../../services/state/external_ports.ts";
import { isOnceJob } from "../../services/state/pending_changes.ts";
import { describeFailed } from "../../services/state/rolled_back.ts";
import {
  isDegradedButUsable,
  observedItem,
  phaseOf,
  type ServiceState,
} from "../../services/state/service_state.ts";
import { wire } from "../../services/state/wiring.ts";
import type { EngineContext } from "../engine_context.ts";
import { AwaitedState } from "./awaited_state.ts";
import { ItemHealth } from "./item_health.ts";
import { isPartOf, isUnknown, type ItemRecords } from "./item_records.ts";
import { isServing } from "./observations.ts";
import type { PassMemory, PassSubject } from "./pass_types.ts";
import { failedProblem, type Observation, type ReadinessOptions, waitFor } from "./readiness.ts";

/** How long an item without a health check may take to become ready or to stop. */
const deadlineDefaultMs = 90_000;

/** The age up to which `observeAfterWait` reuses an observation. It covers the health check that follows the observation. */
const reuseMaxMs = 1_000;

const activityKinds = /^(unit|process|container|pod|machine|domain):/;

/** Observes a service's items during a pass. Concurrent requests are batched into one call for each plugin. */
export class ItemWatch {
  readonly health: ItemHealth;
  readonly #context: EngineContext;
  readonly #resolver: PluginResolver;
  readonly #memory: PassMemory;
  readonly #touched = new Set<string>();
  /** Items that were found ready since their last step. */
  readonly #wereReady = new Set<string>();
  /** Each item's last observation, with the `#changeCount` before the observation. */
  readonly #latest = new Map<string, { observation: Observation; atMs: number; changes: number }>();
  readonly #exits = new Map<string, EndSpec>();
  /** The last log lines of failed programs. Service manager messages are left out, because they are generic. */
  readonly #lastOutput = new Map<string, readonly string[]>();
  #items: ReadonlyMap<string, BuiltItem> = new Map();
  readonly #awaited: AwaitedState;
  readonly #generation: number;
  readonly #peerChangeCount: number;
  #steps = 0;
  /** Called while a wait for an item lasts longer than a second. */
  onWaiting: ReadinessOptions["waiting"];
  #next?: { readonly ids: Set<string>; readonly result: Promise<Map<string, Observation>> };
  readonly #mutex = new Mutex();

  constructor(
    context: EngineContext,
    subject: PassSubject,
    memory: PassMemory,
    records: ItemRecords,
  ) {
    const { state, snapshot } = subject;
    this.#context = context;
    this.#memory = memory;
    this.#resolver = snapshot.resolver;
    this.#awaited = new AwaitedState(context, state);
    this.#generation = state.graph!.generation;
    this.#peerChangeCount = context.peerAddresses.changeCount;
    this.health = new ItemHealth(context, subject, memory, records, (id) => this.#items.get(id));
  }

  get #state(): ServiceState {
    return this.#awaited.current;
  }

  update(items: readonly BuiltItem[]): void {
    this.#items = new Map(items.map((each) => [each.item.id, each]));
  }

  /** Records that a step has changed the item, and discards the item's cached results. */
  touch(item: string): void {
    this.#touched.add(item);
    this.#steps++;
    this.#wereReady.delete(item);
    this.health.forget(item);
  }

  touched(): string[] {
    return [...this.#touched];
  }

  /** Observes local items through their plugins, and remote items through their hosts' status files. */
  observe(ids: readonly string[]): Promise<Map<string, Observation>> {
    if (this.#next === undefined) {
      const batch = new Set<string>();
      const result = this.#mutex.run(() => {
        this.#next = undefined;
        return this.#observeBatch([...batch]);
      });

      this.#next = { ids: batch, result };
    }
    for (const id of ids) this.#next.ids.add(id);
    return this.#next.result;
  }

  /** Like `observe`, but reuses the observations that a wait has just made, unless a step has run or a unit has changed since. */
  async observeAfterWait(ids: readonly string[]): Promise<Map<string, Observation>> {
    const nowMs = this.#context.clock.monotonicMs();
    const reused = new Map<string, Observation>();
    for (const id of ids) {
      const latest = this.#latest.get(id);
      if (latest?.changes !== this.#changeCount || nowMs - latest.atMs > reuseMaxMs) continue;
      if (latest.observation.phase === "ready") reused.set(id, latest.observation);
    }
    const others = ids.filter((id) => !reused.has(id));
    return others.length === 0 ? reused : new Map([...await this.observe(others), ...reused]);
  }

  get #changeCount(): number {
    return this.#steps + this.#memory.unitChangeCount;
  }

  /** @param uncheckedPod A pod whose health check the wait ignores, because a member of the pod has yet to start. */
  wait(
    gate: "start" | "stop",
    items: readonly string[],
    signal: AbortSignal,
    uncheckedPod?: string,
  ): Promise<Problem | undefined> {
    const observe = (ids: readonly string[]) =>
      gate === "start" ? this.#observeForStart(ids) : this.observe(ids);
    const options = this.#options();
    const check: ReadinessOptions["check"] = (item, signal) =>
      uncheckedPod !== undefined && this.health.ownerOfCheck(item) === uncheckedPod
        ? Promise.resolve(undefined)
        : options.check(item, signal);
    return waitFor(gate, items, { ...options, observe, check }, signal);
  }

  /**
   * Observes the dependencies of a start. For an instance that has moved away, the replica on the new host counts. A
   * dependency that runs but is degraded counts as ready.
   */
  async #observeForStart(ids: readonly string[]): Promise<ReadonlyMap<string, Observation>> {
    const { host } = this.#context;
    const moved = ids.filter((id) =>
      this.#items.get(id)?.item.want === "absent" &&
      (isOfScripts(id) || this.#state.instances.some((each) =>
        each.id === id && each.host !== host && each.want !== "absent"
      ))
    );
    const observations = new Map(await this.observe(ids.filter((id) => !moved.includes(id))));
    for (const [id, found] of await this.#observeRemote(moved)) observations.set(id, found);
    for (const [id, found] of observations) {
      if (found.phase === "ready") continue;
      if (found.phase === "pending" && this.#mayNeedNewSteps(id)) {
        observations.set(id, { ...found, busy: "The addresses of the hosts have changed" });
      }
      const instance = this.#state.instances.find((each) => each.id === id);
      const isEnough = instance !== undefined &&
        isDegradedButUsable(this.#state, instance, found.phase);
      if (isEnough) observations.set(id, { ...found, phase: "ready" });
    }
    return observations;
  }

  /** Whether an item's steps may have used outdated host addresses. Its plugin then reports `pending` until it gets new steps. */
  #mayNeedNewSteps(id: string): boolean {
    return this.#touched.has(id) &&
      this.#context.peerAddresses.changeCount !== this.#peerChangeCount;
  }

  /**
   * Returns the status of a relationship's scripts on the host that should run them. Other hosts are ignored, because a
   * previous host reports the scripts as ready until it has removed them.
   */
  #remoteScriptStatus(id: string): ObservedItem | undefined {
    const { graph, instances, observed } = this.#state;
    const host = graph && hostOfScripts(id, wire(graph.spec.clout, instances));
    return host === undefined
      ? undefined
      : observed.get(host)?.items.find((each) => each.id === id);
  }

  /** Returns the problem of a failed item, with the end of its log. */
  failed(item: string, observation: Pick<Observation, "why" | "runs">): Promise<Problem> {
    return failedProblem(item, observation, this.#options());
  }

  /** Returns the exit details of a failed local item. */
  exitOf(item: string): EndSpec | undefined {
    return this.#exits.get(item);
  }

  #recordExit(item: string, observation: Pick<Observation, "ended">): void {
    const ended = this.#memory.crashLoops.exitOf(item) ?? observation.ended;
    const log = this.#lastOutput.get(item) ?? [];
    if (!ended || !this.#items.has(item)) return;
    this.#exits.set(item, { ...ended, ...(log.length > 0 && { log }) });
  }

  #options(): ReadinessOptions {
    const { logs, crashLoops } = this.#memory;
    const isHere = (item: string) => this.#items.get(item)?.item.want === "running";
    const nowMs = () => this.#context.clock.monotonicMs();
    return {
      clock: this.#context.clock,
      host: this.#context.options.hostName,
      describe: (item) => describeFailed(this.#state, item),
      observe: (ids) => this.observe(ids),
      // An instance that has moved away is checked by its new host. Here, the check would reach the removed instance.
      check: (item, signal) =>
        this.#items.get(item)?.item.want === "absent"
          ? Promise.resolve(undefined)
          : this.health.check(item, signal),
      startedInMs: (item) => isHere(item) ? crashLoops.startedInMs(item, nowMs()) : 0,
      isLocal: isHere,
      wasReady: (item) => this.#wereReady.has(item),
      isLooping: (item) => isHere(item) && crashLoops.isLooping(item, nowMs()),
      describeExits: (item) => crashLoops.describeExits(item),
      fixOf: (item) => crashLoops.fixOf(item),
      onExit: (item, observation) => this.#recordExit(item, observation),
      lastLines: async (item) => {
        const built = this.#items.get(item);
        if (built === undefined) return [];
        const { lines, isOwn } = await logs.lastLines(built, this.#resolver);
        this.#lastOutput.set(item, isOwn ? lines.map(({ text }) => text) : []);
        return lines.map(({ told }) => told);
      },
      changed: (signal) => this.#changed(signal),
      waiting: this.onWaiting,
      deadlineMs: (item) => this.health.checkOf(item)?.startMs ?? deadlineDefaultMs,
    };
  }

  async #observeBatch(ids: readonly string[]): Promise<Map<string, Observation>> {
    const changes = this.#changeCount;
    const here = await this.#withOwned(ids.flatMap((id) => this.#items.get(id) ?? []));
    const observations = new Map<string, Observation>();
    const { clock, planner, pluginResults } = this.#context;
    const { ref } = this.#state;
    const commands = pluginResults.observationCommands(ref, here.length, this.#latest.size === 0);
    const { responses, problems } = await planner.ask(
      "observe",
      this.#resolver,
      here,
      undefined,
      { commands, settledOf: ref },
    );
    const runState = await readRunState(this.#context.store, this.#state, [this.#context.host]);
    for (const { item } of here) {
      const response = responses.get(item.id);
      const failure = problems.get(item.id);
      if (failure && (isUnknown(failure) || failure.code === "PLUGIN_DEADLINE")) {
        // The item is neither ready nor stopped, so no gate opens.
        const { why } = failure;
        observations.set(item.id, {
          phase: "starting",
          why,
          unknown: failure,
          attributes: {},
          runs: true,
        });
        continue;
      }
      if (response === undefined) {
        const why = failure?.what ??
          "its plugin reported no status for this instance";
        observations.set(item.id, { phase: "pending", why, attributes: {}, runs: false });
        continue;
      }
      const attributes = { ...response.attributes, ...calledBy(item, response) };
      const observation = this.#withJob(item, {
        phase: response.phase ?? "pending",
        why: response.why,
        fix: response.fix,
        ...(response.ended && { ended: response.ended }),
        attributes: this.#withRunOutputs(item, runState, attributes),
        owned: response.owned,
        listed: item.owned,
        runs: [...response.owned ?? [], ...item.owned].some((each) => activityKinds.test(each)),
      });
      observations.set(item.id, observation);
      this.#latest.set(item.id, { observation, changes, atMs: clock.monotonicMs() });
      if (observation.phase === "ready") this.#wereReady.add(item.id);
      if (observation.runs) {
        this.#memory.crashLoops.observe(item.id, observation, clock.monotonicMs());
      }
    }
    const remote = await this.#observeRemote(ids.filter((id) => !this.#items.has(id)));
    return new Map([...observations, ...remote]);
  }

  /** Replaces the observed phase of an installed job with the status of its runs. Jobs need no minimum uptime. */
  #withJob({ id, properties, want }: Item, found: Observation): Observation {
    if (properties.job === undefined) return found;
    const job = want === "running" && found.phase === "ready"
      ? this.#memory.hooks.first("jobStatus", id)
      : undefined;
    return withParts({ ...found, ...job, runs: false });
  }

  /** Adds the attributes that an instance's operations have set. */
  #withRunOutputs({ id, epoch }: Item, runState: RunStateByHost, known: JsonObject): JsonObject {
    const { graph, instances } = this.#state;
    const { host } = this.#context;
    const instance = instances.find((each) => each.id === id && each.host === host);
    const vertex = instance && graph?.spec.clout.vertexes.get(instance.vertex);
    return vertex
      ? withRunOutputs(known, vertex, runStateOf(runState, { id, host, epoch }))
      : known;
  }

  /** Refreshes the items' owned resources from the ledger, because steps may have created more resources. */
  async #withOwned(items: readonly BuiltItem[]): Promise<BuiltItem[]> {
    const ledger = await this.#context.own.ledger.of(this.#state.ref);
    return items.map((each) => {
      const owned = (ledger.get(each.item.id) ?? []) as ResourceId[];
      return { ...each, item: { ...each.item, owned } };
    });
  }

  async #observeRemote(ids: readonly string[]): Promise<Map<string, Observation>> {
    const isExternal = (id: string): boolean => id.includes("/");
    const internal = ids.filter((id) => !isExternal(id));
    if (internal.length > 0) await this.#awaited.refresh(internal);
    const observations = new Map<string, Observation>();
    for (const id of ids) {
      const found = isExternal(id) ? await this.#observeExternalPort(id) : this.#remote(id);
      if (found) observations.set(id, found);
    }
    return observations;
  }

  #remote(id: string): Observation | undefined {
    const instance = this.#state.instances.find((each) => each.id === id && each.want !== "absent");
    const found = instance
      ? this.#state.observed.get(instance.host)?.items.find((each) => each.id === id)
      : isOfScripts(id)
      ? this.#remoteScriptStatus(id)
      : observedItem(this.#state, id);
    // Ignore a status from an older epoch, which describes an outdated instance. A relationship has its source's epoch.
    const owner = instance ??
      this.#state.instances.find((each) => each.want !== "absent" && isPartOf(id, each.id));
    if (found === undefined || found.epoch < (owner?.epoch ?? 0)) return undefined;
    if (isOfScripts(id) && found.outdated !== undefined) {
      const { attributes, outdated: busy } = found;
      return { phase: "starting", why: busy, busy, attributes, runs: false };
    }
    // A restart of the source reruns the scripts whose secrets have changed, so an earlier success does not count.
    if (isOfScripts(id) && found.revision < (owner?.revision ?? 0)) return undefined;
    // The success of a later version of a job says nothing about the version that this pass waits for.
    const isLater = instance && this.#state.observed.get(instance.host)!.acted > this.#generation;
    if (isLater && isOnceJob(this.#state.graph!.spec.clout, instance)) {
      const busy = "Its host has a newer version of the service";
      return { phase: "starting", why: busy, busy, attributes: found.attributes, runs: false };
    }
    // A port on another host is not ready for this host until its firewall is open.
    const vertex = instance && this.#state.graph?.spec.clout.vertexes.get(instance.vertex);
    const closed = instance && isOpenToConnections(vertex)
      ? whyClosed(this.#state, instance, this.#context.host)
      : undefined;
    if (closed !== undefined) {
      return { phase: "pending", why: closed, attributes: found.attributes, runs: false };
    }
    return {
      phase: found.phase as Observation["phase"],
      ...(found.busy !== undefined && { busy: found.busy }),
      why: found.why ?? (instance ? undefined : "its host has not stopped it yet"),
      attributes: found.attributes,
      // A stop gate waits for instances that are being removed, unless their host is down.
      runs: this.#state.instances.some((each) =>
        each.id === id && each.want !== "running" && runningPhases.has(phaseOf(this.#state, each))
      ),
    };
  }

  async #observeExternalPort(name: string): Promise<Observation | undefined> {
    const { host } = this.#context;
    const found = await checkExternalPort(this.#context, { ref: this.#state.ref, name, host });
    const phase = found?.why === undefined ? "ready" : "pending";
    return found && { ...found, phase, attributes: {}, runs: false };
  }

  #changed(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (signal.aborted) return resolve();
      const names = new Set([...this.#items.values()].map(({ item }) => item.name));
      const done = () => {
        stop();
        signal.removeEventListener("abort", done);
        resolve();
      };
      const stop = this.#context.bus.listen((each) => {
        if (each.kind === "reconcile-all") done();
        if (each.kind === "unit" && (each.unit === undefined || names.has(each.unit))) done();
        const isStatus = each.kind === "observed" && sameJson(each.ref, this.#state.ref);
        if (isStatus && this.#awaited.recordChange(each.host)) done();
      });
      signal.addEventListener("abort", done, { once: true });
    });
  }
}

/**
 * Returns the `callers` attribute of an open port. Clients on the listed hosts wait for this attribute. It is `null` if the port
 * no longer has a list, because an empty list would mean that the port is closed.
 */
function calledBy({ properties, attributes }: Item, { phase }: ItemResponse): JsonObject {
  const { callers = attributes.callers && null } = properties;
  return callers !== undefined && isServing(phase) ? { callers } : {};
}
