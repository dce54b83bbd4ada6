import { type JsonObject, type Problem, sameJson } from "../../../base/mod.ts";
import type { Instance, ResourceId } from "../../../plan/mod.ts";
import type { Item, ItemResponse } from "../../../plugin/mod.ts";
import type { EndSpec, ObservedItem } from "../../../store/mod.ts";
import { Mutex } from "../../runtime/controllers/mutex.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import {
  type CheckPorts,
  type CheckResult,
  type HealthCheck,
  runCheck,
} from "../../services/items/health.ts";
import { leftOf, type LeftOnHosts, readLeft, withLeft } from "../../services/items/left_values.ts";
import type { Realisers } from "../../services/packages/realisers.ts";
import { hostOfScripts, isOfScripts } from "../../services/state/edge_scripts.ts";
import { isOpenToConnections, whyClosed } from "../../services/state/open_ports.ts";
import { lookElsewhere } from "../../services/state/ports_elsewhere.ts";
import {
  isLacking,
  observedItem,
  phaseOf,
  readServiceState,
  runningPhases,
  type ServiceState,
} from "../../services/state/service_state.ts";
import { wire } from "../../services/state/wiring.ts";
import type { EngineContext } from "../engine_context.ts";
import type { HookChain } from "../hook_chain.ts";
import type { ServiceHooks } from "../hooks.ts";
import { enterInstances } from "../host_plan/enter_instances.ts";
import type { ItemLogs } from "./item_logs.ts";
import { failedProblem, type Observation, type ReadinessOptions, waitFor } from "./readiness.ts";
import type { Runs } from "./restarts/runs.ts";
import { isPartOf } from "./tombstones.ts";

/** How long an item without a health check may take to become ready, or to stop. */
const deadlineDefaultMs = 90_000;

/** How long what another host wrote is taken for new. */
const remoteMaxAgeMs = 1_000;

const activityKinds = /^(unit|process|container|pod|machine|domain):/;

/**
 * Looks at the items of one service during a pass. Those who wait for items at the same time share their looks: a hundred
 * that wait cost one call of their plugin.
 */
export class ItemWatch {
  readonly #context: EngineContext;
  readonly #checks: ReadonlyMap<string, HealthCheck>;
  readonly #realisers: Realisers;
  readonly #enter: CheckPorts["enter"];
  readonly #runs: Runs;
  readonly #logs: ItemLogs;
  readonly #hooks: HookChain<ServiceHooks>;
  readonly #touched = new Set<string>();
  /** Items that were found ready since their last step. */
  readonly #wereReady = new Set<string>();
  readonly #verdicts = new Map<string, CheckResult>();
  readonly #ends = new Map<string, EndSpec>();
  /** What programs that have failed wrote last: a manager says the same of each. */
  readonly #said = new Map<string, readonly string[]>();
  #items: ReadonlyMap<string, BuiltItem> = new Map();
  #state: ServiceState;
  #stateReadMs: number;
  /** Is told what is waited for, once that takes longer than a moment. */
  onWaiting: ReadinessOptions["waiting"];
  #next:
    | { readonly ids: Set<string>; readonly looks: Promise<Map<string, Observation>> }
    | undefined;
  readonly #mutex = new Mutex();

  constructor(
    context: EngineContext,
    state: ServiceState,
    realisers: Realisers,
    checks: ReadonlyMap<string, HealthCheck>,
    { runs, logs, hooks }: {
      readonly runs: Runs;
      readonly logs: ItemLogs;
      readonly hooks: HookChain<ServiceHooks>;
    },
  ) {
    this.#hooks = hooks;
    this.#context = context;
    this.#runs = runs;
    this.#logs = logs;
    this.#realisers = realisers;
    this.#enter = enterInstances(context.planner, realisers);
    this.#state = state;
    this.#stateReadMs = context.clock.monotonicMs();
    this.#checks = checks;
  }

  /** Takes the items as they are now, with the attributes that are known by now. */
  update(items: readonly BuiltItem[]): void {
    this.#items = new Map(items.map((each) => [each.item.id, each]));
  }

  /** Notes that an effect on the item has just ended. */
  touch(item: string): void {
    this.#touched.add(item);
    this.#wereReady.delete(item);
    this.#verdicts.delete(item);
  }

  touched(): string[] {
    return [...this.#touched];
  }

  /** Returns the health check of an instance; edges have none. */
  checkOf(item: string): HealthCheck | undefined {
    const built = this.#items.get(item);
    if (built?.item.kind !== "instance") return undefined;
    return this.#checks.get(item.slice(0, item.lastIndexOf("-")));
  }

  /** Returns the newest result of an item's health check, running it where there is none; nothing where it has no check. */
  async verdict(item: string, signal: AbortSignal): Promise<CheckResult | undefined> {
    return this.#verdicts.get(item) ?? await this.#check(item, signal);
  }

  /** Looks at items, here by their plugins and elsewhere by what their hosts wrote. */
  look(ids: readonly string[]): Promise<Map<string, Observation>> {
    if (this.#next === undefined) {
      const batch = new Set<string>();
      const looks = this.#mutex.run(() => {
        this.#next = undefined;
        return this.#lookAt([...batch]);
      });

      this.#next = { ids: batch, looks };
    }
    for (const id of ids) this.#next.ids.add(id);
    return this.#next.looks;
  }

  /** Waits for items (see `waitFor`). */
  wait(
    gate: "start" | "stop",
    items: readonly string[],
    signal: AbortSignal,
  ): Promise<Problem | undefined> {
    const options = this.#options();
    const look = gate === "start" ? (ids: readonly string[]) => this.#lookForStart(ids) : undefined;
    return waitFor(gate, items, { ...options, ...(look && { look }) }, signal);
  }

  /**
   * Of what has moved away and is still to go from here, the copy that stays is meant. What is there and not all as it should be is
   * enough to start with.
   */
  async #lookForStart(ids: readonly string[]): Promise<ReadonlyMap<string, Observation>> {
    const { host } = this.#context;
    const moved = ids.filter((id) =>
      this.#items.get(id)?.item.want === "absent" &&
      (isOfScripts(id) || this.#state.instances.some((each) =>
        each.id === id && each.host !== host && each.want !== "absent"
      ))
    );
    const observations = new Map(await this.look(ids.filter((id) => !moved.includes(id))));
    for (const id of moved) {
      const found = await this.#remote(id);
      if (found) observations.set(id, found);
    }
    for (const [id, found] of observations) {
      const instance = this.#state.instances.find((each) => each.id === id);
      const isEnough = instance !== undefined && isLacking(this.#state, instance, found.phase);
      if (isEnough) observations.set(id, { ...found, phase: "ready" });
    }
    return observations;
  }

  /**
   * Returns how the scripts of a relationship are on the host that is to run them now. Other hosts do not count: one that had them
   * before reports them as ready until it has removed them.
   */
  #scriptsElsewhere(id: string): ObservedItem | undefined {
    const { graph, instances, observed } = this.#state;
    const host = graph && hostOfScripts(id, wire(graph.spec.clout, instances));
    return host === undefined
      ? undefined
      : observed.get(host)?.items.find((each) => each.id === id);
  }

  /** Returns the problem of an item that was found failed, with the end of its log. */
  failed(item: string, look: Pick<Observation, "why" | "runs">): Promise<Problem> {
    return failedProblem(item, look, this.#options());
  }

  /** Returns how an item has ended that was found failed; nothing where it was not, or is another host's. */
  endOf(item: string): EndSpec | undefined {
    return this.#ends.get(item);
  }

  #noteEnd(item: string, look: Pick<Observation, "ended">): void {
    const ended = this.#runs.endOf(item) ?? look.ended;
    const log = this.#said.get(item) ?? [];
    if (ended && this.#items.has(item)) {
      this.#ends.set(item, { ...ended, ...(log.length > 0 && { log }) });
    }
  }

  /** Whether an item is to run on this host: of what has moved away, the copy that is elsewhere counts. */
  #runsHere(item: string): boolean {
    return this.#items.get(item)?.item.want === "running";
  }

  #options(): ReadinessOptions {
    const nowMs = () => this.#context.clock.monotonicMs();
    return {
      clock: this.#context.clock,
      host: this.#context.options.hostName,
      look: (ids) => this.look(ids),
      check: (item, _look, signal) => this.#check(item, signal),
      startedInMs: (item) => this.#runsHere(item) ? this.#runs.startedInMs(item, nowMs()) : 0,
      isHere: (item) => this.#runsHere(item),
      wasReady: (item) => this.#wereReady.has(item),
      isLooping: (item) => this.#runsHere(item) && this.#runs.isLooping(item, nowMs()),
      tellEnds: (item) => this.#runs.tell(item),
      fixOf: (item) => this.#runs.fixOf(item),
      ended: (item, look) => this.#noteEnd(item, look),
      lastLines: async (item) => {
        const built = this.#items.get(item);
        if (built === undefined) return [];
        const { lines, isOwn } = await this.#logs.lastLines(built, this.#realisers);
        this.#said.set(item, isOwn ? lines.map(({ text }) => text) : []);
        return lines.map(({ told }) => told);
      },
      changed: (signal) => this.#changed(signal),
      waiting: this.onWaiting,
      deadlineMs: (item) => this.checkOf(item)?.startMs ?? deadlineDefaultMs,
    };
  }

  /** Returns what runs an item's health check from now on, as the item is now; nothing where it has no check. */
  checkRunner(item: string): ((signal: AbortSignal) => Promise<CheckResult>) | undefined {
    const [check, built] = [this.checkOf(item), this.#items.get(item)];
    if (check === undefined || built === undefined) return undefined;
    const { probes, processes } = this.#context;
    const ports = { probes, processes, enter: this.#enter };
    return (signal) => runCheck(check, built, ports, signal);
  }

  async #check(item: string, signal: AbortSignal): Promise<CheckResult | undefined> {
    const result = await this.checkRunner(item)?.(signal);
    if (result !== undefined) this.#verdicts.set(item, result);
    return result;
  }

  async #lookAt(ids: readonly string[]): Promise<Map<string, Observation>> {
    const here = await this.#withOwned(ids.flatMap((id) => this.#items.get(id) ?? []));
    const observations = new Map<string, Observation>();
    const { planner } = this.#context;
    const { responses, problems } = await planner.ask("observe", this.#realisers, here);
    const left = await readLeft(this.#context.store, this.#state, [this.#context.host]);
    for (const { item } of here) {
      const response = responses.get(item.id);
      if (response !== undefined) {
        const observation = this.#withJob(item, {
          phase: response.phase ?? "pending",
          why: response.why,
          fix: response.fix,
          ...(response.ended && { ended: response.ended }),
          attributes: this.#withLeft(item, left, {
            ...response.attributes,
            ...calledBy(item, response),
          }),
          owned: response.owned,
          listed: item.owned,
          runs: [...response.owned ?? [], ...item.owned].some((each) => activityKinds.test(each)),
        });
        observations.set(item.id, observation);
        if (observation.phase === "ready") this.#wereReady.add(item.id);
        if (observation.runs) {
          this.#runs.seen(item.id, observation, this.#context.clock.monotonicMs());
        }
      } else {
        const why = problems.get(item.id)?.what ?? "its plugin says nothing of it";
        observations.set(item.id, { phase: "pending", why, attributes: {}, runs: false });
      }
    }
    for (const id of ids) {
      const elsewhere = this.#items.has(id) ? undefined : await this.#remote(id);
      if (elsewhere) observations.set(id, elsewhere);
    }
    return observations;
  }

  /** A job is as its runs were, once it is there as its template says. It is to end: nobody waits for it to last. */
  #withJob({ id, properties, want }: Item, found: Observation): Observation {
    if (properties.job === undefined) return found;
    const job = want === "running" && found.phase === "ready"
      ? this.#hooks.first("jobStatus", id)
      : undefined;
    return { ...found, ...job, runs: false };
  }

  /** Adds what operations of an instance have set. */
  #withLeft({ id, epoch }: Item, left: LeftOnHosts, attributes: JsonObject): JsonObject {
    const { graph, instances } = this.#state;
    const { host } = this.#context;
    const instance = instances.find((each) => each.id === id && each.host === host);
    const vertex = instance && graph?.spec.clout.vertexes.get(instance.vertex);
    return vertex ? withLeft(attributes, vertex, leftOf(left, { id, host, epoch })) : attributes;
  }

  /** Steps may have made more since the items were built: plugins are shown what the ledger says now. */
  async #withOwned(items: readonly BuiltItem[]): Promise<BuiltItem[]> {
    const ledger = await this.#context.own.ledger.of(this.#state.ref);
    return items.map((each) => {
      const owned = (ledger.get(each.item.id) ?? []) as ResourceId[];
      return { ...each, item: { ...each.item, owned } };
    });
  }

  async #remote(id: string): Promise<Observation | undefined> {
    const { clock, membership, store } = this.#context;
    if (id.includes("/")) return await this.#portElsewhere(id);
    if (clock.monotonicMs() - this.#stateReadMs >= remoteMaxAgeMs) {
      this.#state = await readServiceState(store, this.#state.ref, membership);
      this.#stateReadMs = clock.monotonicMs();
    }
    const instance = this.#state.instances.find((each) => each.id === id && each.want !== "absent");
    const found = instance
      ? this.#state.observed.get(instance.host)?.items.find((each) => each.id === id)
      : isOfScripts(id)
      ? this.#scriptsElsewhere(id)
      : observedItem(this.#state, id);
    // What its host has not taken up yet may be ready as it was, not as it is wanted.
    // A relationship has the epoch of its source.
    const owner = instance ??
      this.#state.instances.find((each) => each.want !== "absent" && isPartOf(id, each.id));
    if (found === undefined || found.epoch < (owner?.epoch ?? 0)) return undefined;
    const closed = instance && this.#whyClosed(instance);
    if (closed !== undefined) {
      return { phase: "pending", why: closed, attributes: found.attributes, runs: false };
    }
    return {
      phase: found.phase as Observation["phase"],
      ...(found.busy !== undefined && { busy: found.busy }),
      why: found.why ?? (instance ? undefined : "its host has not stopped it yet"),
      attributes: found.attributes,
      // Of what is to go it matters whether it has; of a host that is away nobody can wait for that.
      runs: this.#state.instances.some((each) =>
        each.id === id && each.want !== "running" && runningPhases.has(phaseOf(this.#state, each))
      ),
    };
  }

  async #portElsewhere(name: string): Promise<Observation | undefined> {
    const { host } = this.#context;
    const found = await lookElsewhere(this.#context, { ref: this.#state.ref, name, host });
    const phase = found?.why === undefined ? "ready" : "pending";
    return found && { ...found, phase, attributes: {}, runs: false };
  }

  /** Returns why this host cannot reach a port of another one yet. */
  #whyClosed(port: Instance): string | undefined {
    const vertex = this.#state.graph?.spec.clout.vertexes.get(port.vertex);
    if (!isOpenToConnections(vertex)) return undefined;
    return whyClosed(this.#state, port, this.#context.host);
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
        if (each.kind === "observed" && sameJson(each.ref, this.#state.ref)) {
          this.#stateReadMs = -Infinity;
          done();
        }
      });
      signal.addEventListener("abort", done, { once: true });
    });
  }
}

/** Tells which hosts a port is open to, once it is: programs there wait for it. */
function calledBy({ properties, attributes }: Item, { phase }: ItemResponse): JsonObject {
  const isOpen = phase === "ready" || phase === "degraded";
  const { callers = attributes.callers && [] } = properties;
  return callers !== undefined && isOpen ? { callers } : {};
}
