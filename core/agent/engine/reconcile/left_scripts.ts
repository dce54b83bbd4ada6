import type { Item } from "../../../plugin/mod.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import { isOfScripts, isWantedAnywhere } from "../../services/state/edge_scripts.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { wire } from "../../services/state/wiring.ts";
import type { EngineContext } from "../engine_context.ts";
import { madeIn } from "../host_plan/former_items.ts";

/**
 * Returns the relationship scripts that ran on this host but whose relationship is not in the graph any more. If the
 * source instance is stopping, the scripts are undone after it has stopped.
 */
export async function leftScripts(
  { catalog, own, planner }: Pick<EngineContext, "catalog" | "own" | "planner">,
  { ref, graph, instances }: ServiceState,
  snapshot: ServiceSnapshot,
): Promise<readonly BuiltItem[]> {
  const owning = [...snapshot.owned].filter(([id, owned]) => owned.length > 0 && isOfScripts(id));
  if (owning.length === 0) return [];
  const wiring = wire(snapshot.clout, instances);
  const known = new Set(planner.items(snapshot).map(({ item }) => item.id));
  const ids = new Set(
    owning.map(([id]) => id).filter((id) => !known.has(id) && !isWantedAnywhere(id, wiring)),
  );
  const made = ids.size > 0 ? await own.placements(ref).read() : undefined;
  // Ignore a graph that is older than the last-applied generation, because the directory listing was stale.
  if (made === undefined || graph === undefined || graph.generation < made.generation) return [];
  const all = madeIn(made).filter(({ item }) => ids.has(item.id));
  return await Promise.all(all.map(async ({ item, plugin }): Promise<BuiltItem> => {
    const sources = instances.filter(({ id }) => item.id.startsWith(`${id}.`));
    const isStopping = sources.length > 0 && sources.every(({ want }) => want !== "running");
    return {
      item: { ...item, want: "absent", owned: snapshot.owned.get(item.id) as Item["owned"] },
      plugin: await catalog.find(ref.namespace, plugin.name, plugin.digest),
      needs: [],
      remoteUsers: isStopping ? [sources[0].id] : [],
    };
  }));
}
