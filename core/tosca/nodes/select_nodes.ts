import { hasDeferredCall } from "../functions/datum.ts";
import { evaluate } from "../functions/evaluate.ts";
import { textOf } from "../functions/scope.ts";
import { parseExpression } from "../read/expression.ts";
import { placeOf } from "../read/report.ts";
import type { Template } from "../resolve/templates.ts";
import { checkMandatoryTargets } from "./check_mandatory_targets.ts";
import type { NodeContext } from "./context.ts";
import type { GraphEdge, GraphNode } from "./graph.ts";
import { makeExternalNode, makeNodes } from "./make_nodes.ts";
import type { MappedTargets } from "./mapped_requirements.ts";

/**
 * Resolves a node template with the `select` directive (TOSCA 2.0, section 7.2.1) to an existing node, or falls back to
 * the next directive. Throws `PendingError` if the node filter depends on relationships that do not exist yet.
 */
export function selectNodes(service: NodeContext, template: Template): readonly GraphNode[] {
  const { isLenient, externallyFulfilled } = service.options;
  const given = service.outerTargets?.given.get(template.name);
  if (given) return givenNodes(service, template, given);
  const { found, waiting } = findNode(service, template);
  if (found) return [found];
  if (template.directives.length > 1) return makeNodes(service, template);
  if (isLenient || externallyFulfilled.has(template.name)) {
    return [makeExternalNode(service, template)];
  }
  if (waiting) reportRuntimeFilter(service, template, waiting);
  else reportNoMatch(service, template);
  return [];
}

/**
 * Selects from the targets that the substituted node supplies. No other nodes are considered (TOSCA 2.0, section
 * 15.5.3).
 */
function givenNodes(
  service: NodeContext,
  template: Template,
  given: MappedTargets,
): readonly GraphNode[] {
  const fitting = given.edges.filter((each) => fitsTemplate(service, template, each));
  if (fitting.length > 0) return [...new Set(fitting.map(({ target }) => target))];
  if (given.edges.length > 0) return []; // The mismatch was already reported.
  if (template.directives.length > 1) return makeNodes(service, template);
  if (service.isLenient) return [makeExternalNode(service, template)];
  checkMandatoryTargets(service, given);
  return [];
}

/** Whether the target of an outer relationship matches a selectable template's type and filter. Reports a mismatch. */
function fitsTemplate(service: NodeContext, template: Template, outer: GraphEdge): boolean {
  const { target, source, at, name } = outer;
  const { report } = service.model;
  const filter = template.definition.node_filter;
  const expression = filter && parseExpression(filter, report);
  let why: string | undefined;
  if (!target.type.derivesFrom(template.type!) && !target.type.isPartial) {
    why = `It has ${target.type.label}, which does not derive from "${template.type!.name}"`;
  } else if (expression && !service.isLenient) {
    const result = service.evaluating(() =>
      report.quietly(() => evaluate(expression, service.scopeOf(target, template.toscaFile)))
    );
    // Accept a filter that depends on runtime values, because there is no other node to choose.
    if (result && hasDeferredCall(result) || result?.content === true) return true;
    why = `The filter ${textOf(filter!)} is not true`;
  }
  if (why === undefined) return true;
  report.error("TOSCA_TARGET", at, {
    what:
      `Cannot use "${target.id}" for node template "${template.name}" in the substitution of ${source.label}`,
    why: `${why} (${placeOf(filter ?? template.key)})`,
    fix: `Name another target for "${name}", or change the substituting template`,
    topic: name,
  });
  return false;
}

function findNode(
  service: NodeContext,
  template: Template,
): { readonly found?: GraphNode; readonly waiting?: GraphNode } {
  const { report } = service.model;
  const filter = template.definition.node_filter;
  const expression = filter && parseExpression(filter, report);
  let waiting: GraphNode | undefined;
  for (const node of service.allNodes()) {
    if (!node.type.derivesFrom(template.type!)) continue;
    if (!filter) return { found: node };
    if (!expression) continue;
    const result = service.evaluating(() =>
      report.quietly(() => evaluate(expression, service.scopeOf(node, template.toscaFile)))
    );
    if (result?.content === true) return { found: node };
    if (result && hasDeferredCall(result)) waiting ??= node;
  }
  return waiting ? { waiting } : {};
}

function reportNoMatch(service: NodeContext, template: Template): void {
  if (service.model.report.hasErrorIn(template.definition.node_filter ?? template.key)) return;
  const candidates = [...service.allNodes()].filter((each) =>
    each.type.derivesFrom(template.type!)
  );
  service.model.report.error("TOSCA_SELECT", template.key, {
    what: `Cannot select a node for node template "${template.name}"`,
    why: candidates.length === 0
      ? `There is no node of the type "${template.type!.name}"`
      : `The filter matches none of ${
        candidates.slice(0, 8).map((each) => `"${each.id}"`).join(", ")
      }`,
    fix: 'Add "create" to its directives, or add a matching node template',
  });
}

function reportRuntimeFilter(service: NodeContext, template: Template, { id }: GraphNode): void {
  const filter = template.definition.node_filter!;
  service.model.report.error("TOSCA_FILTER_WAITS", filter, {
    what: `Cannot select a node for node template "${template.name}" at compile time`,
    why: `For "${id}" the filter ${textOf(filter)} depends on runtime values`,
    fix: "Filter by properties, or give the attribute an initial value",
  });
}
