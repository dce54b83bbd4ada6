import type { Clock } from "../../../ports/mod.ts";
import { Backoff } from "../controllers/backoff.ts";

const backoff = new Backoff(50, Infinity);

/**
 * Looks again and again, with growing pauses, until something is found or it has waited for `patienceMs`. Returns what it
 * found last.
 */
export async function pollUntilFound<T>(
  look: () => Promise<readonly T[]>,
  clock: Clock,
  patienceMs: number,
): Promise<readonly T[]> {
  const endMs = clock.monotonicMs() + patienceMs;
  for (let attempt = 1;; attempt++) {
    const found = await look();
    const leftMs = endMs - clock.monotonicMs();
    if (found.length > 0 || leftMs <= 0) return found;
    await clock.sleep(Math.min(backoff.delayMs(attempt), leftMs));
  }
}
