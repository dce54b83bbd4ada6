import { slotsOn } from "../../../plan/mod.ts";
import type { ServicesContext } from "../services_context.ts";
import type { ServiceState } from "../state/service_state.ts";
import type { ServiceSnapshot } from "./built_item.ts";
import { observedAttributes } from "./observed_attributes.ts";

/** Returns a snapshot of a stored service, with the plugin versions that the service was deployed with. */
export async function currentSnapshot(
  context: ServicesContext,
  state: ServiceState,
): Promise<ServiceSnapshot> {
  const { catalog, own, snapshots, store } = context;
  const { ref, asked, graph, instances } = state;
  const wanted = graph!.spec.serviceGeneration;
  const request = asked?.generation === wanted ? asked : await store.asked(ref).at(wanted) ?? asked;
  return await snapshots.make({
    ref,
    clout: graph!.spec.clout,
    instances,
    state,
    attributes: observedAttributes(state),
    owned: await own.ledger.of(ref, slotsOn(instances, context.host)),
    resolver: await catalog.pinned(ref.namespace, request?.spec.plugins ?? {}),
    artifacts: await snapshots.withSubstitutes(
      request ? await snapshots.artifactsOf(request.spec.template) : new Map(),
      graph!.spec.clout,
    ),
  }, "reserve");
}
