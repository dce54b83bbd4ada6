import type { Instance } from "../../../plan/mod.ts";
import type { ServiceState } from "./service_state.ts";

/** Returns the replicas of the node `name`. The list is empty if there is no such node, or if an instance has that id. */
export function replicasNamed({ graph, instances }: ServiceState, name: string): Instance[] {
  if (instances.some(({ id }) => id === name)) return [];
  return instances.filter(({ vertex, want }) =>
    want !== "absent" && graph?.spec.clout.vertexes.get(vertex)?.name === name
  );
}

/** Replaces the names of nodes with the ids of their replicas, without the extra replicas of an update. */
export function expandNodeNames(state: ServiceState, names: readonly string[]): string[] {
  return names.flatMap((name) => {
    const replicas = replicasNamed(state, name).filter(({ surge }) => surge === undefined);
    return replicas.length > 0 ? replicas.map(({ id }) => id) : [name];
  });
}
