import { Float } from "../../base/mod.ts";
import { Scalar } from "../../clout/mod.ts";
import { type Content, type Datum, formatDatum, hasDeferredCall } from "../functions/datum.ts";
import { evaluate } from "../functions/evaluate.ts";
import { textOf } from "../functions/scope.ts";
import type { Assignment } from "../nodes/demand.ts";
import type { GraphCapability, GraphEdge, GraphNode } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { formatNames } from "../read/grammar.ts";
import type { Condition } from "../resolve/model.ts";
import { readsAllocations } from "./dependencies.ts";
import { capabilityMismatch, nodeMismatch } from "./fits_by_type.ts";
import { makeEdge } from "./relationships.ts";

/** The result of matching a node against a requirement: the matching capability, or the reason for rejection. */
export type MatchResult =
  | {
    readonly capability: GraphCapability;
    /** Set if a node filter depends on runtime values, so the match is provisional. */
    readonly isUncertain?: true;
  }
  | {
    readonly node: GraphNode;
    readonly why: string;
    readonly code: "type" | "filter" | "ambiguous";
  };

/** Matches a node against a requirement assignment's types and node filters. Allocations are not considered. */
export function matchTarget(
  service: Instantiation,
  assignment: Assignment,
  source: GraphNode,
  node: GraphNode,
): MatchResult {
  const refuse = (why: string, code: "type" | "filter" | "ambiguous" = "type") => ({
    node,
    why,
    code,
  });
  const wrong = nodeMismatch(assignment, source.type, node.type);
  if (wrong) return refuse(wrong);
  const capabilities = [...node.capabilities.values()];
  const reasons: string[] = [];
  const fitting = capabilities.filter((each) => {
    const why = capabilityMismatch(assignment, source.type, node.type, each);
    if (why) reasons.push(why);
    return !why;
  });
  if (fitting.length === 0) return refuse(reasons[0] ?? "it has no capabilities");
  const best = narrowest(fitting, assignment);
  if (best.length > 1) {
    return refuse(
      `several of its capabilities match: ${formatNames(best.map((each) => each.name))}`,
      "ambiguous",
    );
  }
  return filter(service, assignment, source, best[0]);
}

/** Prefers the matching capabilities that have exactly the required type, if there are any. */
function narrowest(
  fitting: readonly GraphCapability[],
  assignment: Assignment,
): readonly GraphCapability[] {
  const exact = fitting.filter((each) => each.type === assignment.capabilityType);
  return exact.length > 0 ? exact : fitting;
}

/**
 * Applies the node filters to a candidate. A filter that depends on runtime values accepts the candidate provisionally.
 */
function filter(
  service: Instantiation,
  assignment: Assignment,
  source: GraphNode,
  capability: GraphCapability,
): MatchResult {
  if (assignment.filters.length === 0) return { capability };
  let isUncertain = false;
  const edge = makeEdge(service, assignment, source, capability);
  for (const condition of assignment.filters) {
    const { expression, toscaFile } = condition;
    const result = service.evaluating(() =>
      service.model.report.quietly(() => evaluate(expression, service.scopeOf(edge, toscaFile)))
    );
    const isUnclear = !result && assignment.target !== undefined && service.isLenient;
    if (isUnclear || result && hasDeferredCall(result)) {
      isUncertain = true;
      continue;
    }
    if (result?.content !== true) {
      const rejection = new FilterRejection(service, assignment, source, capability, condition);
      if (!readsAllocations(assignment)) return rejection;
      const { node, why, code } = rejection; // Compute the reason immediately, because later allocations can change it.
      return { node, why, code };
    }
  }
  return isUncertain ? { capability, isUncertain } : { capability };
}

/** A rejection by a node filter. The reason is computed lazily, because it is expensive and rarely needed. */
class FilterRejection {
  readonly #service: Instantiation;
  readonly #assignment: Assignment;
  readonly #source: GraphNode;
  readonly #capability: GraphCapability;
  readonly #filter: Condition;

  constructor(
    service: Instantiation,
    assignment: Assignment,
    source: GraphNode,
    capability: GraphCapability,
    filter: Condition,
  ) {
    this.#service = service;
    this.#assignment = assignment;
    this.#source = source;
    this.#capability = capability;
    this.#filter = filter;
  }

  get node(): GraphNode {
    return this.#capability.node;
  }

  get code(): "filter" {
    return "filter";
  }

  get why(): string {
    const edge = makeEdge(this.#service, this.#assignment, this.#source, this.#capability);
    const found = showOperands(this.#service, edge, this.#filter);
    return `the filter ${textOf(this.#filter.expression.at)} is not true${found}`;
  }
}

/** Formats the operand values of a failed comparison for the rejection message. */
function showOperands(
  service: Instantiation,
  edge: GraphEdge,
  { expression, toscaFile }: Condition,
): string {
  if (expression.kind !== "call") return "";
  const calls = expression.args.filter((each) => each.kind === "call");
  const values = service.model.report.quietly(() =>
    calls.map((each) => evaluate(each, service.scopeOf(edge, toscaFile)))
  );
  const known = values.filter((each): each is Datum => each !== undefined);
  return known.length > 0 ? `: found ${known.map((each) => formatDatum(each, 30)).join(", ")}` : "";
}

/** The amount of one capability property that a relationship allocates. */
export interface Allocation {
  readonly property: string;
  readonly amount: number;
}

/**
 * Returns a relationship's allocations, skipping deferred amounts. Returns `undefined` if an amount failed to evaluate.
 */
export function allocationsOf(edge: GraphEdge): Allocation[] | undefined {
  const takings: Allocation[] = [];
  for (const [property, lazyValue] of edge.allocation) {
    const value = lazyValue.value;
    if (!value) return undefined;
    if (!hasDeferredCall(value)) takings.push({ property, amount: amountOf(value.content) });
  }
  return takings;
}

/** Whether a capability has enough remaining capacity for the allocations of a new relationship. */
export function hasCapacity(
  service: Instantiation,
  assignment: Assignment,
  source: GraphNode,
  capability: GraphCapability,
): boolean {
  const edge = makeEdge(service, assignment, source, capability);
  return (allocationsOf(edge) ?? []).every(({ property, amount }) =>
    amount <= remainingCapacity(capability, property)
  );
}

/**
 * Returns the unallocated amount of a capability property, or `Infinity` if the capacity is unknown at compile time.
 */
export function remainingCapacity(capability: GraphCapability, property: string): number {
  const total = capability.properties.get(property)?.value;
  if (!total || hasDeferredCall(total)) return Infinity;
  let left = amountOf(total.content);
  for (const edge of capability.incoming) {
    const taken = edge.allocation.get(property)?.value;
    if (taken && !hasDeferredCall(taken)) left -= amountOf(taken.content);
  }
  return left;
}

function amountOf(content: Content): number {
  if (typeof content === "bigint") return Number(content);
  if (content instanceof Float) return content.value;
  return content instanceof Scalar ? amountOf(content.number) : 0;
}
