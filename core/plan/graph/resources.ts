import { type Problem, problem } from "../../base/mod.ts";
import type { Clout, Vertex } from "../../clout/mod.ts";
import type { Resources } from "../placement/inventory.ts";
import { machineSize } from "./machines.ts";
import { number } from "./values.ts";
import { isWorkload } from "./node_kinds.ts";

/** Maps each resource request property to its limit property. */
const limits = { memory: "memory_limit", cpus: "cpu_limit" } as const;

type Resource = keyof typeof limits;

/** Returns the amount of a resource to reserve for an instance: the request, capped by the limit. */
function reservedAmount(vertex: Pick<Vertex, "properties" | "types">, resource: Resource): number {
  return Math.min(number(vertex.properties.get(resource)) ?? 0, limitOf(vertex, resource));
}

/** Only workloads have limits. Other types may use the same property names with another meaning. */
function limitOf(vertex: Pick<Vertex, "properties" | "types">, resource: Resource): number {
  return (isWorkload(vertex) && number(vertex.properties.get(limits[resource]))) || Infinity;
}

/** Warns about nodes whose resource request exceeds their limit, because one of the two values is a mistake. */
export function resourceLimitWarnings({ vertexes }: Clout): readonly Problem[] {
  return [...vertexes.values()].flatMap((vertex) =>
    (["memory", "cpus"] as const).flatMap((name) => {
      const limit = limits[name];
      const [wanted, most] = [name, limit].map((each) => vertex.properties.get(each));
      if ((number(wanted) ?? 0) <= limitOf(vertex, name)) return [];
      return [problem("PLAN_LIMIT", {
        severity: "warning",
        what: `Node "${vertex.id}" requests more resources than its limit allows`,
        where: { subject: vertex.id, ...(vertex.source && { position: vertex.source }) },
        why: `"${name}" is ${wanted}, but "${limit}" is ${most}: only the limit is reserved`,
        fix: `Raise "${limit}", or lower "${name}"`,
      })];
    })
  );
}

/**
 * Returns the resources to reserve for one instance of a node: its `cpus` and `memory` properties, capped by its
 * limits. For a Compute node, returns the size of the machine.
 */
export function requestsOf(
  vertex: Pick<Vertex, "capabilities" | "properties" | "types">,
): Required<Resources> {
  const { cpus, memoryBytes } = machineSize(vertex) ?? {
    cpus: reservedAmount(vertex, "cpus"),
    memoryBytes: reservedAmount(vertex, "memory"),
  };
  return { cpus: cpus ?? 0, memoryBytes: memoryBytes ?? 0 };
}
