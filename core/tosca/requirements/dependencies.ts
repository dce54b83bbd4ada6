/** Static analysis of node filters and allocations, to find out which parts of the graph they depend on. */
import type { Assignment } from "../nodes/demand.ts";
import type { Instantiation } from "../nodes/instantiation.ts";
import {
  type CallExpression,
  containsCall,
  type Expression,
  parseExpression,
} from "../read/expression.ts";

/**
 * Whether a node filter reads available allocations or incoming relationships, and so depends on the targets of other
 * requirements.
 */
export function readsAllocations({ filters }: Assignment): boolean {
  return filters.some(({ expression }) =>
    containsCall(
      expression,
      ({ name, args }) => name === "available_allocation" || readsIncoming(args),
    )
  );
}

/** Whether a path goes from a capability to its incoming relationships. */
function readsIncoming(args: readonly Expression[]): boolean {
  const words = args.map((each) => each.kind === "literal" ? each.value : undefined);
  return words.some((word, index) =>
    word === "RELATIONSHIP" &&
    (words[index - 1] === "CAPABILITY" || words[index - 2] === "CAPABILITY")
  );
}

/** Whether an allocation uses `$relationship_index`, so that the assignment's relationships are not interchangeable. */
export function allocatesByNumber(service: Instantiation, assignment: Assignment): boolean {
  return allocationContainsCall(service, assignment, ({ name }) => name === "relationship_index");
}

/** Whether an assignment allocates the same amounts from all targets that share a capability definition. */
export function isSameForAllTargets(service: Instantiation, assignment: Assignment): boolean {
  return !allocationContainsCall(service, assignment, ({ name, args: [first, second] }) => {
    if (!pathFunctions.has(name)) return false;
    // In an allocation, SELF is the relationship, so only paths through SOURCE are independent of the target.
    const isKnown = first?.kind === "literal" && second?.kind === "literal";
    return !isKnown || first.value === "SELF" && second.value !== "SOURCE";
  });
}

const pathFunctions = new Set([
  "get_property",
  "get_attribute",
  "get_artifact",
  "available_allocation",
]);

function allocationContainsCall(
  { model }: Instantiation,
  { written }: Assignment,
  isWanted: (call: CallExpression) => boolean,
): boolean {
  for (const { value } of written?.allocation?.values() ?? []) {
    const expression = parseExpression(value, model.report);
    if (expression && containsCall(expression, isWanted)) return true;
  }
  return false;
}
