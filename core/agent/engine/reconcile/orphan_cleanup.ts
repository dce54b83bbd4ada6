import type { Problem, ServiceRef } from "../../../base/mod.ts";
import { slotsOn, type Step } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import { freeOrphanedClaims } from "../../services/claims/free_claims.ts";
import { idleDirectories } from "../../services/data/held_data.ts";
import { leavingRecorder } from "../../services/data/leaving_recorder.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import { isOfScripts, isWantedAnywhere } from "../../services/state/edge_scripts.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { wire } from "../../services/state/wiring.ts";
import type { EngineContext } from "../engine_context.ts";
import { executePlan } from "../execute/execute_plan.ts";
import {
  type AppliedItem,
  appliedItems,
  planRemoval,
  replacedItems,
} from "../host_plan/applied_items.ts";
import { isPartOf } from "./item_records.ts";
import type { LastAppliedRecord } from "./last_applied_record.ts";
import { runDownloads } from "./run_downloads.ts";
import type { ScriptRetries } from "./script_retries.ts";

/** How long a service must be missing from shared storage to count as deleted. NFS listings can be a minute stale. */
const deletedAfterMs = 70_000;

/** How often a missing service is checked until it counts as deleted. */
const missingPollMs = 10_000;

/** The maximum number of planning rounds for one removal. */
const roundsMax = 8;

export interface FailedRemoval {
  readonly item: Item;
  readonly problem: Problem;
}

interface Removal {
  readonly problems: readonly Problem[];
  /** The items with a failed step. */
  readonly failed?: readonly FailedRemoval[];
}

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
  readonly #record: LastAppliedRecord;
  readonly #retries: ScriptRetries;
  #missingSinceMs: number | undefined;
  #leaving: readonly AppliedItem[] = [];
  /** The newest generation that is known to have no instance left over from another node type. */
  #settled = 0;

  constructor(
    context: EngineContext,
    ref: ServiceRef,
    record: LastAppliedRecord,
    retries: ScriptRetries,
  ) {
    this.#context = context;
    this.#ref = ref;
    this.#record = record;
    this.#retries = retries;
  }

  /** Items whose removal has failed or is still running. They stay in the last-applied record until they are gone. */
  get leaving(): readonly AppliedItem[] {
    return this.#leaving;
  }

  /**
   * Removes the items that belong to no instance in the graph. Returns the problems and the delay until the next check.
   *
   * @param arriving The items that an unfinished move brings to this host.
   */
  async remove(
    state: ServiceState,
    here: () => readonly BuiltItem[],
    signal: AbortSignal,
    arriving: ReadonlySet<string> = new Set(),
  ): Promise<Removal & { readonly requeueAfterMs?: number }> {
    const orphans = (await this.#find(state, here)).filter((id) => !arriving.has(id));
    this.#leaving = [];
    if (orphans.length === 0) {
      this.#missingSinceMs = undefined;
      if (state.graph === undefined) await this.#record.remove();
      return { problems: [] };
    }
    const applied = await this.#record.read();
    if (applied === undefined) return { problems: [] };
    const known = appliedItems(applied).filter(({ item }) => orphans.includes(item.id));
    this.#leaving = known.filter(({ leaves }) => leaves);
    let left = orphans;
    if (state.graph !== undefined) {
      // An older graph comes from a stale listing. In the same generation, only unfinished removals are retried.
      if (state.graph.generation < applied.generation) return { problems: [] };
      if (state.graph.generation === applied.generation) {
        left = this.#leaving.map(({ item }) => item.id);
        if (left.length === 0) return { problems: [] };
      }
    } else if (!await this.#isConfirmedDeleted()) {
      return { problems: [], requeueAfterMs: missingPollMs };
    }
    const staying = state.graph === undefined ? [] : here().map(({ item }) => item);
    const facts = { ...state, applied, staying };
    const { done, ...removal } = await this.#removeItems(left, facts, signal, state);
    this.#leaving = known.filter(({ item }) => left.includes(item.id) && !done.has(item.id))
      .map((each) => ({ ...each, leaves: true }));
    if (state.graph === undefined && this.#leaving.length === 0) await this.#record.remove();
    const { fence, host, recorder } = this.#context;
    for (const id of done) await fence.forget(this.#ref, id);
    const slots = slotsOn(state.instances, host);
    await freeOrphanedClaims(
      this.#context,
      this.#ref,
      new Set([...done].map((id) => slots.slotOf(id))),
    );
    if (done.size > 0) {
      const instances = [...done].filter((id) => !id.includes("."));
      const items = instances.length > 0 ? instances : [...done];
      const data = { host, service: this.#ref.service, items };
      await recorder.record({ type: "cleaned", data });
    }
    return removal;
  }

  /**
   * Removes instances whose node type has changed, using the old type's plugin, because the new plugin does not know
   * their resources. Instances for which `runDownloads` returns a problem keep running.
   */
  async removeReplaced(
    generation: number,
    snapshot: ServiceSnapshot,
    signal: AbortSignal,
  ): Promise<Replacements> {
    const none = { isDone: false, problems: [], waiting: new Map() };
    if (generation <= this.#settled) return none;
    const applied = await this.#record.read();
    const built = this.#context.planner.items(snapshot);
    const all = replacedItems(applied, built, await this.#context.own.ledger.of(this.#ref));
    // Only a graph that is newer than the last-applied generation can change a node's type.
    const isOld = applied === undefined || generation <= applied.generation;
    if (isOld || all.length === 0) {
      this.#settled = generation;
      return none;
    }
    const waiting = await runDownloads(this.#context, { generation, snapshot, ids: all }, signal);
    const replaced = all.filter((id) => !waiting.has(id));
    if (replaced.length === 0 || signal.aborted) return { ...none, waiting };
    const staying = built.map(({ item }) => item).filter(({ id }) => !replaced.includes(id));
    const known = { applied, instances: [], staying };
    const { done, problems } = await this.#removeItems(replaced, known, signal);
    // Drop the entries immediately, so that after a crash the new plugin's resources are not mistaken for the old ones.
    await this.#record.removeItems(applied, done);
    return { isDone: true, problems, waiting };
  }

  /**
   * Returns the ledger's items that own resources but belong to no instance on this host. Relationship scripts are
   * included if they have moved to another host. `#find` excludes the scripts that a normal pass undoes (`orphanedScripts`).
   */
  orphansIn(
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
        : !here.some((each) => isPartOf(id, each.id))
    );
  }

  /** Returns the orphaned items, excluding items that the graph wants on this host and retained data directories. */
  async #find(state: ServiceState, here: () => readonly BuiltItem[]): Promise<string[]> {
    const orphans = this.orphansIn(await this.#context.own.ledger.of(this.#ref), state);
    if (orphans.length === 0) return [];
    // The target side of a relationship can be on this host while its source instance is on another host.
    const known = new Set(here().map(({ item }) => item.id));
    const resting = await idleDirectories(this.#context, state);
    return orphans.filter((id) => !known.has(id) && !resting.has(id));
  }

  /** Whether the service has been missing for long enough, and shared storage still belongs to this cluster. */
  async #isConfirmedDeleted(): Promise<boolean> {
    const { clock, cluster, store } = this.#context;
    const nowMs = clock.monotonicMs();
    this.#missingSinceMs ??= nowMs;
    if (nowMs - this.#missingSinceMs < deletedAfterMs) return false;
    return (await store.cluster()).id === cluster.id;
  }

  async #removeItems(
    left: readonly string[],
    known: Parameters<typeof planRemoval>[3],
    signal: AbortSignal,
    state?: ServiceState,
  ): Promise<Removal & { readonly done: ReadonlySet<string> }> {
    const [context, ref] = [this.#context, this.#ref];
    const details = { ...ref, items: left.join(", ") };
    context.logger.log("info", "Removing leftovers of deleted or replaced instances", details);
    const recordLeaving = leavingRecorder(context.own, ref);
    const failures: FailedRemoval[] = [];
    const problems: Problem[] = [];
    const done = new Set<string>();
    for (let round = 0; round < roundsMax && !signal.aborted; round++) {
      const { going, answers, plan } = await planRemoval(context, ref, left, known);
      if (going.length === 0) break;
      const itemOf = (step: Step): Item | undefined =>
        going.find(({ item }) => item.id === step.item)?.item;
      const { outcomes, problems: failed } = await executePlan(context, ref, plan, {
        before: async (step) => {
          if (state) this.#retries.requireDue(state, step);
          await recordLeaving(step);
        },
        explain: state &&
          ((step, error) => this.#retries.onError(state, itemOf(step), step, error)),
      }, signal);
      for (const step of plan.steps) {
        const [item, outcome] = [itemOf(step), outcomes.get(step.key)];
        if (item && outcome?.kind === "failed") failures.push({ item, problem: outcome.problem });
      }
      for (const { item: { id, name, kind } } of going) {
        const steps = plan.steps.filter((step) => step.item === id);
        const isDone = steps.every(({ key }) => outcomes.get(key)?.kind === "done");
        const after = answers.responses.get(id)?.owned;
        const isOmitted = plan.later.some(({ item }) => item === id);
        if (!isDone || isOmitted || answers.problems.has(id)) continue;
        if (steps.length > 0 && after === undefined) continue;
        const resources = after ?? [];
        if (resources.length === 0) {
          // Remove the files before the ledger entry, so that the cleanup is repeated after a crash.
          if (kind === "instance") await context.hooks.run("removeOrphanFiles", name);
          await context.hooks.run("beforeRelease", ref, [id]);
        }
        await context.own.ledger.set(ref, [{ item: id, resources }]);
        if (resources.length === 0) done.add(id);
      }
      problems.splice(0, Infinity, ...failed, ...plan.problems);
      if (problems.length > 0) break;
    }
    return { done, problems, failed: failures };
  }
}
