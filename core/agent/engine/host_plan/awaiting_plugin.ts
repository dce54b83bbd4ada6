import { lowerFirst, ProblemError } from "../../../base/mod.ts";
import type { Item, ItemResponse } from "../../../plugin/mod.ts";

/** The retry interval for a plugin server that is unavailable. */
const againMs = 3_000;

/**
 * Returns `pending` responses that keep the items' resources if a plugin server is unavailable. Returns `undefined` for
 * other errors.
 */
export function awaitingPlugin(
  plugin: string,
  items: readonly Item[],
  error: unknown,
): ReadonlyMap<string, ItemResponse> | undefined {
  if (!(error instanceof ProblemError) || error.problem.code !== "PLUGIN_AWAY") return undefined;
  const { why = "", fix } = error.problem;
  return new Map(items.map(({ id, owned }) => [id, {
    ...{ id, phase: "pending", owned, fix, again: { afterMs: againMs } },
    why: `It waits for plugin "${plugin}": ${lowerFirst(why)}`,
  }]));
}
