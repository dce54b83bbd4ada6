import type { YamlNode } from "../../yaml/mod.ts";
import { graphFunctions } from "../functions/library/mod.ts";
import type { Assignment, Demand } from "../nodes/demand.ts";
import type { GraphCapability, GraphNode } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { type Expression, holdsCall } from "../read/expression.ts";
import { judge, type Judgement, takingsOf } from "./candidates.ts";
import { isSameForAllTargets } from "./contest.ts";
import { makeEdge } from "./relationships.ts";

/** A demand with its matching targets. */
export interface Ready {
  readonly demand: Demand;
  /** The matching capabilities. Equivalent demands share this list, so the list may include the source node. */
  readonly fitting: readonly GraphCapability[];
  /** The index of the source node in `fitting`, or -1. The source node cannot be its own target. */
  readonly ownAt: number;
  readonly refusals: readonly Judgement[];
}

/** The cached match results that equivalent demands share. */
interface Alike {
  /** The match result per node, for demands without allocations, which take the first matches. */
  readonly judgements: Map<GraphNode, Judgement>;
  /** All matches and the index of each matching node, for demands with allocations. */
  found?: Pick<Ready, "fitting" | "refusals"> & { readonly places: ReadonlyMap<GraphNode, number> };
}

/** Finds the matching targets of demands, and caches the results for equivalent demands. */
export class FittingTargets {
  readonly #alike = new Map<string, Alike>();
  readonly #numbers = new Map<unknown, number>();

  constructor(readonly service: Instantiation) {}

  /**
   * Returns a demand's matching targets. Throws `PendingError` if a filter or an allocation cannot be evaluated yet.
   */
  of(demand: Demand): Ready {
    const { assignment, source, count } = demand;
    const alike = this.#alikeOf(demand);
    if (!assignment.written?.allocation) {
      // Without allocations, demands do not compete, so the first `count` matches are sufficient.
      return { demand, ownAt: -1, ...this.#judgeAll(demand, alike, { enough: count }) };
    }
    const ready = alike
      ? this.#ofAlike(demand, alike)
      : { demand, ownAt: -1, ...this.#judgeAll(demand) };
    this.#awaitAllocation(assignment, source, ready.fitting);
    return ready;
  }

  /** Returns the shared cache entry for a demand, or `undefined` if the matches depend on the source node. */
  #alikeOf(demand: Demand): Alike | undefined {
    const { assignment, source } = demand;
    // If the source's own template is the target, the candidate order depends on the source node.
    if (assignment.target === source.template) return undefined;
    if (!assignment.filters.every(({ expression }) => looksAtTargetAlone(expression))) {
      return undefined;
    }
    const key = this.#keyOf(demand);
    let alike = this.#alike.get(key);
    if (!alike) this.#alike.set(key, alike = { judgements: new Map() });
    return alike;
  }

  #ofAlike(demand: Demand, alike: Alike): Ready {
    if (!alike.found) {
      const made = this.#judgeAll(demand, undefined, { hasSource: true });
      const places = new Map(made.fitting.map(({ node }, at) => [node, at]));
      alike.found = { ...made, places };
    }
    const { fitting, refusals, places } = alike.found;
    return { demand, fitting, refusals, ownAt: places.get(demand.source) ?? -1 };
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
      ...filters.flatMap(({ toscaFile, expression: { at } }) => [toscaFile, meaningOf(at)]),
    ];
    return parts.map((each) => {
      const known = this.#numbers.get(each);
      if (known !== undefined) return known;
      this.#numbers.set(each, this.#numbers.size);
      return this.#numbers.size - 1;
    }).join();
  }

  #judgeAll(
    { assignment, source, count }: Demand,
    alike?: Alike,
    { enough = Infinity, hasSource = assignment.target !== undefined } = {},
  ): Pick<Ready, "fitting" | "refusals"> {
    const certain: GraphCapability[] = [];
    const uncertain: GraphCapability[] = [];
    const refusals: Judgement[] = [];
    for (const node of candidatesOf(this.service, assignment, source)) {
      if (node === source && !hasSource) continue;
      let judgement = alike?.judgements.get(node);
      if (!judgement) {
        judgement = judge(this.service, assignment, source, node);
        alike?.judgements.set(node, judgement);
      }
      if (!("capability" in judgement)) refusals.push(judgement);
      else (judgement.isUncertain ? uncertain : certain).push(judgement.capability);
      if (certain.length === enough) break;
    }
    const fitting = [...certain, ...uncertain];
    // Rejection reasons are needed only if there are too few matches. The source node in a shared list does not count
    // as a match.
    const holdsSource = hasSource && fitting.some(({ node }) => node.type === source.type);
    const isEnough = fitting.length - (holdsSource ? 1 : 0) >= count;
    return { fitting, refusals: isEnough ? [] : refusals };
  }

  /** Evaluates the allocations early, so that a `PendingError` postpones only this demand and not its whole group. */
  #awaitAllocation(
    assignment: Assignment,
    source: GraphNode,
    fitting: readonly GraphCapability[],
  ): void {
    const asked = isSameForAllTargets(this.service, assignment) ? fitting.slice(0, 1) : fitting;
    for (const each of asked) takingsOf(makeEdge(this.service, assignment, source, each));
  }
}

/**
 * Returns a cache key for an expression: its source text, or the node itself if it may contain an alias, because
 * anchors can be redefined.
 */
function meaningOf(node: YamlNode): unknown {
  const text = node.source.text.slice(node.start, node.end);
  return text.includes("*") ? node : text;
}

/** Whether a node filter reads only the target node, so that its result is the same for every source node. */
function looksAtTargetAlone(filter: Expression): boolean {
  return !holdsCall(filter, ({ name, args }) => {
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
export function withoutSource(ready: Ready): Ready {
  const { demand: { assignment, source }, fitting, ownAt, refusals } = ready;
  if (assignment.target) return ready;
  return {
    ...ready,
    ownAt: -1,
    fitting: ownAt < 0 ? fitting : fitting.toSpliced(ownAt, 1),
    refusals: refusals.filter((each) => !("node" in each) || each.node !== source),
  };
}
