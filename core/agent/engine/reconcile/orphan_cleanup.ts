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

/** How long a service must be missing from shared storage to count as deleted. NFS listings can be a minute stale. */
const goneMsMin = 70_000;

/** How often a missing service is checked until it counts as deleted. */
const lookAgainMs = 10_000;

/** The maximum number of planning rounds for one removal. */
const roundsMax = 8;

/** The result of removing instances whose node type has changed. */
interface Replacements {
  /** Whether a removal was attempted, so that the service must be planned again. */
  readonly isDone: boolean;
  readonly problems: readonly Problem[];
  /** The instances that keep running as their old type, each with the reason. */
  readonly waiting: ReadonlyMap<string, Problem>;
}

/**
 * Removes resources that this host created but that the graph has dropped, typically because the host was declared lost
 * or forgotten while it was offline. The host's last-applied record describes how to remove them.
 */
export class OrphanCleanup {
  readonly #context: EngineContext;
  readonly #ref: ServiceRef;
  readonly #record: MadeRecord;
  #goneSinceMs: number | undefined;
  #leaving: readonly Made[] = [];
  /** The newest generation that is known to have no instance left over from another node type. */
  #settled = 0;

  constructor(context: EngineContext, ref: ServiceRef, record: MadeRecord) {
    this.#context = context;
    this.#ref = ref;
    this.#record = record;
  }

  /** Items whose removal has failed or is still running. They stay in the last-applied record until they are gone. */
  get leaving(): readonly Made[] {
    return this.#leaving;
  }

  /**
   * Removes the items that belong to no instance in the graph. Returns the problems and the delay until the next check.
   */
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
      // An older graph comes from a stale listing. In the same generation, only unfinished removals are retried.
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
   * Removes instances whose node type has changed, using the old type's plugin, because the new plugin does not know
   * their resources. Instances for which `bring` returns a problem keep running.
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
    // Only a graph that is newer than the last-applied generation can change a node's type.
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
    // Drop the entries immediately, so that after a crash the new plugin's resources are not mistaken for the old ones.
    await this.#record.strike(made, done);
    return { isDone: true, problems, waiting };
  }

  /**
   * Returns the ledger's items that own resources but belong to no instance on this host. Relationship scripts are
   * included if they have moved to another host. Otherwise a normal pass undoes them (`orphanedScripts`).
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

  /** Returns the orphaned items, excluding items that the graph wants on this host and retained data directories. */
  async #find(state: ServiceState, here: () => readonly BuiltItem[]): Promise<string[]> {
    const strange = this.strangersIn(await this.#context.own.ledger.of(this.#ref), state);
    if (strange.length === 0) return [];
    // The target side of a relationship can be on this host while its source instance is on another host.
    const known = new Set(here().map(({ item }) => item.id));
    const resting = await dataAtRest(this.#context, state);
    return strange.filter((id) => !known.has(id) && !resting.has(id));
  }

  /** Whether the service has been missing for long enough, and shared storage still belongs to this cluster. */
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
        // No gate is needed, because a stop step returns only after its program has stopped.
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
        // Remove the files before the ledger entry, so that the cleanup is repeated after a crash.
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
