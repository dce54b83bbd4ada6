import type { YamlNode } from "../../yaml/mod.ts";
import { type Datum, describeDatum, formatDatum, hasDeferredCall } from "../functions/datum.ts";
import { evaluate } from "../functions/evaluate.ts";
import { parseExpression } from "../read/expression.ts";
import type { Template } from "../resolve/templates.ts";
import type { NodeContext } from "./context.ts";
import { GraphCapability, GraphNode } from "./graph.ts";
import { CountCycleError, PendingError } from "./graph_access.ts";
import { lazyValuesOf } from "./lazy_value.ts";
import { withoutOmittedInputs } from "./omitted_inputs.ts";

/** The maximum number of nodes per node template. */
const nodesMax = 100_000;
/** The maximum number of nodes per service. */
const serviceNodesMax = 200_000;

/** Creates `count` nodes from a node template (TOSCA 2.0, section 14). */
export function makeNodes(service: NodeContext, template: Template): GraphNode[] {
  const count = enforceNodeLimit(service, template, countOf(service, template));
  return Array.from({ length: count }, (_, index) => makeNode(service, template, index, count));
}

/** Enforces the per-service node limit. Returns `count`, or 0 if the limit is exceeded. */
function enforceNodeLimit(service: NodeContext, template: Template, count: number): number {
  const before = service.nodeCount;
  service.nodeCount += count;
  if (service.nodeCount <= serviceNodesMax) return count;
  if (before <= serviceNodesMax) {
    service.model.report.error("TOSCA_COUNT", template.definition.count ?? template.key, {
      what: `Cannot create ${count} nodes of node template "${template.name}"`,
      why: `The service would have more than ${serviceNodesMax} nodes in total`,
      fix: "Split the service into several services",
    });
  }
  return 0;
}

/** Creates a placeholder for a node outside this service, whose values are unknown. */
export function makeExternalNode(service: NodeContext, template: Template): GraphNode {
  const node = new GraphNode(template, template.type!, 0, 1, true, service.options.prefix);
  for (const { name, type } of template.type!.capabilities.values()) {
    node.capabilities.set(name, new GraphCapability(node, name, type));
  }
  return node;
}

function makeNode(
  service: NodeContext,
  template: Template,
  index: number,
  count: number,
): GraphNode {
  const { definition } = template;
  const type = template.type!;
  const node = new GraphNode(template, type, index, count, false, service.options.prefix);
  const scope = service.scopeOf(node, template.toscaFile);
  node.properties = lazyValuesOf(type.properties, definition.properties, scope, node, "property");
  node.attributes = lazyValuesOf(type.attributes, definition.attributes, scope, node, "attribute");
  for (const slot of type.capabilities.values()) {
    const { name, properties, attributes } = slot;
    const result = new GraphCapability(node, name, slot.type);
    const assigned = definition.capabilities?.get(name)?.value;
    result.properties = lazyValuesOf(properties, assigned?.properties, scope, result, "property");
    result.attributes = lazyValuesOf(attributes, assigned?.attributes, scope, result, "attribute");
    node.capabilities.set(name, result);
  }
  return node;
}

function countOf(service: NodeContext, template: Template): number {
  const { count } = template.definition;
  if (!count) return 1;
  const label = `node template "${template.name}"`;
  const expression = parseExpression(count, service.model.report);
  if (expression && !withoutOmittedInputs(expression, service.omittedInputs)) return 1;
  const value = expression &&
    readCount(
      service,
      count,
      label,
      () => evaluate(expression, service.scopeOf(undefined, template.toscaFile)),
    );
  if (!value) return 0;
  if (hasDeferredCall(value)) return 1;
  return checkedCount(service, value, count, label) ?? 0;
}

/**
 * Evaluates a count. Reports a count that depends on a relationship, because relationships are created after all counts
 * are known.
 */
export function readCount(
  service: NodeContext,
  at: YamlNode,
  label: string,
  run: () => Datum | undefined,
): Datum | undefined {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof PendingError) || error instanceof CountCycleError) throw error;
    service.model.report.error("TOSCA_COUNT", at, {
      what: `Cannot compute the count of ${label} from a relationship`,
      why:
        `It needs ${error.message}, but relationships are created only after all counts are known`,
      fix: "Take it from an input, or from a property of a node",
    });
    return undefined;
  }
}

/** Converts a count to a number. Reports an invalid count and returns `undefined`. */
export function checkedCount(
  service: NodeContext,
  value: Datum,
  at: YamlNode,
  label: string,
): number | undefined {
  const { content } = value;
  const { report } = service.model;
  if (report.hasErrorIn(at)) return undefined;
  if (typeof content !== "bigint" || content < 0n) {
    report.error("TOSCA_COUNT", at, {
      what: `Cannot use ${formatDatum(value)} as the count of ${label}`,
      why: `A count is an integer of at least 0, found ${describeDatum(value)}`,
      fix: "Write the number of nodes: 0, 1, 2, …",
    });
    return undefined;
  }
  if (content > BigInt(nodesMax)) {
    report.error("TOSCA_COUNT", at, {
      what: `Cannot use ${content} as the count of ${label}`,
      why: `The maximum count is ${nodesMax}`,
      fix: "Split the service into several services",
    });
    return undefined;
  }
  return Number(content);
}

/** Reports that a node template's count depends on itself. */
export function reportCountCycle({ model, templates }: NodeContext, name: string): void {
  const { definition, key } = templates.get(name)!;
  model.report.error("TOSCA_EVALUATION_CYCLE", definition.count ?? key, {
    what: `Cannot evaluate the count of node template "${name}": it depends on itself`,
    fix: "Write a number, or take it from an input",
  });
}
