import type { Problem, ServiceRef } from "../../../base/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { PlacementsSpec } from "../../../store/mod.ts";
import { freeOrphanedClaims } from "../../services/claims/free_claims.ts";
import { dataAtRest } from "../../services/data/held_data.ts";
import { leavingRecorder } from "../../services/data/leaving_recorder.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { isOfScripts, isWantedAnywhere } from "../../services/state/edge_scripts.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { wire } from "../../services/state/wiring.ts";
import type { EngineContext } from "../engine_context.ts";
import { executePlan } from "../execute/execute_plan.ts";
import { type Made, madeIn, planRemoval, replacedItems } from "../host_plan/former_items.ts";
import type { MadeRecord } from "./made_record.ts";

/**
 * A service that the state does not have any more is believed to be gone after so long: a file server's listing may be stale for
 * a minute.
 */
const goneMsMin = 70_000;

/** How soon it is looked again meanwhile. */
const lookAgainMs = 10_000;

/** How often steps are planned anew until nothing is left. */
const roundsMax = 8;

/** What became of instances whose nodes have another type now. */
interface Replacements {
  /** Whether any were removed: then the plan for what takes their places is outdated. */
  readonly isDone: boolean;
  readonly problems: readonly Problem[];
  /** Why others still run as they did, by instance. */
  readonly waiting: ReadonlyMap<string, Problem>;
}

/**
 * Takes away what a host made of a service and that is nobody's wish any more, though nobody told the host: it was given up
 * or forgotten while it was away, and the graph went on without it.
 *
 * The graph that would say how is not there: the host's own record says it.
 */
export class OrphanCleanup {
  readonly #context: EngineContext;
  readonly #ref: ServiceRef;
  readonly #record: MadeRecord;
  #goneSinceMs: number | undefined;
  #leaving: readonly Made[] = [];
  /** The newest generation of which no instance is known to run as another plugin has made it. */
  #settled = 0;

  constructor(context: EngineContext, ref: ServiceRef, record: MadeRecord) {
    this.#context = context;
    this.#ref = ref;
    this.#record = record;
  }

  /** What could not be removed yet, because its script has failed or takes longer than a pass. It stays in the record until it is gone. */
  get leaving(): readonly Made[] {
    return this.#leaving;
  }

  /** Removes what no instance of the state's graph stands for. Returns what failed, and when to look again. */
  async remove(
    state: ServiceState,
    here: () => readonly BuiltItem[],
    signal: AbortSignal,
  ): Promise<{ readonly problems: readonly Problem[]; readonly againMs?: number }> {
    const strange = await this.#find(state, here);
    this.#leaving = [];
    if (strange.length === 0) {
      this.#goneSinceMs = undefined;
      if (state.graph === undefined) await this.#record.remove();
      return { problems: [] };
    }
    const made = await this.#record.read();
    if (made === undefined) return { problems: [] };
    const known = madeIn(made).filter(({ item }) => strange.includes(item.id));
    this.#leaving = known.filter(({ leaves }) => leaves);
    let left = strange;
    if (state.graph !== undefined) {
      // An older listing than the one that was acted on tells nothing, and the same one nothing new.
      if (state.graph.generation < made.generation) return { problems: [] };
      if (state.graph.generation === made.generation) {
        left = this.#leaving.map(({ item }) => item.id);
        if (left.length === 0) return { problems: [] };
      }
    } else if (!await this.#isGoneForLong()) return { problems: [], againMs: lookAgainMs };
    const staying = state.graph === undefined ? [] : here().map(({ item }) => item);
    const { done, problems } = await this.#removeItems(
      left,
      made,
      { ...state, staying },
      signal,
    );
    this.#leaving = known.filter(({ item }) => left.includes(item.id) && !done.has(item.id))
      .map((each) => ({ ...each, leaves: true }));
    if (state.graph === undefined && this.#leaving.length === 0) {
      await this.#record.remove();
    }
    const { fence, host, recorder } = this.#context;
    for (const id of done) await fence.forget(this.#ref, id);
    await freeOrphanedClaims(this.#context, this.#ref, done);
    if (done.size > 0) {
      const instances = [...done].filter((id) => !id.includes("."));
      const items = instances.length > 0 ? instances : [...done];
      const data = { host, service: this.#ref.service, items };
      await recorder.record({ type: "cleaned", data });
    }
    return { problems };
  }

  /**
   * Removes what runs for an instance as another plugin has made it, as its node has another type now: the plugin of that type
   * knows nothing of it. `bring` says which have to wait, and why: they run on.
   */
  async removeReplaced(
    generation: number,
    { here, bring }: {
      readonly here: () => readonly BuiltItem[];
      readonly bring: (ids: readonly string[]) => Promise<ReadonlyMap<string, Problem>>;
    },
    signal: AbortSignal,
  ): Promise<Replacements> {
    const none = { isDone: false, problems: [], waiting: new Map() };
    if (generation <= this.#settled) return none;
    const made = await this.#record.read();
    const built = here();
    const all = replacedItems(made, built, await this.#context.own.ledger.of(this.#ref));
    // An older listing than the one that was acted on tells nothing.
    const isOld = made === undefined || generation <= made.generation;
    if (isOld || all.length === 0) {
      this.#settled = generation;
      return none;
    }
    const waiting = await bring(all);
    const replaced = all.filter((id) => !waiting.has(id));
    if (replaced.length === 0 || signal.aborted) return { ...none, waiting };
    const staying = built.map(({ item }) => item).filter(({ id }) => !replaced.includes(id));
    const state = { instances: [], staying };
    const { done, problems } = await this.#removeItems(replaced, made, state, signal);
    // What the new plugin makes is not to be taken for this, should the agent end before it is written down.
    await this.#record.strike(made, done);
    return { isDone: true, problems, waiting };
  }

  /**
   * Returns the items of a ledger that own something and belong to no instance of the state's graph on this host. What scripts of
   * relationships have done is among them where these lead to another host now; else a pass undoes it (`leftScripts`).
   */
  strangersIn(
    ledger: ReadonlyMap<string, readonly unknown[]>,
    { graph, instances }: Pick<ServiceState, "graph" | "instances">,
  ): string[] {
    const here = instances.filter((each) => each.host === this.#context.host);
    const owning = [...ledger].filter(([, owned]) => owned.length > 0).map(([id]) => id);
    const wiring = graph && owning.some(isOfScripts)
      ? wire(graph.spec.clout, instances)
      : undefined;
    return owning.filter((id) =>
      wiring && isOfScripts(id)
        ? isWantedAnywhere(id, wiring)
        : !here.some((each) => id === each.id || id.startsWith(`${each.id}.`))
    );
  }

  /** Returns the items that own something here, and that neither are of the graph nor belong to an instance of it. */
  async #find(state: ServiceState, here: () => readonly BuiltItem[]): Promise<string[]> {
    const strange = this.strangersIn(await this.#context.own.ledger.of(this.#ref), state);
    if (strange.length === 0) return [];
    // A relationship's far side is made here for an instance of another host.
    const known = new Set(here().map(({ item }) => item.id));
    const resting = await dataAtRest(this.#context, state);
    return strange.filter((id) => !known.has(id) && !resting.has(id));
  }

  /** Whether the state is the cluster's own and has not had the service for a while. */
  async #isGoneForLong(): Promise<boolean> {
    const { clock, cluster, store } = this.#context;
    const nowMs = clock.monotonicMs();
    this.#goneSinceMs ??= nowMs;
    if (nowMs - this.#goneSinceMs < goneMsMin) return false;
    return (await store.cluster()).id === cluster.id;
  }

  async #removeItems(
    left: readonly string[],
    made: PlacementsSpec,
    { instances, staying }: Pick<ServiceState, "instances"> & { readonly staying: readonly Item[] },
    signal: AbortSignal,
  ): Promise<{ readonly done: ReadonlySet<string>; readonly problems: readonly Problem[] }> {
    const ref = this.#ref;
    this.#context.logger.log("info", "Removing leftovers of deleted or replaced instances", {
      ...ref,
      items: left.join(", "),
    });
    const problems: Problem[] = [];
    const done = new Set<string>();
    for (let round = 0; round < roundsMax && !signal.aborted; round++) {
      const { going, answers, plan } = await planRemoval(this.#context, ref, left, {
        made,
        instances,
        staying,
      });
      if (going.length === 0) break;
      const { outcomes, problems: failed } = await executePlan(this.#context, ref, plan, {
        // A step that stops something returns when it has stopped.
        gate: () => Promise.resolve(undefined),
        report: () => {},
        before: leavingRecorder(this.#context.own, ref),
      }, signal);
      for (const { item: { id, name, kind } } of going) {
        const steps = plan.steps.filter((step) => step.item === id);
        const isDone = steps.every(({ key }) => outcomes.get(key)?.kind === "done");
        const after = answers.responses.get(id)?.owned;
        if (!isDone || answers.problems.has(id)) continue;
        if (steps.length > 0 && after === undefined) continue;
        // Before the ledger lets go of it: a crash in between finds it again.
        if (kind === "instance" && (after ?? []).length === 0) {
          await this.#context.hooks.run("removeOrphanFiles", name);
        }
        if ((after ?? []).length === 0) await this.#context.hooks.run("beforeRelease", ref, [id]);
        await this.#context.own.ledger.set(ref, [{ item: id, resources: after ?? [] }]);
        if ((after ?? []).length === 0) done.add(id);
      }
      problems.splice(0, Infinity, ...failed, ...plan.problems);
      if (problems.length > 0) break;
    }
    return { done, problems };
  }
}
