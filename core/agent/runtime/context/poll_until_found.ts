import type { Clock } from "../../../ports/mod.ts";
import { Backoff } from "../controllers/backoff.ts";

const backoff = new Backoff(50, Infinity);

/** Polls with exponential backoff until the result is not empty or `patienceMs` has passed. Returns the last result. */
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
