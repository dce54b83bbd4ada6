import type { Item } from "../../../plugin/mod.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import { isOfScripts, isWantedAnywhere, linkOfScripts } from "../../services/state/edge_scripts.ts";
import { hadId, replacedBy } from "../../services/state/replaced_targets.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { wire } from "../../services/state/wiring.ts";
import type { EngineContext } from "../engine_context.ts";
import { appliedItems } from "./applied_items.ts";
import { targetOfItem } from "./repeated_setups.ts";

/**
 * Returns the relationship scripts that ran on this host and that a pass undoes, before their target stops:
 *
 * - The relationship is not in the graph any more. If the source instance is stopping, the scripts are undone after it has stopped.
 * - A replica on another host replaces the target. The old replica keeps its grants for as long as it serves.
 */
export async function orphanedScripts(
  { catalog, host, own, planner }: EngineContext,
  { ref, graph, instances }: ServiceState,
  snapshot: ServiceSnapshot,
): Promise<readonly BuiltItem[]> {
  const owning = [...snapshot.owned].filter(([id, owned]) => owned.length > 0 && isOfScripts(id));
  if (owning.length === 0) return [];
  const wiring = wire(snapshot.clout, instances);
  const known = new Set(planner.items(snapshot).map(({ item }) => item.id));
  const ids = new Set(owning.map(([id]) => id).filter((id) => !known.has(id)));
  const applied = ids.size > 0 ? await own.placements(ref).read() : undefined;
  // Ignore a graph that is older than the last-applied generation, because the directory listing was stale.
  if (applied === undefined || graph === undefined || graph.generation < applied.generation) {
    return [];
  }
  const left: BuiltItem[] = [];
  for (const { item, plugin } of appliedItems(applied).filter(({ item }) => ids.has(item.id))) {
    // The graph may lack the relationship, or lead it to another replica, so only the scripts' input names the target.
    const target = targetOfItem(item);
    const link = isWantedAnywhere(item.id, wiring) ? linkOfScripts(item.id, wiring) : undefined;
    const replaced = link && instances.filter(({ want }) => want !== "absent")
      .filter((each) => each === link.target || each.id === target)
      .flatMap((each) => replacedBy(instances, each))
      .find((each) => each.host === host && hadId(each, target));
    if (link && !replaced) continue;
    const sources = instances.filter(({ id }) => item.id.startsWith(`${id}.`));
    const isStopping = sources.length > 0 && sources.every(({ want }) => want !== "running");
    const leaving = replaced
      ? [replaced]
      : instances.filter(({ id, want }) => id === target && want === "absent");
    left.push({
      item: { ...item, want: "absent", owned: snapshot.owned.get(item.id) as Item["owned"] },
      plugin: await catalog.find(ref.namespace, plugin.name, plugin.digest),
      needs: leaving.flatMap(({ id }) => known.has(id) ? id : []),
      remoteUsers: isStopping ? [sources[0].id] : [],
      ...(replaced && !isStopping && { removedWith: replaced.id }),
    });
  }
  return left;
}
