import { Call, graphCall, type GraphFunction, type GraphPath, Scalar } from "../../clout/mod.ts";
import { baseOf } from "../functions/coerce.ts";
import {
  type Content,
  Datum,
  DatumList,
  formatDatum,
  hasDeferredCall,
  toValue,
} from "../functions/datum.ts";
import { deferred, selectNested } from "../functions/evaluate.ts";
import { builtInFunctions } from "../functions/library/mod.ts";
import { parsePath, type PathIndex, type PathStep } from "../functions/path.ts";
import type { GraphAccess } from "../functions/scope.ts";
import type { CallExpression } from "../read/expression.ts";
import { capitalised, formatNames } from "../read/grammar.ts";
import { type Fix, suggestNearest } from "../read/suggestions.ts";
import { placeOf } from "../read/report.ts";
import type { Text } from "../read/scalars.ts";
import type { NodeContext } from "./context.ts";
import { GraphCapability, GraphEdge, GraphNode } from "./graph.ts";
import type { LazyValue } from "./lazy_value.ts";

/** A node, relationship or capability of the representation graph. */
export type Place = GraphNode | GraphEdge | GraphCapability;

/**
 * Thrown if a value depends on a part of the graph that does not exist yet, such as a relationship. The caller retries
 * later.
 */
export class PendingError extends Error {
  constructor(
    /** A noun phrase that describes the missing dependency. */
    what: string,
    readonly node?: GraphNode,
    readonly requirement?: string,
  ) {
    super(what);
  }
}

/** Thrown after reporting that a node template's count depends on itself. */
export class CountCycleError extends PendingError {
  constructor(readonly template: string) {
    super(`the count of "${template}"`);
  }
}

/** Evaluates graph query functions relative to `self`. */
export class GraphReader implements GraphAccess {
  constructor(
    readonly service: NodeContext,
    readonly self: GraphNode | GraphEdge | undefined,
    /**
     * Overrides for `$node_index` and `$relationship_index`, used to evaluate a requirement's count and target index.
     */
    readonly indexes: { readonly node?: number; readonly relationship?: number } = {},
  ) {}

  get omittedInputs(): ReadonlySet<string> {
    return this.service.omittedInputs;
  }

  call(call: CallExpression, args: readonly Datum[]): Datum | undefined {
    switch (call.name) {
      case "get_input":
        return this.#input(call, args);
      case "node_index":
        return this.#index(call, this.indexes.node ?? nodeIndex(this.self));
      case "relationship_index":
        return this.#index(
          call,
          this.indexes.relationship ??
            (this.self instanceof GraphEdge ? this.self.index : undefined),
        );
      default:
        return this.#path(call, args);
    }
  }

  withoutProvisionalValues<T>(run: () => T): T {
    const { service } = this;
    if (!service.usesInitialAttributes && !service.allowsPartialGraph) return run();
    const { allowsPartialGraph } = service;
    service.allowsPartialGraph = false;
    try {
      return service.evaluating(run, false);
    } finally {
      service.allowsPartialGraph = allowsPartialGraph;
    }
  }

  /** Returns a lazy value. While initial attribute values are in use, a deferred value is re-evaluated with them. */
  #valueOf(lazyValue: LazyValue): Datum | undefined {
    const { value } = lazyValue;
    return value && this.service.usesInitialAttributes && hasDeferredCall(value)
      ? lazyValue.preview
      : value;
  }

  #index(call: CallExpression, index: number | undefined): Datum | undefined {
    const { model } = this.service;
    if (index === undefined) return undefined; // Already reported by the static check.
    return new Datum(BigInt(index), call.at, model.builtIn("integer").schema);
  }

  #input(call: CallExpression, args: readonly Datum[]): Datum | undefined {
    const name = args[0]?.content;
    if (typeof name !== "string") return undefined;
    if (!this.service.inputs.has(name)) return undefined; // Already reported by the static check.
    if (this.omittedInputs.has(name)) return void this.#reportOmittedInput(call, name);
    const lazyValue = this.service.inputs.get(name);
    if (!lazyValue) return deferred(call, args, this.service.parameters.get(name)?.schema);
    const value = lazyValue.value;
    return value && this.#nested(call, value, args.slice(1), `input "${name}"`);
  }

  #reportOmittedInput(call: CallExpression, name: string): void {
    this.service.model.report.error("TOSCA_INPUT", call.at, {
      what: `Cannot use the input "${name}" here: it has no value`,
      why: `It is optional, was not given and has no default (${
        placeOf(this.service.parameters.get(name)!.key)
      })`,
      fix: "Give the input a value or a default",
    });
  }

  #path(call: CallExpression, args: readonly Datum[]): Datum | undefined {
    if (args.some(hasDeferredCall)) return deferred(call, args);
    const parts = args.map(({ content, at }) => ({
      content: typeof content === "string" || typeof content === "bigint" ? content : undefined,
      at,
    }));
    const self = this.self instanceof GraphEdge ? "relationship" : this.self ? "node" : undefined;
    const parsed = parsePath(parts, self);
    if (!("steps" in parsed)) return undefined; // Already reported by the static check.
    const walker = new PathWalker(this.service, call, args);
    const places = walker.walk(this.self, parsed.steps, parsed.sites);
    if (!places) return undefined;
    const [name, ...nested] = args.slice(parsed.length);
    if (typeof name?.content !== "string") return undefined;
    const end: Text = { value: name.content, node: name.at ?? call.at };
    const values: Datum[] = [];
    for (const place of places) {
      const value = this.#read(call, place, end, nested);
      if (!value) return undefined;
      values.push(value);
    }
    if (!walker.isMany) return values[0];
    return new Datum(new DatumList(values), call.at);
  }

  #read(
    call: CallExpression,
    place: Place,
    end: Text,
    nested: readonly Datum[],
  ): Datum | undefined {
    switch (call.name) {
      case "get_property":
        return this.#property(call, place, end, nested);
      case "available_allocation":
        return this.#available(call, place, end.value);
      case "get_artifact":
        return this.#artifact(call, place, end);
      default:
        return this.#attribute(call, place, end, nested);
    }
  }

  #property(
    call: CallExpression,
    place: Place,
    end: Text,
    nested: readonly Datum[],
  ): Datum | undefined {
    const name = end.value;
    const lazyValue = place.properties.get(name);
    if (lazyValue) {
      const value = this.#valueOf(lazyValue);
      return value && this.#nested(call, value, nested, lazyValue.label);
    }
    if (ownerNode(place).isExternal) {
      return this.#deferredRead("get_property", call, place, name, nested);
    }
    const definition = definitionsOf(place)?.properties.get(name);
    if (definition) {
      if (!definition.isRequired || !definition.schema) {
        return definition.schema
          ? void this.#reportPath(call, `${capitalised(place.label)} has no value for "${name}"`)
          : undefined;
      }
      return undefined; // The missing value was already reported at the template.
    }
    const names = [...definitionsOf(place)?.properties.keys() ?? []];
    if (!definitionsOf(place)) return undefined;
    this.#reportUnknown(call, place, "property", end, names);
  }

  #attribute(
    call: CallExpression,
    place: Place,
    end: Text,
    nested: readonly Datum[],
  ): Datum | undefined {
    const name = end.value;
    const definitions = definitionsOf(place);
    const known = definitions?.attributes.get(name) ?? definitions?.properties.get(name);
    if (definitions && !known && !ownerNode(place).isExternal && !isPartial(place)) {
      const names = [...definitions.attributes.keys(), ...definitions.properties.keys()];
      return void this.#reportUnknown(call, place, "attribute", end, names);
    }
    if (this.service.usesInitialAttributes) {
      const lazyValue = place.attributes.get(name) ?? place.properties.get(name);
      const value = lazyValue && this.#valueOf(lazyValue);
      if (value) return this.#nested(call, value, nested, lazyValue!.label);
    }
    const result = this.#deferredRead("get_attribute", call, place, name, nested);
    return nested.length > 0 ? result : new Datum(result.content, result.at, known?.schema);
  }

  #artifact(call: CallExpression, place: Place, end: Text): Datum | undefined {
    const name = end.value;
    if (!(place instanceof GraphNode)) {
      return void this.#reportPath(call, "Only nodes have artifacts");
    }
    const names = [
      ...place.type.artifacts.keys(),
      ...place.template.definition.artifacts?.keys() ?? [],
    ];
    if (!names.includes(name) && !place.type.isPartial && !place.isExternal) {
      return void this.#reportUnknown(call, place, "artifact", end, names);
    }
    this.service.model.nameArtifact(place.id, name);
    const result = this.#deferredRead("get_artifact", call, place, name, []);
    return new Datum(result.content, result.at, this.service.model.builtIn("string").schema);
  }

  #available(call: CallExpression, place: Place, name: string): Datum | undefined {
    if (!(place instanceof GraphCapability)) return undefined;
    const lazyValue = place.properties.get(name);
    const total = lazyValue?.value;
    if (!total) return undefined;
    if (hasDeferredCall(total)) return deferred(call, [total], lazyValue!.schema);
    let left: Content = total.content;
    for (const edge of place.incoming) {
      const taken = edge.allocation.get(name)?.value;
      if (taken && !hasDeferredCall(taken)) left = subtract(left, taken.content);
    }
    return new Datum(left, call.at, lazyValue!.schema);
  }

  #deferredRead(
    name: GraphFunction,
    call: CallExpression,
    place: Place,
    what: string,
    nested: readonly Datum[],
  ): Datum {
    const result: Call = graphCall({
      function: name,
      path: pathOf(place),
      name: what,
      nested: nested.map(toValue),
    });
    return new Datum(result, call.at);
  }

  #nested(
    call: CallExpression,
    value: Datum,
    keys: readonly Datum[],
    label: string,
  ): Datum | undefined {
    let at = value;
    for (const [index, key] of keys.entries()) {
      if (at.content instanceof Call) return deferred(call, [at, ...keys.slice(index)]);
      if (hasDeferredCall(key)) return deferred(call, [value, ...keys]);
      const inner = selectNested(at, key.content);
      if (!inner) {
        this.#reportPath(
          call,
          `There is no ${formatDatum(key)} in ${label}, which is ${formatDatum(at)}`,
        );
        return undefined;
      }
      at = inner;
    }
    return keys.length === 0 ? new Datum(at.content, call.at, at.schema) : at;
  }

  #reportUnknown(
    call: CallExpression,
    place: Place,
    noun: string,
    { value, node }: Text,
    names: readonly string[],
  ): void {
    const why = `${capitalised(place.label)} has no ${noun} "${value}"; it has ${
      formatNames(names)
    }`;
    this.#reportPath(call, why, suggestNearest(value, names), node);
  }

  #reportPath(call: CallExpression, why: string, fix?: Fix, at = call.at): void {
    if (this.service.model.report.hasErrorIn(call.at)) return;
    this.service.model.report.error("TOSCA_PATH", at, {
      what: `Cannot evaluate "$${call.name}"`,
      why,
      ...(fix ? { fix } : {}),
    });
  }
}

/** Follows the steps of a TOSCA Path through the graph. */
class PathWalker {
  isMany = false;

  constructor(
    readonly service: NodeContext,
    readonly call: CallExpression,
    readonly args: readonly Datum[],
  ) {}

  walk(
    self: GraphNode | GraphEdge | undefined,
    steps: readonly PathStep[],
    sites: readonly number[],
  ): readonly Place[] | undefined {
    let places: readonly Place[] = self ? [self] : [];
    for (const [index, step] of steps.entries()) {
      const next: Place[] = [];
      for (const place of index === 0 ? [self] : places) {
        const found = this.#step(place, step, sites[index]);
        if (!found) return undefined;
        next.push(...found);
      }
      places = next;
    }
    return places;
  }

  #step(place: Place | undefined, step: PathStep, site: number): readonly Place[] | undefined {
    switch (step.kind) {
      case "self":
        return place && [place];
      case "template": {
        const nodes = this.service.nodesOf(step.name);
        return nodes && this.#pick(nodes, step.index, site, `nodes of "${step.name}"`);
      }
      case "requirement":
        return this.#requirement(place as GraphNode, step.name, step.index, site);
      case "capability": {
        const capability = (place as GraphNode).capabilities.get(step.name);
        return capability && [capability];
      }
      case "incoming": {
        const { incoming, label } = place as GraphCapability;
        if (this.service.openDemands > 0 && !this.service.allowsPartialGraph) {
          throw new PendingError(`the relationships to ${label}`);
        }
        return this.#pick(incoming, step.index, site, `relationships to ${label}`);
      }
      case "source":
        return [(place as GraphEdge).source];
      case "target":
        return [(place as GraphEdge).target];
      case "relationship capability":
        return [(place as GraphEdge).capability];
    }
  }

  #requirement(
    node: GraphNode,
    name: string,
    index: PathIndex,
    site: number,
  ): readonly Place[] | undefined {
    if (this.service.isPending(node, name)) {
      throw new PendingError(`the relationships "${name}" of ${node.label}`, node, name);
    }
    const edges = node.edges.get(name) ?? [];
    return this.#pick(edges, index, site, `relationships "${name}" of ${node.label}`);
  }

  #pick<T extends Place>(
    all: readonly T[],
    index: PathIndex,
    site: number,
    what: string,
  ): readonly T[] | undefined {
    if (index === "ALL") {
      this.isMany = true;
      return all;
    }
    const one = index === "unknown" ? undefined : all[Number(index)];
    if (one) return [one];
    if (this.service.isLenient && all.length === 0) return undefined;
    const { report } = this.service.model;
    if (report.hasErrorIn(this.call.at)) return undefined;
    report.error("TOSCA_PATH", this.args[site]?.at ?? this.call.at, {
      what: `Cannot follow the path of "$${this.call.name}"`,
      why: `There are ${all.length} ${what}, none with the index ${index}`,
      fix: all.length === 0
        ? "Change the path to refer to an existing node or relationship"
        : `Write 0 to ${all.length - 1}, or ALL`,
    });
    return undefined;
  }
}

function ownerNode(place: Place): GraphNode {
  if (place instanceof GraphNode) return place;
  return place instanceof GraphEdge ? place.source : place.node;
}

function isPartial(place: Place): boolean {
  return place instanceof GraphNode ? place.type.isPartial : place.type?.isPartial ?? true;
}

function definitionsOf(place: Place) {
  return place instanceof GraphEdge ? place.slot ?? place.type : place.type;
}

function pathOf(place: Place): GraphPath {
  if (place instanceof GraphNode) return { vertex: place.id };
  if (place instanceof GraphCapability) return { vertex: place.node.id, capability: place.name };
  return { vertex: place.source.id, edge: { name: place.name, index: place.index } };
}

function nodeIndex(self: GraphNode | GraphEdge | undefined): number | undefined {
  if (self instanceof GraphNode) return self.index;
  return self?.source.index;
}

/** Subtracts an allocated amount from a capacity. */
function subtract(from: Content, taken: Content): Content {
  const difference = builtInFunctions.get("difference")!;
  const [a, b] = [new Datum(from, undefined), new Datum(taken, undefined)];
  return baseOf(a) === baseOf(b) || !(from instanceof Scalar) && !(taken instanceof Scalar)
    ? difference.run([a, b])
    : from;
}
