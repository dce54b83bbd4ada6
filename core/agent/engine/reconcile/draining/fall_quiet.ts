import type { Clock, Files } from "../../../../ports/mod.ts";
import { connectionsTo } from "../../../services/claims/connections.ts";

/** A port is idle after this long without a new connection. Load balancers probe their backends once a second. */
const quietMs = 1_200;

const lookEveryMs = 100;

/**
 * Waits until the ports have no open or new connections. Clients may keep connecting briefly after they were signalled
 * to reload. Returns false on timeout.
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
