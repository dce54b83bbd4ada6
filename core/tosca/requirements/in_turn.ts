import type { Demand } from "../nodes/demand.ts";
import type { GraphCapability, GraphNode } from "../nodes/graph.ts";
import { Pending } from "../nodes/graph_access.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { hasRoom, judge, type Judgement } from "./candidates.ts";
import { connect, disconnect } from "./relationships.ts";

/** The maximum number of candidate matches to try for one set of demands. */
const judgementsMax = 20_000;

/** The result of sequential fulfilment: success, or the demand that failed with the rejection reason for each node. */
export type InTurnResult =
  | { readonly isSolved: true }
  | {
    readonly isSolved: false;
    readonly demand: Demand;
    readonly refusals: readonly Judgement[];
    readonly isSpent: boolean;
  };

/**
 * Fulfils demands whose filters read other allocations (TOSCA 2.0, section 10.2.1.8). Demands are processed
 * sequentially, so each filter sees the earlier allocations. If a demand has no match, the search backtracks to the
 * previous demand.
 */
export function fulfilInTurn(service: Instantiation, demands: readonly Demand[]): InTurnResult {
  return new InTurn(service, demands).run();
}

class InTurn {
  readonly #service: Instantiation;
  /** The demands, repeated once per requested relationship. */
  readonly #wanted: readonly Demand[];
  #judgements = 0;
  #furthest = -1;
  #refusals: readonly Judgement[] = [];

  constructor(service: Instantiation, demands: readonly Demand[]) {
    this.#service = service;
    this.#wanted = demands.flatMap((each) => Array.from({ length: each.count }, () => each));
  }

  run(): InTurnResult {
    this.#service.seesUnfinished = true;
    try {
      if (this.#connect(0)) return { isSolved: true };
    } finally {
      this.#service.seesUnfinished = false;
    }
    return {
      isSolved: false,
      demand: this.#wanted[Math.max(0, this.#furthest)],
      refusals: this.#refusals,
      isSpent: this.#judgements >= judgementsMax,
    };
  }

  #connect(at: number): boolean {
    if (at === this.#wanted.length) return true;
    const { assignment, source } = this.#wanted[at];
    const refusals: Judgement[] = [];
    for (const node of this.#service.candidatesFor(assignment)) {
      if (this.#judgements >= judgementsMax) return false;
      const found = this.#judge(this.#wanted[at], node);
      if (!found) continue;
      if (!("capability" in found)) {
        refusals.push(found);
        continue;
      }
      connect(this.#service, assignment, source, found.capability);
      if (this.#connect(at + 1)) return true;
      disconnect(assignment, source);
    }
    if (at > this.#furthest) {
      this.#furthest = at;
      this.#refusals = refusals;
    }
    return false;
  }

  #judge(demand: Demand, node: GraphNode): Judgement | undefined {
    const { assignment, source } = demand;
    const known = source.edges.get(assignment.requirement.name) ?? [];
    const isTaken = known.some((each) => each.target === node && each.at === assignment.at);
    if (node === source || isTaken) return undefined;
    this.#judgements++;
    const judgement = judgeNow(this.#service, demand, node);
    if (!judgement || !("capability" in judgement)) return judgement;
    return hasRoom(this.#service, assignment, source, judgement.capability)
      ? judgement
      : { node, why: noRoom(judgement.capability), code: "filter" };
  }
}

function judgeNow(
  service: Instantiation,
  { assignment, source }: Demand,
  node: GraphNode,
): Judgement | undefined {
  try {
    return judge(service, assignment, source, node);
  } catch (error) {
    if (!(error instanceof Pending)) throw error;
    return {
      node,
      why: `its filter looks at ${error.message}, which is not there yet`,
      code: "filter",
    };
  }
}

function noRoom({ name }: GraphCapability): string {
  return `its capability "${name}" has too little left for what is allocated`;
}
