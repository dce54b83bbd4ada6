import { Redactor } from "../../../base/mod.ts";
import { secretInputValues } from "../../../clout/mod.ts";
import type { ServicePlan } from "../../../plan/mod.ts";
import type { EngineContext } from "../engine_context.ts";
import { withCurrentListeners } from "./current_listeners.ts";
import { planOnSuitableHosts } from "./host_requirements.ts";
import { takeInventory } from "./inventory.ts";
import { withLocalClients } from "./local_clients.ts";
import { type PlacementRequest, planWithKeptData, preparePlacement } from "./placement.ts";
import { returningData } from "../../services/data/kept_data.ts";

/** Assigns instances to hosts. */
export async function placeGraph(
  context: EngineContext,
  graph: PlacementRequest,
): Promise<ServicePlan> {
  const { placing, inventory, requirements, problems } = await preparePlacement(
    context,
    graph,
  );
  const recorded = await takeInventory(context, inventory);
  const known = await withCurrentListeners(context, recorded, placing.needs?.values() ?? []);
  const supposed = graph.suppose?.(known, inventory.requests !== undefined) ?? known;
  const hosts = await withLocalClients(context, placing.ref, graph.clout, supposed);
  const kept = await returningData(context.store, graph.state, graph.clout);
  const plan = await planWithKeptData(
    { ...placing, hosts },
    kept,
    (input) => planOnSuitableHosts(context, input, requirements),
  );
  const redactor = new Redactor(secretInputValues([graph.clout]));
  return { ...plan, problems: redactor.view([...problems, ...plan.problems]) };
}
