import type { Store } from "../../../store/mod.ts";
import type { ServiceState } from "./service_state.ts";

/**
 * Whether hosts take a service away: its graph is that of a deletion. No host acts on a wish that was written without a graph, be it to
 * delete the service or to have it again.
 */
export async function isBeingDeleted(
  store: Pick<Store, "asked">,
  { ref, asked, graph }: Pick<ServiceState, "ref" | "asked" | "graph">,
): Promise<boolean> {
  if (asked === undefined || graph === undefined) return false;
  const { serviceGeneration } = graph.spec;
  const wish = asked.generation === serviceGeneration
    ? asked
    : await store.asked(ref).at(serviceGeneration);
  return (wish ?? asked).spec.deleting ?? false;
}
