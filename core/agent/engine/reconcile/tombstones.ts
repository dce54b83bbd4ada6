import type { ServiceRef } from "../../../base/mod.ts";
import type { Instance, Step } from "../../../plan/mod.ts";
import type { ObservedSpec } from "../../../store/mod.ts";
import { freeRemovedClaims } from "../../services/claims/free_claims.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { isBeingDeleted } from "../../services/state/being_deleted.ts";
import { isOfScripts } from "../../services/state/edge_scripts.ts";
import { teardownAcknowledgement } from "../../services/state/handovers.ts";
import { instancesOf, isRemoved } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import { targetOfItem } from "../host_plan/repeated_setups.ts";
import { isPartOf } from "./item_records.ts";
import type { PassState } from "./pass_state.ts";
import { completeDeletion } from "./service_deletion.ts";

/**
 * Finds this host's completed removals: tombstones whose plugin has no further steps and owns no resources. The ledger
 * is cleared before the acknowledgement is written, and claims are released afterwards. So a crash in between repeats
 * the acknowledgement, and never releases a claim that is still in use.
 */
export async function finishTombstones(
  pass: PassState,
  pending: readonly Step[],
): Promise<{
  readonly removed: ObservedSpec["removed"];
  /** The items that no longer own anything on this host. */
  readonly released: readonly string[];
  /** The acknowledgements for the removed programs that still serve, and whose relationships are torn down. */
  readonly tornDown: readonly string[];
  /**
   * Releases claims, and completes the service's deletion if all instances are gone. Returns true if it was deleted.
   */
  readonly finish: (written: ObservedSpec) => Promise<boolean>;
}> {
  const { context, items, records, subject: { state } } = pass;
  const { host, own } = context;
  const local = state.instances.filter((each) => each.host === host && each.want === "absent");
  const busy = new Set(pending.map((step) => step.item));
  // The scripts of a relationship to a removed target are items of the source.
  const teardowns = items.filter(({ item: { id, want } }) =>
    want === "absent" && isOfScripts(id) &&
    (busy.has(id) || records.has(id, "busy") || records.has(id, "problem"))
  );
  const isTearingDown = pass.subject.hasLeavingScripts || teardowns.length > 0;
  const gone: Instance[] = [];
  const cleared: string[] = [];
  for (const instance of local) {
    // The target side of a relationship stays with its target if the source has moved away.
    const parts = items.map(({ item }) => item)
      .filter(({ id, want }) => want === "absent" && isPartOf(id, instance.id));
    const ids = parts.map(({ id }) => id);
    const isDone = parts.every(({ id, owned }) => {
      const { answer, problem, held } = records.of(id);
      if (problem !== undefined) return false;
      // A pass that postpones its removals has no response for them. That does not revoke an acknowledgement.
      if (answer === undefined) return isRemoved(state, instance) && owned.length === 0;
      return !busy.has(id) && held === undefined &&
        (answer.owned ?? []).length === 0 && (answer.phase ?? "absent") === "absent";
    });
    // A relationship that orders no stop would otherwise lose its failed teardown together with the service.
    const awaitsTeardown = instance.handover?.hasTeardown
      ? isTearingDown
      : state.asked?.spec.deleting &&
        teardowns.some(({ item }) => targetOfItem(item) === instance.id);
    if (!isDone || awaitsTeardown && !isRemoved(state, instance)) continue;
    if (!instance.rests) cleared.push(...ids);
    gone.push(instance);
  }
  const keeping = items.filter(({ item, plugin }) =>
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
    released: cleared,
    tornDown: local.filter((each) =>
      !isTearingDown && each.handsOver && each.handover?.precedes.length && !gone.includes(each)
    ).map(teardownAcknowledgement),
    async finish(written) {
      await freeRemovedClaims(context, state.ref, gone);
      if (await isBeingDeleted(context.store, state)) {
        return await completeDeletion(pass, written);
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
