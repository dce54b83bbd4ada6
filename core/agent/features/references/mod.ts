/** Maintains the reference index. `services/references/` has the lookups. */
import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { indexNextGraph } from "../../services/references/index_graph.ts";
import { rebuildController } from "./rebuild_index.ts";

export function referencesFeature(kernel: Kernel) {
  return {
    controllers: [rebuildController(kernel)],
    deployHooks: { reserve: ({ clout, state }) => indexNextGraph(kernel.store, state, clout) },
  } satisfies Feature;
}
