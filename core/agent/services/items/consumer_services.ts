import { mapConcurrently, type ServiceRef } from "../../../base/mod.ts";
import { externalNodesIn } from "../../../plan/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { type Presence, readServiceState, type ServiceState } from "../state/service_state.ts";

const readsMax = 16;

interface Sources {
  readonly store: Store;
  readonly presence: Presence;
  /** Handles an error in reading one service. If the handler does not throw, the service is skipped. */
  readonly onError?: (error: unknown) => undefined;
}

/** Reads the other services that refer to a node of this service. This reads every graph in the namespace. */
export async function readConsumerServices(
  ref: ServiceRef,
  { store, presence, onError }: Sources,
): Promise<ServiceState[]> {
  const others = (await store.services(ref.namespace)).filter(({ service }) =>
    service !== ref.service
  );
  const read = async (other: ServiceRef): Promise<ServiceState | undefined> => {
    const graph = await store.graph(other).listed();
    const named = graph ? [...externalNodesIn(graph.spec.clout).values()] : [];
    const isConsumer = named.some(({ service }) => service === ref.service);
    return isConsumer ? await readServiceState(store, other, presence) : undefined;
  };
  const states = await mapConcurrently(others, readsMax, (other) => read(other).catch(onError));
  return states.flatMap((state) => state?.graph === undefined ? [] : [state]);
}
