import type { Instance } from "../../../plan/mod.ts";
import type { HostFacts } from "../../../plugin/mod.ts";
import { hasScripts } from "../state/edge_scripts.ts";
import { edgeItemId } from "../state/evaluation.ts";
import { instanceKey, type Link, wire, type Wiring } from "../state/wiring.ts";
import type { BuiltItem, ServiceSnapshot } from "./built_item.ts";
import { buildItems } from "./items.ts";

/** Items on another host that local items depend on. */
interface RemoteDependencies {
  /** The facts about the remote host that plugins need to predict attributes. */
  readonly host: HostFacts;
  readonly items: readonly BuiltItem[];
}

/**
 * Returns the remote dependencies of a host's items that have no observed attributes yet. Their attributes can be
 * predicted from placement and claims, so the host need not wait for the remote host's report.
 */
export function remoteDependencies(
  snapshot: ServiceSnapshot,
  host: HostFacts,
): readonly RemoteDependencies[] {
  const { addresses, attributes, instances } = snapshot;
  if (instances.every((each) => each.host === host.id)) return [];
  const wiring = wire(snapshot.clout, instances);
  const local = instances.filter((each) => each.host === host.id && each.want !== "absent");
  // A script on the target's host may read its source and its relationship, whose host waits for that script.
  const scripted = local.flatMap((each) => wiring.incoming.get(instanceKey(each)) ?? [])
    .filter(({ edge }) => hasScripts(edge, "target"));
  const needed = [
    ...reachedFrom(wiring, [...local, ...scripted.map(({ source }) => source)]),
    ...scripted.map(sourceSideOf),
  ];
  const unknown = needed.filter((each) =>
    each.host !== host.id && each.want !== "absent" && addresses.has(each.host) &&
    Object.keys(attributes.get(each.id) ?? {}).length === 0
  );
  return [...Map.groupBy(unknown, (each) => each.host)].map(([id, remoteItems]) => {
    const remoteHost: HostFacts = { ...host, id, address: addresses.get(id)!, facts: {} };
    const ids = new Set(remoteItems.map((each) => each.id));
    // The local ledger does not apply to the remote host.
    const items = buildItems({ ...snapshot, owned: new Map() }, remoteHost);
    return { host: remoteHost, items: items.filter(({ item }) => ids.has(item.id)) };
  });
}

function sourceSideOf({ id, source }: Link): Pick<Instance, "id" | "host" | "want"> {
  return { id: edgeItemId(id, "source"), host: source.host, want: source.want };
}

/** Returns the instances and their transitive dependencies. */
function reachedFrom({ outgoing }: Wiring, instances: readonly Instance[]): Instance[] {
  const reached = new Set(instances);
  // Iterating a `Set` also visits the elements that are added during the loop.
  for (const each of reached) {
    for (const { target } of outgoing.get(instanceKey(each)) ?? []) reached.add(target);
  }
  return [...reached];
}
