import type { GraphEdge, GraphNode } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";

/** The maximum number of nodes that a message lists. */
const shownMax = 8;

/**
 * Warns about relationships of a substituted node that are not mapped to any inner node (TOSCA 2.0, sections 15.4 and
 * 15.5). The specification allows this, but the relationships have no effect.
 */
export function warnOfUnmapped(
  inner: Instantiation,
  node: GraphNode,
  capabilities: ReadonlyMap<string, unknown>,
): void {
  const mappings = inner.parts.definition.substitution_mappings;
  if (mappings && inner.model.report.hasErrorIn(mappings.at)) return;
  const left = inner.outerTargets?.left ?? [];
  for (const [name, edges] of Map.groupBy(left, (each) => each.name)) {
    const all = node.edges.get(name)!.length;
    warn(inner, edges[0], {
      what: `Cannot connect the substitution of ${node.label} to ${
        shown(edges.map(({ target }) => target.id))
      }`,
      why: edges.length === all
        ? `"${inner.parts.toscaFile.path}" maps the requirement "${name}" to none of its nodes`
        : `"${inner.parts.toscaFile.path}" takes ${
          all - edges.length
        } of ${all} targets of "${name}"`,
      fix:
        `Remove the target, or add a mapping to the substituting template: requirements: [ ${name}: [ TEMPLATE, REQUIREMENT ] ]`,
    });
  }
  for (const { name, incoming } of node.capabilities.values()) {
    if (incoming.length === 0 || capabilities.has(name)) continue;
    warn(inner, incoming[0], {
      what: `Cannot connect ${
        shown(incoming.map(({ source }) => source.id))
      } to the substitution of ${node.label}`,
      why: `"${inner.parts.toscaFile.path}" maps the capability "${name}" to none of its nodes`,
      fix:
        `Add a mapping to the substituting template: capabilities: { ${name}: [ TEMPLATE, CAPABILITY ] }`,
    });
  }
}

function warn(
  { model }: Instantiation,
  { at, name }: GraphEdge,
  finding: { readonly what: string; readonly why: string; readonly fix: string },
): void {
  model.report.warn("TOSCA_UNMAPPED", at, { ...finding, topic: name });
}

function shown(ids: readonly string[]): string {
  const names = [...new Set(ids)].map((each) => `"${each}"`);
  const more = names.length - shownMax;
  return `${names.slice(0, shownMax).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
