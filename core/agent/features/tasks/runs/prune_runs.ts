import type { ServiceRef } from "../../../../base/mod.ts";
import type { Store } from "../../../../store/mod.ts";

/** So many runs of a service are kept … */
const keptMin = 20;
/** … and those that were over for less than that. */
const keptMs = 60 * 60 * 1_000;

/** Removes old runs of a service: `known` says since when each is known to be over. */
export async function pruneRuns(
  store: Pick<Store, "runs">,
  ref: ServiceRef,
  known: readonly (readonly [id: string, overSinceMs: number | undefined])[],
  nowMs: number,
): Promise<void> {
  const old = known.flatMap(([id, sinceMs]) =>
    sinceMs !== undefined && nowMs - sinceMs > keptMs ? [{ id, sinceMs }] : []
  );
  const surplus = Math.max(0, known.length - keptMin);
  old.sort((a, b) => a.sinceMs - b.sinceMs);
  for (const { id } of old.slice(0, surplus)) await store.runs.remove(ref, id);
}
