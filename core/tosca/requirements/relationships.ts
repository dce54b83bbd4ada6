import type { YamlNode } from "../../yaml/mod.ts";
import type { Scope } from "../functions/scope.ts";
import type { Assignment } from "../nodes/demand.ts";
import { type GraphCapability, GraphEdge, type GraphNode } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { LazyValue, type LazyValues, lazyValuesOf } from "../nodes/lazy_value.ts";
import { withoutOmittedInputs } from "../nodes/omitted_inputs.ts";
import { parseExpression } from "../read/expression.ts";
import type { Entries } from "../read/grammar.ts";

/** Creates a relationship without adding it to the graph. */
export function makeEdge(
  service: Instantiation,
  assignment: Assignment,
  source: GraphNode,
  capability: GraphCapability,
  index: number = assignment.offset ?? 0,
): GraphEdge {
  const { requirement, relationship, relationshipType, written } = assignment;
  const { name } = requirement;
  const edge = new GraphEdge(
    name,
    index,
    source,
    capability,
    relationshipType,
    relationship,
    assignment.at,
    assignment.filters,
  );
  const { allocation, relationship: own } = written ?? {};
  const given = assignment.relationshipTemplate?.definition ?? own;
  edge.interfaces = given?.interfaces;
  const hasValues = relationship &&
    (relationship.properties.size > 0 || relationship.attributes.size > 0);
  if (!hasValues && !allocation) return edge;
  const scope = service.scopeOf(edge, source.template.toscaFile);
  if (hasValues) {
    const { properties, attributes } = relationship;
    edge.properties = lazyValuesOf(properties, given?.properties, scope, edge, "property");
    edge.attributes = lazyValuesOf(attributes, given?.attributes, scope, edge, "attribute");
  }
  if (allocation) edge.allocation = allocationSlots(service, allocation, edge, scope);
  return edge;
}

function allocationSlots(
  service: Instantiation,
  written: Entries<YamlNode>,
  edge: GraphEdge,
  scope: Scope,
): LazyValues {
  const { capability } = edge;
  const defined = capability.node.type.capabilities.get(capability.name)?.properties;
  const lazyValues = new Map<string, LazyValue>();
  for (const { name, value } of written.values()) {
    const schema = defined?.get(name)?.schema;
    const given = parseExpression(value, service.model.report);
    const expression = given && withoutOmittedInputs(given, service.omittedInputs);
    if (given && !expression) continue;
    const wanted = schema && { ...schema, clauses: [] };
    lazyValues.set(
      name,
      new LazyValue(`allocation "${name}"`, edge, expression, wanted, scope, "assigned"),
    );
  }
  return lazyValues;
}

/** Adds a relationship to the graph. */
export function connect(
  service: Instantiation,
  assignment: Assignment,
  source: GraphNode,
  capability: GraphCapability,
): void {
  const { name } = assignment.requirement;
  let edges = source.edges.get(name);
  if (!edges) source.edges.set(name, edges = []);
  const { offset } = assignment;
  const index = offset === undefined
    ? edges.length
    : offset + edges.filter(({ at }) => at === assignment.at).length;
  const edge = makeEdge(service, assignment, source, capability, index);
  edges.push(edge);
  capability.incoming.push(edge);
}

/** Undoes the last `connect` for a node's requirement. */
export function disconnect(assignment: Assignment, source: GraphNode): void {
  const edge = source.edges.get(assignment.requirement.name)!.pop()!;
  const { incoming } = edge.capability;
  incoming.splice(incoming.lastIndexOf(edge), 1);
}
