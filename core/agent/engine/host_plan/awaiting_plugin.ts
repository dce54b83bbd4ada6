import { lowerFirst, ProblemError } from "../../../base/mod.ts";
import type { Item, ItemResponse } from "../../../plugin/mod.ts";

/** How soon the program of a plugin is asked again. */
const againMs = 3_000;

/**
 * Returns how items are whose plugin is a program that is away, as while it restarts: they wait, and keep what they have. Nothing for
 * any other error.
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
