import type { Assignment, Demand } from "../nodes/demand.ts";
import type { GraphCapability, GraphEdge, GraphNode } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { firstFit, firstFits } from "../search/first_fit.ts";
import { isUnsatisfiable, search, variablesMax } from "../search/search.ts";
import { allocationsOf, remainingCapacity } from "./candidates.ts";
import { AllocationProblem } from "./allocation_problem.ts";
import { allocatesByNumber } from "./dependencies.ts";
import { type DemandMatches, withoutSource } from "./target_matcher.ts";
import { connect, makeEdge } from "./relationships.ts";

/**
 * Assigns targets to demands that compete for capacity, and reports a conflict if no solution exists. Throws
 * `PendingError`, before changing the graph, if a capacity is not known yet.
 */
export function solveBySearch(service: Instantiation, group: readonly DemandMatches[]): void {
  const allocation = new AllocationProblem(service, group);
  const targets = firstFit(allocation.variables, allocation.capacities) ?? runSearch(allocation);
  if (typeof targets === "string") {
    for (const { demand } of group) service.settle(demand);
    if (targets === "budget") return reportBudget(service, group.map(({ demand }) => demand));
    return reportConflict(service, group);
  }
  let at = 0;
  for (const { demand, fitting } of group) {
    const chosen = targets.slice(at, at + demand.count);
    if (!allocatesByNumber(service, demand.assignment)) chosen.sort((a, b) => a - b);
    at += demand.count;
    for (const each of chosen) connect(service, demand.assignment, demand.source, fitting[each]);
    service.settle(demand);
  }
}

/**
 * Connects single-target demands by first fit, in order. A demand stays unfulfilled if no target has capacity. Throws
 * `PendingError`, before changing the graph, if a capacity is not known yet.
 */
export function connectInOrder(service: Instantiation, group: readonly DemandMatches[]): void {
  const { variables, capacities } = new AllocationProblem(service, group);
  const targets = [...firstFits(variables, capacities)];
  for (const [index, { demand, fitting }] of group.entries()) {
    const target = targets[index];
    if (target !== undefined) connect(service, demand.assignment, demand.source, fitting[target]);
    service.settle(demand);
  }
}

/** Runs the search. Returns the target index for each variable, or the reason for failure. */
function runSearch(allocation: AllocationProblem): readonly number[] | "unsatisfiable" | "budget" {
  const { variables, optionCount } = allocation;
  if (variables.length > variablesMax || optionCount > optionsMax) return "budget";
  const result = search(allocation.problem);
  return "failed" in result
    ? result.failed
    : result.choice.map((each, index) => variables[index].targetOf(each));
}

/** The search is skipped if it would have to materialise more options than this. */
const optionsMax = 2_000_000;

/** Reports that the search exhausted its budget without a result. */
export function reportBudget(service: Instantiation, group: readonly Demand[]): void {
  const [{ assignment }] = group;
  service.model.report.error("TOSCA_SEARCH_BUDGET", assignment.at, {
    what:
      `Cannot decide within the search budget how ${group.length} requirements share their targets`,
    why: "A solution may exist, but the search stopped before trying all combinations",
    fix: "Name the targets of some of the requirements",
  });
}

/** Reports a minimal set of demands that cannot be fulfilled together. */
function reportConflict(service: Instantiation, group: readonly DemandMatches[]): void {
  if (group.some(({ demand }) => service.isFulfilledExternally(demand))) return;
  const core = minimalConflict(service, group);
  const [{ demand }] = core;
  if (core.every(({ demand }) => demand.assignment.isOptional)) return;
  const names = core.map(({ demand: { assignment, source } }) =>
    `"${assignment.requirement.name}" of ${source.id} (${
      describeAllocations(service, assignment, source, core)
    })`
  );
  const rooms = [...new Set(core.flatMap((each) => withoutSource(each).fitting))].slice(0, 12).map((
    each,
  ) => `${each.node.id}: ${describeCapacity(each, core)}`);
  // Only warn during validation, because nodes outside the service may have enough capacity.
  const mayBeElsewhere = service.isLenient &&
    core.some(({ demand }) => !demand.assignment.target);
  const severity = mayBeElsewhere ? "warn" : "error";
  service.model.report[severity]("TOSCA_UNFULFILLED", demand.assignment.at, {
    what: core.length === 1
      ? `Cannot fulfil requirement ${names[0]}`
      : `Cannot fulfil these requirements together: ${names.join(", ")}`,
    why: `The remaining capacity is ${
      rooms.join("; ")
    }. Removing any one of these requirements would resolve the conflict`,
    fix: "Add a target, raise the targets' capacity, or allocate less",
  });
}

/** Shrinks a conflict to an approximately minimal set, by removing each demand that is not needed for the conflict. */
function minimalConflict(
  service: Instantiation,
  group: readonly DemandMatches[],
): readonly DemandMatches[] {
  const { problem } = new AllocationProblem(service, group);
  const kept = new Set(group.keys());
  for (const index of group.keys()) {
    if (index >= triedMax || kept.size === 1) break;
    kept.delete(index);
    const variables = problem.variables.filter((each) => kept.has(each.group));
    if (!isUnsatisfiable({ ...problem, variables })) kept.add(index);
  }
  return group.filter((_, index) => kept.has(index));
}

/** The maximum number of demands that conflict minimisation tries to remove. */
const triedMax = 60;

function describeAllocations(
  service: Instantiation,
  assignment: Assignment,
  source: GraphNode,
  core: readonly DemandMatches[],
): string {
  const own = core.find(({ demand }) => demand.source === source);
  const fitting = own && withoutSource(own).fitting[0];
  if (!fitting) return "nothing";
  const edge: GraphEdge = makeEdge(service, assignment, source, fitting);
  return (allocationsOf(edge) ?? []).map(({ property, amount }) => `${amount} of ${property}`).join(
    ", ",
  );
}

function describeCapacity(capability: GraphCapability, core: readonly DemandMatches[]): string {
  const properties = new Set(
    core.flatMap(({ demand }) => [...demand.assignment.written?.allocation?.keys() ?? []]),
  );
  return [...properties].map((each) => `${remainingCapacity(capability, each)} of ${each}`).join(
    ", ",
  );
}
