/** Slots: the names of instances on their hosts. Start-first updates alternate between two slots, such as `web-0` and `web-0b`. */
import { SlotMap } from "../../base/mod.ts";
import type { Instance } from "./instance.ts";
import { linkKey, type PlacedGraph, targetOf } from "./links.ts";

export function slotOf({ id, slot }: Pick<Instance, "id" | "slot">): string {
  return slot ?? id;
}

export function slotsOn(instances: readonly Instance[], host: string): SlotMap {
  const slotted = instances.filter((each) => each.slot !== undefined && each.host === host);
  return new SlotMap(Object.fromEntries(slotted.map((each) => [each.id, slotOf(each)])));
}

/** Yields the slots for an id, in order of preference. No id ends with a letter, so different ids have different slots. */
export function* slotsFor(id: string): Generator<string, never> {
  for (let count = 0;; count++) yield id + "b".repeat(count);
}

/** Returns the id for which `slotsFor` yields a slot. */
export function replicaOfSlot(slot: string): string {
  return slot.replace(/b+$/, "");
}

/**
 * Exchanges the ids of the surge replicas of `nodes` with the ids of the replicas that they replace. Each instance keeps its
 * slot and its claims. The old replicas become surge replicas, so that a plan without surge replicas removes them.
 */
export function promoteSurges(
  { clout, instances }: PlacedGraph,
  nodes: ReadonlySet<string>,
): Instance[] {
  const live = new Map(
    instances.filter(({ want }) => want !== "absent").map((each) => [each.id, each]),
  );
  const partners = new Map<string, Instance>();
  for (const each of live.values()) {
    const old = each.replaces !== undefined && nodes.has(each.surge!) && live.get(each.replaces);
    if (old) partners.set(each.id, old).set(old.id, each);
  }
  return instances.map((each) => {
    const partner = each.want !== "absent" && partners.get(each.id);
    if (!partner) return each;
    const { replaces: _replaces, slot = each.id, surge: _surge, ...rest } = each;
    const { id, index, surge } = partner;
    // A default target depends on the index, so each target becomes explicit.
    const links = clout.vertexes.get(each.vertex)!.edges.flatMap((edge) => {
      const target = targetOf(each, edge, instances.filter(({ vertex }) => vertex === edge.target));
      return target ? [[linkKey(edge), (partners.get(target.id) ?? target).id]] : [];
    });
    return {
      ...{ ...rest, id, index },
      ...(slot !== id && { slot }),
      ...(surge !== undefined && { surge }),
      links: Object.fromEntries(links),
    };
  });
}
