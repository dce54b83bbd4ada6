import type { Instance } from "../../../plan/mod.ts";
import type { HostFacts } from "../../../plugin/mod.ts";
import { placeOf, wire } from "../state/wiring.ts";
import type { BuiltItem, ServiceSnapshot } from "./built_item.ts";
import { buildItems } from "./items.ts";

/** Items of another host that items of this one lead to. */
export interface FarEnds {
  /** That host, as far as plugins have to know it to say where an item is placed. */
  readonly host: HostFacts;
  readonly items: readonly BuiltItem[];
}

/**
 * Returns what items of a host lead to on other hosts, as far as nothing has been observed of it yet. What follows from places
 * and claims is known as soon as these are: nobody has to wait for another host to say so.
 */
export function farEnds(snapshot: ServiceSnapshot, host: HostFacts): readonly FarEnds[] {
  const { addresses, attributes, instances } = snapshot;
  if (instances.every((each) => each.host === host.id)) return [];
  const unknown = reachedFrom(snapshot, host.id).filter((each) =>
    each.host !== host.id && each.want !== "absent" && addresses.has(each.host) &&
    Object.keys(attributes.get(each.id) ?? {}).length === 0
  );
  return [...Map.groupBy(unknown, (each) => each.host)].map(([id, there]) => {
    const far: HostFacts = { ...host, id, address: addresses.get(id)!, facts: {} };
    const ids = new Set(there.map((each) => each.id));
    // What this host's ledger says is of this host.
    const items = buildItems({ ...snapshot, owned: new Map() }, far);
    return { host: far, items: items.filter(({ item }) => ids.has(item.id)) };
  });
}

/** Returns the instances that those of a host lead to, and those that these lead to in turn. */
function reachedFrom({ clout, instances }: ServiceSnapshot, host: string): Instance[] {
  const { outgoing } = wire(clout, instances);
  const reached = new Set(
    instances.filter((each) => each.host === host && each.want !== "absent"),
  );
  // A set is gone over with what is added to it meanwhile.
  for (const each of reached) {
    for (const { target } of outgoing.get(placeOf(each)) ?? []) reached.add(target);
  }
  return [...reached];
}
