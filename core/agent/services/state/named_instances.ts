import { fail, formatServiceRef, type ProblemCode, type ServiceRef } from "../../../base/mod.ts";
import { type Clout, Nesting } from "../../../clout/mod.ts";
import { type Instance, partsOfInstanceId } from "../../../plan/mod.ts";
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

/**
 * Fails if `name` is a substituted node, and lists its inner instances.
 *
 * @param candidates The ids that the command accepts.
 */
export function refuseSubstituted(
  code: ProblemCode,
  service: Pick<ServiceState, "graph" | "ref"> | {
    readonly clout: Clout;
    readonly ref: ServiceRef;
  },
  name: string | undefined,
  candidates: readonly string[],
): void {
  const clout = "clout" in service ? service.clout : service.graph?.spec.clout;
  if (clout === undefined || name === undefined || candidates.includes(name)) return;
  const nodes = [...clout.vertexes.values()].filter((it) => it.substitution && it.name === name);
  if (nodes.length === 0) return;
  const nesting = new Nesting(clout);
  const inner = new Set(nodes.flatMap((each) => nesting.implementation(each)).map((it) => it.name));
  const ids = new Set(
    candidates.filter((id) => inner.has(id) || inner.has(partsOfInstanceId(id).node)),
  );
  fail(code, {
    what: `Service "${formatServiceRef(service.ref)}" has no instance "${name}"`,
    why: `The node "${name}" is substituted, so only its inner nodes have instances`,
    fix: ids.size > 0
      ? `Name one of: ${[...ids].join(", ")}`
      : `Name another node. The command applies to no instance of ${[...inner].join(", ")}`,
  });
}
