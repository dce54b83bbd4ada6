import type { YamlNode } from "../../yaml/mod.ts";
import { describeDatum, formatDatum, hasDeferredCall } from "../functions/datum.ts";
import type { Assignment, Demand } from "../nodes/demand.ts";
import type { GraphNode } from "../nodes/graph.ts";
import { PendingError } from "../nodes/graph_access.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { capitalised } from "../read/grammar.ts";
import { placeOf } from "../read/report.ts";
import { hasCapacity, type MatchResult, matchTarget } from "./candidates.ts";
import { connect } from "./relationships.ts";
import { wasReported } from "./unfulfilled.ts";

/**
 * Connects a demand whose assignment identifies exactly one node, and reports a mismatch. Returns `false` if the target
 * template has several nodes to choose from. Throws `PendingError`, before changing the graph, if the target is not
 * known yet.
 */
export function fulfilFixed(service: Instantiation, demand: Demand): boolean {
  const { assignment } = demand;
  const nodes = service.nodesOf(assignment.target!.name) ?? [];
  if (!assignment.targetIndex && nodes.length > 1) return false;
  let node: GraphNode | undefined = nodes[0];
  if (assignment.targetIndex) {
    const index = targetIndex(service, demand);
    node = index === undefined ? undefined : nodes[Number(index)];
    if (index !== undefined && !node) reportIndex(service, demand, index, nodes.length);
  }
  if (node) connectFixed(service, demand, node);
  else if (!assignment.targetIndex) reportNoNodes(service, demand);
  service.settle(demand);
  return true;
}

function connectFixed(service: Instantiation, demand: Demand, node: GraphNode): void {
  const { assignment, source } = demand;
  const match = matchFixed(service, demand, node);
  const fits = "capability" in match &&
    !(assignment.isOptional && !hasCapacity(service, assignment, source, match.capability));
  if (fits) connect(service, assignment, source, match.capability);
  if (!assignment.isOptional && (!fits || demand.count > 1)) {
    reportFixed(service, demand, fits ? [] : [match], fits ? 1 : 0);
  }
}

/**
 * Matches an explicit target. A node filter that cannot be evaluated yet is skipped, because there is no alternative
 * target.
 */
function matchFixed(service: Instantiation, demand: Demand, node: GraphNode): MatchResult {
  const { assignment, source } = demand;
  try {
    return matchTarget(service, assignment, source, node);
  } catch (error) {
    if (!(error instanceof PendingError)) throw error;
    // The filter depends on a requirement that is fulfilled later, so re-evaluate the filter at the end.
    service.recheck(demand, node);
    return matchTarget(service, { ...assignment, filters: [] }, source, node);
  }
}

function targetIndex(service: Instantiation, { assignment, source }: Demand): bigint | undefined {
  const node = assignment.targetIndex!;
  const value = service.evaluateAt(node, source, assignment.requirement.name);
  if (!value) return undefined;
  if (typeof value.content === "bigint" && value.content >= 0n) return value.content;
  if (hasDeferredCall(value)) return undefined;
  if (service.model.report.hasErrorIn(node)) return undefined;
  service.model.report.error("TOSCA_TARGET", node, {
    what: `Cannot use ${formatDatum(value)} as the index of a target`,
    why: `An index is an integer of at least 0, found ${describeDatum(value)}`,
    fix: "Use an index of 0 or higher; the first node of a template has the index 0",
  });
  return undefined;
}

function reportIndex(service: Instantiation, demand: Demand, index: bigint, count: number): void {
  if (demand.assignment.isOptional || service.isLenient && count === 0) return;
  const { assignment, source } = demand;
  service.model.report.error("TOSCA_UNFULFILLED", assignment.targetIndex!, {
    what: `Cannot fulfil requirement "${assignment.requirement.name}" of ${source.label}`,
    why: `Node template "${
      assignment.target!.name
    }" has ${count} nodes, none with the index ${index}`,
    fix: "Raise the count of the target, or compute another index",
  });
}

/** Reports a mandatory requirement whose target has the count 0 (TOSCA 2.0, sections 4.2.2 and 8.5.4). */
function reportNoNodes(service: Instantiation, { assignment, source }: Demand): void {
  const { report } = service.model;
  const { name, type, definition: { count } } = assignment.target!;
  // Without a count, or with a wrong one, the cause is reported at the target.
  if (assignment.isOptional || !type || !count || report.hasErrorIn(count)) return;
  // Validation has no inputs, so a computed count may be higher in a deploy.
  if (service.isLenient && count.kind !== "scalar") return;
  report.error("TOSCA_UNFULFILLED", siteOf(assignment), {
    what: `Cannot fulfil requirement "${assignment.requirement.name}" of ${source.label}`,
    why: `The requirement is mandatory, and node template "${name}" has the count 0 (${
      placeOf(count)
    })`,
    fix: `Raise the count of "${name}", or write { node: ${name}, optional: true }`,
  });
}

/** Reports that an explicit target does not match the requirement, or has too few matching nodes. */
export function reportFixed(
  service: Instantiation,
  demand: Demand,
  rejections: readonly MatchResult[],
  connected: number,
): void {
  const { assignment, source } = demand;
  if (wasReported(service, assignment)) return;
  const name = `requirement "${assignment.requirement.name}" of ${source.label}`;
  const rejection = rejections.find((each) => "why" in each) as
    | { why: string; code: string }
    | undefined;
  const at = siteOf(assignment);
  if (rejection?.code === "ambiguous") {
    service.model.report.error("TOSCA_TARGET_AMBIGUOUS", at, {
      what: `Cannot determine which capability of "${assignment.target!.name}" fulfils ${name}`,
      why: rejection.why,
      fix: 'Name one with "capability"',
    });
    return;
  }
  if (!rejection && connected > 0) {
    service.model.report.error("TOSCA_UNFULFILLED", at, {
      what: `Cannot create ${demand.count} relationships for ${name}`,
      why: `Each relationship needs a different node, but "${
        assignment.target!.name
      }" has only ${connected} matching nodes`,
      fix: 'Lower "count", or raise the count of the target',
    });
    return;
  }
  service.model.report.error(
    rejection?.code === "filter" ? "TOSCA_UNFULFILLED" : "TOSCA_TARGET",
    at,
    {
      what: `Cannot fulfil ${name} with "${assignment.target!.name}"`,
      why: rejection
        ? capitalised(rejection.why)
        : "No node of the target template has enough capacity for the allocation",
      fix: `The requirement is defined at ${placeOf(assignment.requirement.key)}`,
    },
  );
}

/** Returns the YAML node at which an assignment's problems are reported: the target name, if there is one. */
function siteOf(assignment: Assignment): YamlNode {
  return assignment.written?.node ?? assignment.at;
}
