import { type Problem, problem } from "../../base/mod.ts";
import { type Clout, type Edge, hasType, type Vertex } from "../../clout/mod.ts";
import { dependencyType } from "./dependency_order.ts";

/**
 * Whether a relationship's source runs inside its target, and so has the target's replica count, hosts and indexes. The
 * relationship type must derive from Dependency and have the metadata `khutulun.follows: target`.
 */
export function isInside(edge: Pick<Edge, "metadata" | "types">): boolean {
  return edge.metadata.get("khutulun.follows") === "target" && hasType(edge, dependencyType);
}

export function insideEdges({ edges }: Vertex): readonly Edge[] {
  return edges.filter(isInside);
}

/** Returns the outermost node that contains a node. The outermost node determines the number of instances. */
export function outermost({ vertexes }: Clout, vertex: Vertex): Vertex {
  const passed = new Set([vertex]);
  for (const each of passed) {
    const [edge] = insideEdges(each);
    const around = edge && vertexes.get(edge.target);
    if (around === undefined || passed.has(around)) return each;
    passed.add(around);
  }
  return vertex;
}

/** Returns the problem that a node cannot run inside its target. */
export function insideProblem(vertex: Vertex, why: string): Problem {
  return problem("PLAN_FOLLOWS", {
    what: `Cannot run node "${vertex.id}" inside another`,
    where: { subject: vertex.id, ...(vertex.source && { position: vertex.source }) },
    why,
    fix: "Require one node that it runs in, such as a Container",
  });
}
