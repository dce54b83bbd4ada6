/** Finds the old replicas of a relationship's target. They keep their grants for as long as they serve. */
import { type Instance, replicaOfSlot, slotOf } from "../../../plan/mod.ts";
import { succeeds } from "./handovers.ts";

/** Returns the tombstones that an instance replaces after a move, a start-first update or a rename. */
export function replacedBy(instances: readonly Instance[], successor: Instance): Instance[] {
  return instances.filter((each) =>
    each.want === "absent" &&
    (each.handover ? each.handsOver && succeeds(successor, each) : hadId(each, successor.id))
  );
}

/** Whether a tombstone had this id while it ran. A start-first update gives the old replica another id, but keeps its slot. */
export function hadId(tombstone: Instance, id: unknown): boolean {
  return tombstone.surge === undefined
    ? tombstone.id === id
    : replicaOfSlot(slotOf(tombstone)) === id;
}
