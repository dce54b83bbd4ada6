import type { ServiceRef } from "../../../base/mod.ts";
import type { Instance, Step } from "../../../plan/mod.ts";
import { isConflict, type ObservedSpec } from "../../../store/mod.ts";
import { freeRemovedClaims } from "../../services/claims/free_claims.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { isBeingDeleted } from "../../services/state/being_deleted.ts";
import { instancesOf, isRemoved, type ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import { isPartOf, type ItemRecords } from "./item_records.ts";
import type { PassMemory } from "./pass_types.ts";

/** The results of the last planning round that determine which removals are complete. */
export interface RemovalFacts extends Pick<PassMemory, "deleteChildren" | "pruneLastApplied"> {
  readonly items: readonly BuiltItem[];
  readonly records: ItemRecords;
  /** Steps that have not been completed. */
  readonly steps: readonly Step[];
}

/**
 * Finds this host's completed removals: tombstones whose plugin has no further steps and owns no resources. The ledger
 * is cleared before the acknowledgement is written, and claims are released afterwards. So a crash in between repeats
 * the acknowledgement, and never releases a claim that is still in use.
 */
export async function finishTombstones(
  context: EngineContext,
  state: ServiceState,
  facts: RemovalFacts,
): Promise<{
  readonly removed: ObservedSpec["removed"];
  /**
   * Releases claims, and completes the service's deletion if all instances are gone. Returns true if it was deleted.
   */
  readonly finish: (written: ObservedSpec) => Promise<boolean>;
}> {
  const { host, own } = context;
  const local = state.instances.filter((each) => each.host === host && each.want === "absent");
  const busy = new Set(facts.steps.map((step) => step.item));
  const gone: Instance[] = [];
  const cleared: string[] = [];
  for (const instance of local) {
    const ids = facts.items.map(({ item }) => item.id).filter((id) => isPartOf(id, instance.id));
    const isDone = ids.every((id) => {
      const { answer, problem, held } = facts.records.of(id);
      return answer !== undefined && !busy.has(id) && problem === undefined && held === undefined &&
        (answer.owned ?? []).length === 0 && (answer.phase ?? "absent") === "absent";
    });
    if (!isDone) continue;
    if (!instance.rests) cleared.push(...ids);
    gone.push(instance);
  }
  const keeping = facts.items.filter(({ item, plugin }) =>
    plugin.manifest.contract > 1 && gone.some(({ id, rests }) => !rests && isPartOf(item.id, id))
  );
  await context.hooks.run("beforeRelease", state.ref, cleared);
  await own.ledger.set(state.ref, cleared.map((item) => ({ item, resources: [] })));
  for (const instance of gone) {
    await context.fence.forget(state.ref, instance.id);
    if (isRemoved(state, instance)) continue;
    const data = { host, ...(instance.ejected && { ejected: true as const }) };
    await context.recorder.record({ ref: state.ref, item: instance.id, type: "removed", data });
  }
  return {
    removed: gone.map(({ id, epoch }) => ({ id, epoch })),
    async finish(written) {
      await freeRemovedClaims(context, state.ref, gone);
      if (await isBeingDeleted(context.store, state)) {
        return await completeDeletion(context, state, facts, written);
      }
      if (keeping.length > 0) await removeKept(context, state.ref, keeping);
      return false;
    },
  };
}

/** Whether an item is still wanted on a host. The target side of a relationship can be on any host. */
export function isWantedOn(host: string, item: string, instances: readonly Instance[]): boolean {
  return instances.some((each) =>
    each.want !== "absent" && isPartOf(item, each.id) &&
    (each.host === host || item.endsWith(".target"))
  );
}

/** Removes the service from shared storage if all hosts have acknowledged the removal of its instances. */
async function completeDeletion(
  context: EngineContext,
  state: ServiceState,
  { deleteChildren, pruneLastApplied }: RemovalFacts,
  written: ObservedSpec,
): Promise<boolean> {
  const { store, recorder } = context;
  const { ref } = state;
  if (!await isRemovedEverywhere(context, state, written)) return false;
  // Delete the children while the parent exists, so that a later service with the same name does not inherit them.
  await deleteChildren(state);
  try {
    await store.removeService(ref, state.graph);
  } catch (error) {
    // The service was deployed again, or another host deleted it first. The next pass handles both cases.
    if (isConflict(error)) return false;
    throw error;
  }
  await pruneLastApplied();
  await recorder.record({ ref, type: "deleted", data: {} });
  return true;
}

/**
 * Deletes the files that removed items keep in shared storage. Reads the newest graph first, so that items that have
 * moved or were deployed again keep their files.
 */
async function removeKept(
  { store }: EngineContext,
  ref: ServiceRef,
  items: readonly BuiltItem[],
): Promise<void> {
  const graph = await store.graph(ref).newest();
  const wanted = instancesOf(graph).filter(({ want }) => want !== "absent");
  for (const { item } of graph ? items : []) {
    if (!wanted.some(({ id }) => isPartOf(item.id, id))) await store.removeKept(ref, item.name);
  }
}

/**
 * Reads the other hosts' status again after this host's write. If two hosts acknowledge concurrently, at least one sees
 * both acknowledgements and completes the deletion.
 */
async function isRemovedEverywhere(
  { store, host: self }: EngineContext,
  state: ServiceState,
  written: ObservedSpec,
): Promise<boolean> {
  const observed = new Map([...state.observed, [self, written]]);
  const isGone = (each: Instance): boolean =>
    each.want === "absent" && isRemoved({ ...state, observed }, each);
  // Hosts that had not acknowledged come first, so that most calls end after one read.
  const ordered = state.instances.toSorted((a, b) => Number(isGone(a)) - Number(isGone(b)));
  for (const [host, instances] of Map.groupBy(ordered, ({ host }) => host)) {
    const found = host === self ? undefined : await store.observed(state.ref, host).read();
    if (found) observed.set(host, found);
    if (!instances.every(isGone)) return false;
  }
  return true;
}
