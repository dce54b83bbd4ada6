import { stringOf, type YamlNode } from "../../yaml/mod.ts";
import { checkService } from "../check/check_service.ts";
import { Datum, DatumList } from "../functions/datum.ts";
import { evaluate } from "../functions/evaluate.ts";
import { textOf } from "../functions/scope.ts";
import type { GraphCapability, GraphNode } from "../nodes/graph.ts";
import { Instantiation } from "../nodes/instantiation.ts";
import { LazyValue, type LazyValues } from "../nodes/lazy_value.ts";
import { parseExpression } from "../read/expression.ts";
import type { ServiceTemplateDefinition } from "../read/service_template.ts";
import { keyParts, pairOf } from "../read/substitution.ts";
import { warnOfUnmapped } from "../requirements/unmapped.ts";
import type { Model, ToscaFile } from "../resolve/model.ts";
import { resolveParameters } from "../resolve/parameters.ts";
import type { ServiceParts } from "../resolve/templates.ts";
import { buildGraph } from "./build_graph.ts";

/** The service templates that are available for substitution. */
export class Catalog {
  readonly #parts = new Map<ToscaFile, ServiceParts>();
  readonly #checked = new Set<ToscaFile>();

  constructor(
    readonly templates: readonly ToscaFile[],
    readonly makeParts: (
      model: Model,
      toscaFile: ToscaFile,
      definition: ServiceTemplateDefinition,
    ) => ServiceParts,
  ) {}

  partsOf(model: Model, toscaFile: ToscaFile): ServiceParts {
    let parts = this.#parts.get(toscaFile);
    if (!parts) {
      parts = this.makeParts(model, toscaFile, toscaFile.definition.service_template!);
      this.#parts.set(toscaFile, parts);
    }
    return parts;
  }

  /** Checks a selected substituting template once. The template must be valid on its own (TOSCA 2.0, section 15.1). */
  check(parts: ServiceParts): void {
    if (this.#checked.has(parts.toscaFile)) return;
    this.#checked.add(parts.toscaFile);
    checkService(parts);
    parts.model.runDeferred();
  }
}

/** The maximum nesting depth of substitutions. */
const depthMax = 16;

/** Instantiates an inner service for each node with the `substitute` directive (TOSCA 2.0, section 15). */
export function applySubstitutions(service: Instantiation, catalog: Catalog, depth = 0): void {
  for (const node of service.allNodes()) {
    const { directives } = node.template;
    if (node.isExternal || !comesBefore("substitute", "create", directives)) continue;
    substituteNode(service, catalog, node, depth);
  }
}

/**
 * Whether the directive `one` is present and precedes `other`. Directives are tried in order, and the first success
 * wins.
 */
function comesBefore(one: string, other: string, directives: readonly string[]): boolean {
  const [at, limit] = [directives.indexOf(one), directives.indexOf(other)];
  return at >= 0 && (limit < 0 || at < limit);
}

function substituteNode(
  service: Instantiation,
  catalog: Catalog,
  node: GraphNode,
  depth: number,
): void {
  if (depth >= depthMax) {
    service.model.report.error("TOSCA_SUBSTITUTION_DEPTH", node.template.key, {
      what: `Cannot substitute ${node.label}: substitutions nest deeper than ${depthMax}`,
      why:
        "A substituting template contains a node that is itself substituted, in an endless recursion",
      fix: "Give the inner node another directive",
    });
    return;
  }
  const rejections: string[] = [];
  const chosen = chooseTemplate(service, catalog, node, rejections);
  if (!chosen) {
    const mayCreate = node.template.directives.includes("create");
    if (mayCreate || service.isLenient) return;
    service.model.report.error("TOSCA_SUBSTITUTE", node.template.key, {
      what: `Cannot substitute ${node.label}: no substituting template matches`,
      why: rejections.length > 0
        ? rejections.join("; ")
        : "No template with substitution mappings is registered",
      fix: `Register a template with "substitution_mappings: { node_type: ${node.type.name} }"`,
    });
    return;
  }
  catalog.check(chosen);
  const inner = new Instantiation(chosen, {
    inputs: innerInputs(service, chosen, node),
    isLenient: service.isLenient,
    externallyFulfilled: new Set(),
    substitutedNode: node,
    prefix: `${node.id}.`,
  });
  buildGraph(inner);
  applySubstitutions(inner, catalog, depth + 1);
  mapOutputs(inner, node);
  const capabilities = innerCapabilities(inner);
  warnOfUnmapped(inner, node, capabilities);
  node.substitution = { template: chosen.toscaFile.file, graph: inner, capabilities };
}

/** Returns the inner capability for each mapped capability of the substituted node (TOSCA 2.0, section 15.4). */
function innerCapabilities(inner: Instantiation): ReadonlyMap<string, GraphCapability> {
  const found = new Map<string, GraphCapability>();
  const mappings = inner.parts.definition.substitution_mappings?.capabilities;
  for (const { name, value } of mappings?.values() ?? []) {
    const [template, capability] = (pairOf(value) ?? []).map((each) => stringOf(each)!);
    const [node] = inner.nodesOf(template) ?? [];
    const slot = node?.capabilities.get(capability);
    if (slot) found.set(name, slot);
  }
  return found;
}

/**
 * Selects the first substituting template whose node type and filter match. Exact type matches take precedence over
 * catalog order.
 */
function chooseTemplate(
  service: Instantiation,
  catalog: Catalog,
  node: GraphNode,
  rejections: string[],
): ServiceParts | undefined {
  const fitting: { parts: ServiceParts; isExact: boolean }[] = [];
  for (const toscaFile of catalog.templates) {
    const definition = toscaFile.definition.service_template!;
    const mappings = definition.substitution_mappings;
    if (!mappings?.node_type) continue;
    const type = service.model.nodeType(toscaFile, mappings.node_type, "the substitution mapping");
    if (!type) continue;
    if (!type.derivesFrom(node.type)) {
      rejections.push(`"${toscaFile.path}" substitutes the node type "${type.name}"`);
      continue;
    }
    const filter = mappings.substitution_filter;
    const expression = filter && parseExpression(filter, service.model.report);
    if (expression) {
      const result = service.evaluating(() =>
        evaluate(expression, service.scopeOf(node, toscaFile))
      );
      if (result?.content !== true) {
        rejections.push(`the filter of "${toscaFile.path}" is not true: ${textOf(expression.at)}`);
        continue;
      }
    }
    const parts = catalog.partsOf(service.model, toscaFile);
    const lacking = missingInput(service, parts, node);
    if (lacking === undefined) fitting.push({ parts, isExact: type === node.type });
    else rejections.push(`the node has no value for the input "${lacking}" of "${toscaFile.path}"`);
  }
  return (fitting.find((each) => each.isExact) ?? fitting[0])?.parts;
}

/** Returns the first required input of a substituting template for which the node has no value. */
function missingInput(
  service: Instantiation,
  parts: ServiceParts,
  node: GraphNode,
): string | undefined {
  if (service.isLenient) return undefined;
  const given = innerInputs(service, parts, node);
  for (const { name, isRequired, default: fallback, fixed } of parts.parameters.values()) {
    if (isRequired && !fallback && !fixed && !given.has(name)) return name;
  }
}

/** Returns the inputs of the inner service, taken from the mapped properties of the substituted node. */
function innerInputs(
  service: Instantiation,
  parts: ServiceParts,
  node: GraphNode,
): ReadonlyMap<string, LazyValue> {
  const inputs = new Map<string, LazyValue>();
  for (const { key, value } of parts.definition.substitution_mappings?.properties ?? []) {
    const name = stringOf(value);
    const found = name === undefined ? undefined : outerProperty(service, node, key);
    if (name !== undefined && found) inputs.set(name, found);
  }
  return inputs;
}

function outerProperty(
  service: Instantiation,
  node: GraphNode,
  key: YamlNode,
): LazyValue | undefined {
  const parts = keyParts(key);
  const [first, second, third, last] = parts.map((each) => stringOf(each));
  if (first === "CAPABILITY" && parts.length === 3) {
    return node.capabilities.get(second!)?.properties.get(third!);
  }
  if (first !== "RELATIONSHIP") return first === undefined ? undefined : node.properties.get(first);
  const edges = node.edges.get(second!) ?? [];
  if (parts.length === 3) return edges[0]?.properties.get(third!);
  if (third === "ALL") {
    return listSlot(
      service,
      key,
      edges.map((each) => each.properties.get(last!)?.value),
    );
  }
  const index = parts[2].kind === "scalar" ? Number(parts[2].value) : 0;
  return edges[index]?.properties.get(last!);
}

function listSlot(
  service: Instantiation,
  at: YamlNode,
  values: readonly (Datum | undefined)[],
): LazyValue {
  const items = values.filter((each): each is Datum => each !== undefined);
  const list = new Datum(new DatumList(items), at);
  return LazyValue.of("mapped properties", list, service.scopeOf(undefined));
}

/** Sets the substituted node's attributes from the mapped outputs of the inner service. */
function mapOutputs(inner: Instantiation, node: GraphNode): void {
  const { definition, model, toscaFile } = inner.parts;
  const parameters = resolveParameters(model, toscaFile, definition.outputs, {
    noun: "output",
    direction: "outgoing",
    owner: "the service",
  });
  for (const { key, value } of definition.substitution_mappings?.attributes ?? []) {
    const output = parameters.get(stringOf(value) ?? "");
    const sited = output?.fixed ?? output?.default;
    if (!sited) continue;
    const found = inner.evaluateService(sited.node, output!, `output "${output!.name}"`);
    if (!found) continue;
    for (const { place, name, value } of mappedAttributes(node, key, found)) {
      const label = `attribute "${name}" of ${node.label}`;
      const lazyValue = LazyValue.of(label, value, inner.scopeOf(undefined));
      place.attributes = new Map([...place.attributes, [name, lazyValue]]);
    }
  }
}

/** An attribute that an output is mapped to. */
interface MappedAttribute {
  readonly place: { attributes: LazyValues };
  readonly name: string;
  readonly value: Datum;
}

/**
 * Resolves a mapping key to attributes of the node, a capability or relationships. `ALL` distributes a list over the
 * relationships.
 */
function mappedAttributes(node: GraphNode, key: YamlNode, value: Datum): MappedAttribute[] {
  const parts = keyParts(key);
  const [first, second, third, last] = parts.map((each) => stringOf(each));
  if (parts.length === 1 && first !== undefined) {
    return [{ place: node, name: first, value }];
  }
  if (first === "CAPABILITY") {
    const capability = node.capabilities.get(second!);
    return capability && third ? [{ place: capability, name: third, value }] : [];
  }
  const edges = node.edges.get(second ?? "") ?? [];
  const name = parts.length === 3 ? third : last;
  if (first !== "RELATIONSHIP" || name === undefined) return [];
  if (third === "ALL" && parts.length === 4) {
    const items = value.content instanceof DatumList ? value.content.items : [];
    return edges.flatMap((edge, index) =>
      items[index] ? [{ place: edge, name, value: items[index] }] : []
    );
  }
  const index = parts.length === 4 && parts[2].kind === "scalar" ? Number(parts[2].value) : 0;
  return edges[index] ? [{ place: edges[index], name, value }] : [];
}

/**
 * Returns the mapped inner requirements and node templates, which the substituted node is responsible for fulfilling.
 */
export function mappedRequirementKeys(parts: ServiceParts): ReadonlySet<string> {
  const keys = new Set<string>();
  const add = (value: YamlNode) => {
    const pair = pairOf(value);
    if (pair) keys.add(`${stringOf(pair[0])}/${stringOf(pair[1])}`);
    if (value.kind === "list") value.items.forEach(add);
    else keys.add(stringOf(value) ?? "");
  };
  for (const { value } of parts.definition.substitution_mappings?.requirements ?? []) add(value);
  return keys;
}
