import type { YamlNode } from "../../yaml/mod.ts";
import { graphFunctions } from "../functions/library/mod.ts";
import type { Assignment, Demand } from "../nodes/demand.ts";
import type { GraphCapability, GraphNode } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { containsCall, type Expression } from "../read/expression.ts";
import { allocationsOf, type MatchResult, matchTarget } from "./candidates.ts";
import { isSameForAllTargets } from "./dependencies.ts";
import { makeEdge } from "./relationships.ts";

/** A demand with its matching targets. */
export interface DemandMatches {
  readonly demand: Demand;
  /** The matching capabilities. Equivalent demands share this list, so the list may include the source node. */
  readonly fitting: readonly GraphCapability[];
  /** The index of the source node in `fitting`, or -1. The source node cannot be its own target. */
  readonly sourceIndex: number;
  readonly rejections: readonly MatchResult[];
}

/** The cached match results that equivalent demands share. */
interface SharedMatches {
  /** The match result per node, for demands without allocations, which take the first matches. */
  readonly matches: Map<GraphNode, MatchResult>;
  /** All matches and the index of each matching node, for demands with allocations. */
  found?: Pick<DemandMatches, "fitting" | "rejections"> & {
    readonly places: ReadonlyMap<GraphNode, number>;
  };
}

/** Finds the matching targets of demands, and caches the results for equivalent demands. */
export class TargetMatcher {
  readonly #alike = new Map<string, SharedMatches>();
  readonly #numbers = new Map<unknown, number>();

  constructor(readonly service: Instantiation) {}

  /**
   * Returns a demand's matching targets. Throws `PendingError` if a filter or an allocation cannot be evaluated yet.
   */
  of(demand: Demand): DemandMatches {
    const { assignment, source, count } = demand;
    const alike = this.#alikeOf(demand);
    if (!assignment.written?.allocation) {
      // Without allocations, demands do not compete, so the first `count` matches are sufficient.
      return { demand, sourceIndex: -1, ...this.#matchAll(demand, alike, { enough: count }) };
    }
    const ready = alike
      ? this.#ofAlike(demand, alike)
      : { demand, sourceIndex: -1, ...this.#matchAll(demand) };
    this.#awaitAllocation(assignment, source, ready.fitting);
    return ready;
  }

  /** Returns the shared cache entry for a demand, or `undefined` if the matches depend on the source node. */
  #alikeOf(demand: Demand): SharedMatches | undefined {
    const { assignment, source } = demand;
    // If the source's own template is the target, the candidate order depends on the source node.
    if (assignment.target === source.template) return undefined;
    if (!assignment.filters.every(({ expression }) => readsOnlyTarget(expression))) {
      return undefined;
    }
    const key = this.#keyOf(demand);
    let alike = this.#alike.get(key);
    if (!alike) this.#alike.set(key, alike = { matches: new Map() });
    return alike;
  }

  #ofAlike(demand: Demand, alike: SharedMatches): DemandMatches {
    if (!alike.found) {
      const result = this.#matchAll(demand, undefined, { hasSource: true });
      const places = new Map(result.fitting.map(({ node }, at) => [node, at]));
      alike.found = { ...result, places };
    }
    const { fitting, rejections, places } = alike.found;
    return { demand, fitting, rejections, sourceIndex: places.get(demand.source) ?? -1 };
  }

  /** Returns a cache key that is equal for demands with the same `matchTarget` results. */
  #keyOf({ assignment, source, count }: Demand): string {
    const { target, targetType, capabilityType, capabilityName, relationshipType, filters } =
      assignment;
    const parts = [
      count,
      source.type,
      target,
      targetType,
      capabilityType,
      capabilityName,
      relationshipType,
      ...filters.flatMap(({ toscaFile, expression: { at } }) => [toscaFile, expressionKey(at)]),
    ];
    return parts.map((each) => {
      const known = this.#numbers.get(each);
      if (known !== undefined) return known;
      this.#numbers.set(each, this.#numbers.size);
      return this.#numbers.size - 1;
    }).join();
  }

  #matchAll(
    { assignment, source, count }: Demand,
    alike?: SharedMatches,
    { enough = Infinity, hasSource = assignment.target !== undefined } = {},
  ): Pick<DemandMatches, "fitting" | "rejections"> {
    const certain: GraphCapability[] = [];
    const uncertain: GraphCapability[] = [];
    const rejections: MatchResult[] = [];
    for (const node of candidatesOf(this.service, assignment, source)) {
      if (node === source && !hasSource) continue;
      let match = alike?.matches.get(node);
      if (!match) {
        match = matchTarget(this.service, assignment, source, node);
        alike?.matches.set(node, match);
      }
      if (!("capability" in match)) rejections.push(match);
      else (match.isUncertain ? uncertain : certain).push(match.capability);
      if (certain.length === enough) break;
    }
    const fitting = [...certain, ...uncertain];
    // Rejection reasons are needed only if there are too few matches. The source node in a shared list does not count
    // as a match.
    const holdsSource = hasSource && fitting.some(({ node }) => node.type === source.type);
    const isEnough = fitting.length - (holdsSource ? 1 : 0) >= count;
    return { fitting, rejections: isEnough ? [] : rejections };
  }

  /** Evaluates the allocations early, so that a `PendingError` postpones only this demand and not its whole group. */
  #awaitAllocation(
    assignment: Assignment,
    source: GraphNode,
    fitting: readonly GraphCapability[],
  ): void {
    const asked = isSameForAllTargets(this.service, assignment) ? fitting.slice(0, 1) : fitting;
    for (const each of asked) allocationsOf(makeEdge(this.service, assignment, source, each));
  }
}

/**
 * Returns a cache key for an expression: its source text, or the node itself if it may contain an alias, because
 * anchors can be redefined.
 */
function expressionKey(node: YamlNode): unknown {
  const text = node.source.text.slice(node.start, node.end);
  return text.includes("*") ? node : text;
}

/** Whether a node filter reads only the target node, so that its result is the same for every source node. */
function readsOnlyTarget(filter: Expression): boolean {
  return !containsCall(filter, ({ name, args }) => {
    if (!graphFunctions.includes(name) || name === "get_input") return false;
    if (name !== "get_property" && name !== "get_attribute") return true;
    const [first, second, ...rest] = args.map((each) =>
      each.kind === "literal" ? each.value : undefined
    );
    const isAtTarget = first === "SELF" && (second === "TARGET" || second === "CAPABILITY");
    return !isAtTarget || rest.includes("RELATIONSHIP") || rest.includes(undefined);
  });
}

/** Returns the candidate targets. If a requirement targets its own node template, the source node comes last. */
function candidatesOf(
  service: Instantiation,
  assignment: Assignment,
  source: GraphNode,
): readonly GraphNode[] {
  const { target } = assignment;
  if (!target) return service.candidatesFor(assignment);
  const nodes = service.nodesOf(target.name)!;
  return source.template === target ? [...nodes.filter((each) => each !== source), source] : nodes;
}

/** Removes the source node from a demand's matches and rejections. */
export function withoutSource(ready: DemandMatches): DemandMatches {
  const { demand: { assignment, source }, fitting, sourceIndex, rejections } = ready;
  if (assignment.target) return ready;
  return {
    ...ready,
    sourceIndex: -1,
    fitting: sourceIndex < 0 ? fitting : fitting.toSpliced(sourceIndex, 1),
    rejections: rejections.filter((each) => !("node" in each) || each.node !== source),
  };
}
