import type { Assignment, Demand } from "../nodes/demand.ts";
import type { PendingError } from "../nodes/graph_access.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import { capitalised } from "../read/grammar.ts";
import { placeOf } from "../read/report.ts";
import type { Template } from "../resolve/templates.ts";
import type { MatchResult } from "./candidates.ts";
import type { DemandMatches } from "./target_matcher.ts";

/** Reports that a demand has too few matching targets, with the rejection reason for each other node. */
export function reportUnfulfilled(
  service: Instantiation,
  { demand, fitting, rejections }: DemandMatches,
): void {
  const { assignment, source, count } = demand;
  if (assignment.isOptional || service.isFulfilledExternally(demand)) return;
  if (wasReported(service, assignment)) return;
  const { requirement } = assignment;
  const ambiguous = rejections.find((each) => "code" in each && each.code === "ambiguous");
  const name = `requirement "${requirement.name}" of ${source.label}`;
  if (ambiguous && "why" in ambiguous && fitting.length === 0) {
    service.model.report.error("TOSCA_TARGET_AMBIGUOUS", assignment.at, {
      what: `Cannot determine which capability of ${ambiguous.node.label} fulfils ${name}`,
      why: ambiguous.why,
      fix: 'Name one with "capability"',
    });
    return;
  }
  // Only warn during validation, because a node outside the service may fulfil the requirement.
  service.model.report[service.isLenient ? "warn" : "error"]("TOSCA_UNFULFILLED", assignment.at, {
    what: count === 1
      ? `Cannot fulfil ${name}`
      : `Cannot fulfil ${name}: it needs ${count} targets, but only ${fitting.length} match`,
    why: explain(rejections, wanted(assignment)),
    fix: `Add a matching node template, or name the target (the requirement is defined at ${
      placeOf(requirement.key)
    })`,
  });
}

function wanted({ targetType, capabilityType }: Assignment): string {
  if (targetType) return `a node of the type "${targetType.name}"`;
  return capabilityType
    ? `a node with a capability of the type "${capabilityType.name}"`
    : "a node";
}

function explain(rejections: readonly MatchResult[], what: string): string {
  const reasons = rejections.flatMap((each) =>
    "why" in each ? [`${each.node.id}: ${each.why}`] : []
  );
  if (reasons.length === 0) return `There is no other node. Required: ${what}`;
  const more = reasons.length > 8 ? `; and ${reasons.length - 8} more` : "";
  return `Required: ${what}. ${reasons.slice(0, 8).join("; ")}${more}`;
}

/** A postponed demand or selectable node template, with the dependency that blocks it. */
export interface Postponed {
  readonly demand?: Demand;
  readonly template?: Template;
  readonly pending: PendingError;
}

/** Reports a dependency cycle between postponed demands or selections. */
export function reportCycle(service: Instantiation, waiting: readonly Postponed[]): void {
  const [{ demand, template }] = waiting;
  const names = waiting.slice(0, shownMax).map(({ demand, template, pending }) =>
    `${
      demand
        ? `requirement "${demand.assignment.requirement.name}" of ${demand.source.id}`
        : `the selection of ${template!.name}`
    } waits for ${pending.message}`
  );
  const more = waiting.length - names.length;
  service.model.report.error(
    "TOSCA_EVALUATION_CYCLE",
    demand ? demand.assignment.at : template!.key,
    {
      what: "Cannot fulfil requirements that depend on each other",
      why: `${capitalised(names.join("; "))}${more > 0 ? `; and ${more} more` : ""}`,
      fix: "Name the target of one of them, without a node filter",
    },
  );
}

/** The maximum number of cycle members that a message lists. */
const shownMax = 8;

/** Whether the requirement definition or a node filter already has an error, which explains why no target matches. */
export function wasReported(
  { model }: Instantiation,
  { requirement, filters }: Assignment,
): boolean {
  return model.report.hasErrorIn(requirement.at) ||
    filters.some(({ expression }) => model.report.hasErrorIn(expression.at));
}
