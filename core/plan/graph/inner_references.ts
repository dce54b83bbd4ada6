/** Qualifies the names of nodes and workflows in property values, which `flatten` leaves as the template has written them. */
import {
  type Clout,
  type Edge,
  hasType,
  Nesting,
  type Policy,
  type ValueMap,
} from "../../clout/mod.ts";

const connectionTypes = ["org.khutulun:1.0::Connection", "org.khutulun:1.0::Watch"];

/** The property of each policy type that names a node or a workflow. */
const references: readonly { type: string; property: string; kind: "node" | "workflow" }[] = [
  { type: "org.khutulun:1.0::HealthCheck", property: "port", kind: "node" },
  { type: "org.khutulun:1.0::Backup", property: "node", kind: "node" },
  { type: "org.khutulun:1.1::Offer", property: "created_by", kind: "node" },
  { type: "org.khutulun:1.1::Replication", property: "recovery", kind: "workflow" },
];

/** A name that matches nothing in the inner template stays unchanged, so a qualified name remains valid. */
export function withQualifiedReferences(clout: Clout): Clout {
  if (!clout.vertexes.values().some(({ substitution }) => substitution)) return clout;
  const nesting = new Nesting(clout);
  const known = {
    node: new Set(clout.vertexes.values().map(({ name }) => name)),
    workflow: new Set(clout.service.workflows?.map(({ name }) => name)),
  };

  const qualifyPolicy = (policy: Policy): Policy => {
    const reference = references.find(({ type }) => hasType(policy, type));
    if (reference === undefined) return policy;
    const { property, kind } = reference;
    const name = qualify(
      policy.properties.get(property),
      nesting.prefixOf(policy.name),
      known[kind],
    );
    return name ? { ...policy, properties: replace(policy.properties, property, name) } : policy;
  };

  // The port belongs to the target, which may be in another template than the source.
  const qualifyEdge = (edge: Edge): Edge => {
    const target = clout.vertexes.get(edge.target);
    if (!target || !connectionTypes.some((type) => hasType(edge, type))) return edge;
    const used = new Set(
      target.edges.flatMap((each) => clout.vertexes.get(each.target)?.name ?? []),
    );
    const name = qualify(edge.properties.get("port_name"), nesting.prefixOf(target.name), used);
    if (name === undefined) return edge;
    return {
      ...edge,
      properties: replace(edge.properties, "port_name", name),
      attributes: replace(edge.attributes, "port_name", name),
    };
  };

  const vertexes = [...clout.vertexes]
    .map(([id, vertex]) => [id, { ...vertex, edges: vertex.edges.map(qualifyEdge) }] as const);
  const policies = clout.service.policies.map(qualifyPolicy);
  return { service: { ...clout.service, policies }, vertexes: new Map(vertexes) };
}

function qualify(name: unknown, prefix: string, known: ReadonlySet<string>): string | undefined {
  return typeof name === "string" && known.has(prefix + name) ? prefix + name : undefined;
}

function replace(values: ValueMap, key: string, name: string): ValueMap {
  return values.has(key) ? new Map(values).set(key, name) : values;
}
