import { checkMandatoryTargets } from "../nodes/check_mandatory_targets.ts";
import { type Assignment, impliedAssignment } from "../nodes/demand.ts";
import type { GraphCapability, GraphEdge, GraphNode } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { placeOf } from "../read/report.ts";
import { matchTarget } from "./candidates.ts";
import { makeEdge } from "./relationships.ts";

/**
 * Connects an inner node's requirements to the substituted node's targets (TOSCA 2.0, section 15.5), and returns the
 * assignments that this fulfils. The targets' capabilities list only the outer relationships as incoming.
 */
export function connectGiven(
  service: Instantiation,
  source: GraphNode,
  assignments: readonly Assignment[],
): ReadonlySet<Assignment> {
  const done = new Set<Assignment>();
  for (const requirement of source.type.requirements.values()) {
    const given = service.outerTargets?.given.get(`${source.template.name}/${requirement.name}`);
    if (!given) continue;
    const dangling = assignments.filter((each) => each.requirement === requirement && !each.target);
    for (const each of dangling) done.add(each);
    const own = dangling.length > 0 ? dangling : [impliedAssignment(source.template, requirement)];
    const edges: GraphEdge[] = [];
    let isRefused = false;
    for (const [index, outer] of given.edges.entries()) {
      const assignment = assignmentAt(own, index);
      const capability = capabilityFor(service, assignment, source, outer);
      if (capability) edges.push(connectTo(service, assignment, source, capability, edges.length));
      else isRefused = true;
    }
    if (edges.length > 0) source.edges.set(requirement.name, edges);
    if (!isRefused) checkMandatoryTargets(service, given);
  }
  return done;
}

/**
 * Returns the assignment for the target at `index`. Each assignment covers `count` targets, and the last covers the
 * rest.
 */
function assignmentAt(assignments: readonly Assignment[], index: number): Assignment {
  let end = 0;
  return assignments.find(({ count }) => index < (end += typeof count === "number" ? count : 1)) ??
    assignments.at(-1)!;
}

/**
 * Returns the capability that the outer relationship targets, or another capability of the same node if that capability
 * does not match.
 */
function capabilityFor(
  service: Instantiation,
  assignment: Assignment,
  source: GraphNode,
  outer: GraphEdge,
): GraphCapability | undefined {
  const { requirement } = assignment;
  const plain = { ...assignment, filters: [] };
  const { capabilityName = outer.capability.name } = assignment;
  const same = matchTarget(service, { ...plain, capabilityName }, source, outer.target);
  const found = "capability" in same ? same : matchTarget(service, plain, source, outer.target);
  if ("capability" in found) return found.capability;
  service.model.report.error("TOSCA_TARGET", outer.at, {
    what:
      `Cannot use "${outer.target.id}" for requirement "${requirement.name}" of "${source.template.name}" in the substitution of ${outer.source.label}`,
    why: `${found.why} (${placeOf(requirement.key)})`,
    fix: `Name another target for "${outer.name}", or change the substituting template`,
    topic: outer.name,
  });
}

function connectTo(
  service: Instantiation,
  assignment: Assignment,
  source: GraphNode,
  capability: GraphCapability,
  index: number,
): GraphEdge {
  if (assignment.filters.length > 0 && !service.isLenient) {
    const exact = { ...assignment, capabilityName: capability.name };
    service.recheck({ assignment: exact, source, count: 1 }, capability.node);
  }
  return makeEdge(service, assignment, source, capability, index);
}
