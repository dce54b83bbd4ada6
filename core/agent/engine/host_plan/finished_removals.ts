/**
 * A tombstone stays in the graph until the service's next change, and its plugin is asked to remove it in every pass. The server of a
 * served plugin may leave the host once the removal is acknowledged, so the agent gives these responses itself.
 */
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import { isRemoved } from "../../services/state/service_state.ts";
import type { PluginResponses } from "./plugin_responses.ts";

export function finishedRemovals(
  { instances, state }: ServiceSnapshot,
  removals: readonly BuiltItem[],
  host: string,
): PluginResponses {
  const served = removals.filter(({ item, plugin }) =>
    plugin.manifest.servedBy !== undefined && item.owned.length === 0
  );
  const here = served.length > 0 ? instances.filter((each) => each.host === host) : [];
  const removed = here.filter((each) => each.want === "absent" && state && isRemoved(state, each));
  // The id of a relationship's item starts with the id of its source, which may be on another host.
  const finished = served.map(({ item }) => item.id).filter((item) =>
    removed.some(({ id }) =>
      removed.length === here.length || item === id || item.startsWith(`${id}.`)
    )
  );
  const responses = new Map(
    finished.map((id) => [id, { id, phase: "absent", owned: [] } as const]),
  );
  return { responses, steps: [], problems: new Map() };
}
