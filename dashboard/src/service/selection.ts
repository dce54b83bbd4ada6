import type { InstanceView } from "../api/types.ts";
import { byState, shouldRun } from "../states.ts";
import { nodeOf } from "./boxes.ts";

/**
 * Returns the instance that the URL selects, or by default the instance in the worst state. An instance that has moved
 * is listed on two hosts, so the URL can also name the host.
 */
export function selectedInstance(
  programs: readonly InstanceView[],
  query: URLSearchParams,
): InstanceView | undefined {
  const [at, node, on] = ["at", "node", "on"].map((name) => query.get(name));
  const sorted = programs.toSorted((a, b) =>
    Number(shouldRun(b)) - Number(shouldRun(a)) || byState(a.state, b.state)
  );
  return sorted.find(({ id, host }) => id === at && host === on) ??
    sorted.find(({ id }) => id === at) ??
    sorted.find((each) => nodeOf(each) === node && (on === null || each.host === on)) ?? sorted[0];
}
