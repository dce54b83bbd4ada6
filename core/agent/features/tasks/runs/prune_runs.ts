import type { ServiceRef } from "../../../../base/mod.ts";
import type { Store } from "../../../../store/mod.ts";

/** Retention: the newest runs of a service are kept, and so is every run that ended within `keptMs`. */
const keptMin = 20;
const keptMs = 60 * 60 * 1_000;

/** Deletes a service's old runs. `known` gives the time since which each run is known to have ended. */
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
