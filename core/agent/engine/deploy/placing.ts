import type { Problem } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { type HostInventory, requestsOf, type ServicePlanInput } from "../../../plan/mod.ts";
import { heldData } from "../../services/data/held_data.ts";
import type { ArtifactIndex } from "../../services/items/snapshots.ts";
import type { Realisers } from "../../services/packages/realisers.ts";
import { isRemoved, type ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import { askNeeds } from "../host_plan/placement_needs.ts";
import type { InventoryOptions } from "./inventory.ts";

/** The input of placement, except for the hosts. */
export type Placing = Omit<ServicePlanInput, "hosts">;

/** The parts of a request that affect placement, other than the graph. */
export type PlacingChange = Pick<
  ServicePlanInput,
  | "restart"
  | "revisions"
  | "restores"
  | "sentTo"
  | "moves"
  | "unbound"
  | "stops"
  | "forget"
  | "scale"
  | "isAsBefore"
>;

export interface PlacingRequest {
  readonly state: ServiceState;
  readonly realisers: Realisers;
  readonly comparable: Clout | undefined;
  readonly clout: Clout;
  readonly artifacts: ArtifactIndex;
  readonly change: PlacingChange;
  /** For what-if plans: returns a hypothetical inventory to use instead of the real hosts. */
  readonly suppose?: (
    hosts: readonly HostInventory[],
    countsRequests: boolean,
  ) => readonly HostInventory[];
}

/** Asks plugins for each node's claims. Returns the placement input, and the options for taking the host inventory. */
export async function askPlacing(
  context: EngineContext,
  { state, realisers, comparable, clout, artifacts, change }: PlacingRequest,
): Promise<{
  readonly placing: Placing;
  readonly inventory: InventoryOptions;
  readonly problems: readonly Problem[];
}> {
  const { ref, graph } = state;
  const { needs, unitCommands, problems } = await askNeeds(
    context,
    ref,
    clout,
    realisers,
    artifacts,
  );
  const placing: Placing = {
    ref,
    baseGeneration: graph?.generation ?? 0,
    clout,
    comparable,
    ...(graph && { before: { clout: graph.spec.clout, instances: state.instances } }),
    resolvePlugin: (vertex, delegate) => {
      const found = delegate === undefined
        ? realisers.forNode(vertex.types)
        : realisers.named(delegate);
      return found && { plugin: found.manifest.name, digest: found.digest };
    },
    needs,
    held: heldData(state),
    removed: removals(state),
    ...change,
  };
  const inventory: InventoryOptions = {
    commands: [...needs.values()].flatMap((each) => each.commands),
    unitCommands,
    plugins: realisers.all,
    listeners: [...needs.values()].some(({ claims }) => claims.length > 0),
    ...(asksForResources(clout) && { requests: { except: ref } }),
  };
  return { placing, inventory, problems };
}

/** Returns the removals that hosts have acknowledged. */
export function removals(state: ServiceState): { id: string; epoch: number; host: string }[] {
  return state.instances.filter((each) => each.want === "absent" && isRemoved(state, each))
    .map(({ id, epoch, host }) => ({ id, epoch, host }));
}

function asksForResources({ vertexes }: Clout): boolean {
  return [...vertexes.values()].some((vertex) => {
    const { cpus, memoryBytes } = requestsOf(vertex);
    return cpus > 0 || memoryBytes > 0;
  });
}
