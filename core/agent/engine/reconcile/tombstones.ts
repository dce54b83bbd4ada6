import type { ServiceRef } from "../../../base/mod.ts";
import type { Instance, Step } from "../../../plan/mod.ts";
import { isConflict, type ObservedSpec } from "../../../store/mod.ts";
import { freeRemovedClaims } from "../../services/claims/free_claims.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { isBeingDeleted } from "../../services/state/being_deleted.ts";
import { instancesOf, isRemoved, type ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import type { ItemRecords } from "./item_records.ts";
import type { PassMemory } from "./pass_types.ts";

/** What the last round of a pass said of what is to go. */
export interface RemovalFacts extends Pick<PassMemory, "deleteChildren" | "forgetMade"> {
  readonly items: readonly BuiltItem[];
  readonly records: ItemRecords;
  /** Steps that were still to be done. */
  readonly steps: readonly Step[];
}

/**
 * Finds out which of this host's tombstones are done: the plugin has nothing left to do for them and nothing that it owns.
 *
 * The ledger is emptied before the acknowledgement is written, and claims are freed after it: a crash in between
 * acknowledges again, and never frees what may still be held.
 */
export async function finishTombstones(
  context: EngineContext,
  state: ServiceState,
  facts: RemovalFacts,
): Promise<{
  readonly removed: readonly { readonly id: string; readonly epoch: number }[];
  /** Frees claims, and removes the service where it is to go and all of it has. Returns whether it is gone. */
  readonly finish: (written: ObservedSpec) => Promise<boolean>;
}> {
  const { host, own } = context;
  const mine = state.instances.filter((each) => each.host === host && each.want === "absent");
  const busy = new Set(facts.steps.map((step) => step.item));
  const gone: Instance[] = [];
  const cleared: string[] = [];
  for (const instance of mine) {
    const ids = facts.items.filter(({ item }) => isPartOf(item.id, instance.id)).map(({ item }) =>
      item.id
    );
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
    if (!isRemoved(state, instance)) {
      await context.recorder.record({
        ref: state.ref,
        item: instance.id,
        type: "removed",
        data: { host, ...(instance.ejected && { ejected: true as const }) },
      });
    }
  }
  return {
    removed: gone.map(({ id, epoch }) => ({ id, epoch })),
    finish: (written) => finish(context, state, { gone, keeping, written, ...facts }),
  };
}

/** Whether a host is still to have an item. The far side of an edge is not where the instance is that it belongs to. */
export function isWantedOn(host: string, item: string, instances: readonly Instance[]): boolean {
  return instances.some((each) =>
    each.want !== "absent" && isPartOf(item, each.id) &&
    (each.host === host || item.endsWith(".target"))
  );
}

/** Whether an item is an instance or one of its edges. */
export function isPartOf(item: string, instance: string): boolean {
  return item === instance || item.startsWith(`${instance}.`);
}

async function finish(
  context: EngineContext,
  state: ServiceState,
  { gone, keeping, written, deleteChildren, forgetMade }: RemovalFacts & {
    readonly gone: readonly Instance[];
    readonly keeping: readonly BuiltItem[];
    readonly written: ObservedSpec;
  },
): Promise<boolean> {
  const { store, recorder } = context;
  const { ref } = state;
  await freeRemovedClaims(context, ref, gone);
  if (!await isBeingDeleted(store, state)) {
    if (keeping.length > 0) await removeKept(context, ref, keeping);
    return false;
  }
  const after = { ...state, observed: await observedNow(context, state, written) };
  const isGone = state.instances.every((each) => each.want === "absent" && isRemoved(after, each));
  if (!isGone) return false;
  // While their parent is there: a later service of its name has nothing to do with them.
  await deleteChildren(state);
  try {
    await store.removeService(ref, state.graph);
  } catch (error) {
    // Somebody wants the service again, or another host was faster: the next pass sees.
    if (isConflict(error)) return false;
    throw error;
  }
  await forgetMade();
  await recorder.record({ ref, type: "deleted", data: {} });
  return true;
}

/**
 * Deletes what items have on the share that have gone for good. What has moved keeps it, and so does what is wanted again by now:
 * the graph that this pass is about may be older than what another host has written there.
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
 * Returns what the hosts have observed by now, ours being written: of two that acknowledge at the same moment one sees both, and
 * completes the deletion.
 */
async function observedNow(
  { store, host }: EngineContext,
  { ref, instances, observed }: ServiceState,
  written: ObservedSpec,
): Promise<Map<string, ObservedSpec>> {
  const now = new Map([...observed, [host, written]]);
  for (const other of new Set(instances.map((each) => each.host))) {
    const found = other === host ? undefined : await store.observed(ref, other).read();
    if (found) now.set(other, found);
  }
  return now;
}
