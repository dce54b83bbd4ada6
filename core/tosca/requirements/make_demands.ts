import { hasDeferredCall } from "../functions/datum.ts";
import type { Assignment, Demand } from "../nodes/demand.ts";
import type { GraphNode } from "../nodes/graph.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { withoutOmittedInputs } from "../nodes/omitted_inputs.ts";
import { checkedCount, readCount } from "../nodes/make_nodes.ts";
import { parseExpression } from "../read/expression.ts";
import type { Template } from "../resolve/templates.ts";
import { connectGiven } from "./mapped_targets.ts";
import { checkCounts, readAssignments } from "./read_assignments.ts";

/** Creates the demands of a template's nodes in requirement order, and marks those requirements as pending. */
export function makeDemands(service: Instantiation, template: Template): Demand[] {
  if (!template.type) return [];
  const nodes = service.existingNodesOf(template.name);
  if (nodes.length === 0) readAssignments(service, template); // Called only to report invalid assignments.
  if (nodes.length === 0 || nodes[0].isExternal || nodes[0].template !== template) return [];
  const assignments = readAssignments(service, template);
  return nodes.flatMap((source) => demandsOf(service, source, assignments));
}

function demandsOf(
  service: Instantiation,
  source: GraphNode,
  assignments: readonly Assignment[],
): Demand[] {
  const demands: Demand[] = [];
  const computed = new Set<Assignment["requirement"]>();
  const counts = new Map<Assignment, number>();
  const given = connectGiven(service, source, assignments);
  for (const assignment of assignments) {
    if (given.has(assignment)) continue;
    const count = demandCount(service, assignment, source);
    if (count === undefined) continue;
    counts.set(assignment, count);
    if (typeof assignment.count !== "number") computed.add(assignment.requirement);
    if (count === 0) continue;
    demands.push({ assignment, source, count });
    const { name } = assignment.requirement;
    const pending = source.pending ??= new Map();
    pending.set(name, (pending.get(name) ?? 0) + 1);
    service.openDemands++;
  }
  for (const requirement of computed) {
    const own = assignments.filter((each) => each.requirement === requirement);
    checkCounts(
      service,
      source.label,
      requirement,
      own.map((each) => ({
        at: each.at,
        count: counts.get(each),
        isOptional: each.isOptional,
      })),
    );
  }
  return demands;
}

/** Returns the number of requested relationships, or `undefined` if the count is invalid or cannot be evaluated. */
function demandCount(
  service: Instantiation,
  { count, requirement }: Assignment,
  source: GraphNode,
): number | undefined {
  if (typeof count === "number") return count;
  const expression = parseExpression(count, service.model.report);
  if (expression && !withoutOmittedInputs(expression, service.omittedInputs)) return 1;
  const label = `requirement "${requirement.name}" of ${source.label}`;
  const value = readCount(
    service,
    count,
    label,
    () => service.evaluateAt(count, source, requirement.name),
  );
  if (!value) return undefined;
  if (hasDeferredCall(value)) return 1;
  return checkedCount(service, value, count, label);
}
