import type { Demand } from "../nodes/demand.ts";
import type { GraphCapability, GraphNode } from "../nodes/graph.ts";
import { PendingError } from "../nodes/graph_access.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { hasCapacity, type MatchResult, matchTarget } from "./candidates.ts";
import { connect, disconnect } from "./relationships.ts";

/** The maximum number of candidate matches to try for one set of demands. */
const matchesMax = 20_000;

/** The result of sequential fulfilment: success, or the demand that failed with the rejection reason for each node. */
export type SequentialResult =
  | { readonly isSolved: true }
  | {
    readonly isSolved: false;
    readonly demand: Demand;
    readonly rejections: readonly MatchResult[];
    readonly isSpent: boolean;
  };

/**
 * Fulfils demands whose filters read other allocations (TOSCA 2.0, section 10.2.1.8). Demands are processed
 * sequentially, so each filter sees the earlier allocations. If a demand has no match, the search backtracks to the
 * previous demand.
 */
export function fulfilSequentially(
  service: Instantiation,
  demands: readonly Demand[],
): SequentialResult {
  return new SequentialSearch(service, demands).run();
}

class SequentialSearch {
  readonly #service: Instantiation;
  /** The demands, repeated once per requested relationship. */
  readonly #wanted: readonly Demand[];
  #matchCount = 0;
  #furthest = -1;
  #rejections: readonly MatchResult[] = [];

  constructor(service: Instantiation, demands: readonly Demand[]) {
    this.#service = service;
    this.#wanted = demands.flatMap((each) => Array.from({ length: each.count }, () => each));
  }

  run(): SequentialResult {
    this.#service.allowsPartialGraph = true;
    try {
      if (this.#connect(0)) return { isSolved: true };
    } finally {
      this.#service.allowsPartialGraph = false;
    }
    return {
      isSolved: false,
      demand: this.#wanted[Math.max(0, this.#furthest)],
      rejections: this.#rejections,
      isSpent: this.#matchCount >= matchesMax,
    };
  }

  #connect(at: number): boolean {
    if (at === this.#wanted.length) return true;
    const { assignment, source } = this.#wanted[at];
    const rejections: MatchResult[] = [];
    for (const node of this.#service.candidatesFor(assignment)) {
      if (this.#matchCount >= matchesMax) return false;
      const found = this.#match(this.#wanted[at], node);
      if (!found) continue;
      if (!("capability" in found)) {
        rejections.push(found);
        continue;
      }
      connect(this.#service, assignment, source, found.capability);
      if (this.#connect(at + 1)) return true;
      disconnect(assignment, source);
    }
    if (at > this.#furthest) {
      this.#furthest = at;
      this.#rejections = rejections;
    }
    return false;
  }

  #match(demand: Demand, node: GraphNode): MatchResult | undefined {
    const { assignment, source } = demand;
    const known = source.edges.get(assignment.requirement.name) ?? [];
    const isTaken = known.some((each) => each.target === node && each.at === assignment.at);
    if (node === source || isTaken) return undefined;
    this.#matchCount++;
    const match = matchOrReject(this.#service, demand, node);
    if (!match || !("capability" in match)) return match;
    return hasCapacity(this.#service, assignment, source, match.capability)
      ? match
      : { node, why: insufficientCapacity(match.capability), code: "filter" };
  }
}

function matchOrReject(
  service: Instantiation,
  { assignment, source }: Demand,
  node: GraphNode,
): MatchResult | undefined {
  try {
    return matchTarget(service, assignment, source, node);
  } catch (error) {
    if (!(error instanceof PendingError)) throw error;
    return {
      node,
      why: `the node filter depends on ${error.message}, which cannot be determined yet`,
      code: "filter",
    };
  }
}

function insufficientCapacity({ name }: GraphCapability): string {
  return `its capability "${name}" has too little remaining capacity for the allocation`;
}
