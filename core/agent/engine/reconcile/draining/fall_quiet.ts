import type { Clock, Files } from "../../../../ports/mod.ts";
import { connectionsTo } from "../../../services/claims/connections.ts";

/** Nobody connects any more who has not for so long: load balancers look at copies once a second. */
const quietMs = 1_200;

const lookEveryMs = 100;

/**
 * Waits until nobody connects to ports of this host any more and no connection is open, but not longer than it may take. Who was told
 * to connect elsewhere may go on for a moment: a signal that was sent is no answer. Returns whether it has become so.
 */
export async function fallQuiet(
  ports: ReadonlySet<number>,
  { clock, files }: { readonly clock: Clock; readonly files: Pick<Files, "readText"> },
  withinMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const endMs = clock.monotonicMs() + withinMs;
  let known = await connectionsTo(ports, files);
  let newestMs = clock.monotonicMs();
  for (let nowMs = newestMs; nowMs < endMs; nowMs = clock.monotonicMs()) {
    if (!known.isAnyOpen && nowMs - newestMs >= quietMs) return true;
    await clock.sleep(lookEveryMs, signal);
    const found = await connectionsTo(ports, files);
    if (!found.all.isSubsetOf(known.all)) newestMs = clock.monotonicMs();
    known = found;
  }
  return false;
}
