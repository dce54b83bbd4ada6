import type { Assignment } from "../nodes/demand.ts";
import { containsCall, type Expression } from "../read/expression.ts";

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
