/**
 * Pending cleanups for the agents, processes and directories of a benchmark. They must run however the benchmark ends.
 */
const cleanups = new Set<() => Promise<void>>();

/** The maximum number of cleanup passes. A benchmark may register new cleanups while a pass is running. */
const passesMax = 5;

/**
 * Registers a cleanup, and returns an idempotent function that runs the cleanup. `runAllCleanups()` runs the cleanups
 * that are still pending.
 */
export function registerCleanup(cleanup: () => Promise<void>): () => Promise<void> {
  let running: Promise<void> | undefined;
  const once = () => running ??= cleanup().finally(() => cleanups.delete(once));
  cleanups.add(once);
  return once;
}

/** Runs all pending cleanups and returns their errors. */
export async function runAllCleanups(): Promise<unknown[]> {
  const reasons: unknown[] = [];
  for (let pass = 0; pass < passesMax && cleanups.size > 0; pass++) {
    const ends = await Promise.allSettled([...cleanups].map((cleanup) => cleanup()));
    for (const end of ends) if (end.status === "rejected") reasons.push(end.reason);
  }
  return reasons;
}

/** Creates a temporary directory and registers its removal. */
export async function temporaryDirectory(): Promise<{ path: string; remove(): Promise<void> }> {
  const path = await Deno.makeTempDir({ prefix: "khutulun-bench-" });
  return { path, remove: registerCleanup(() => Deno.remove(path, { recursive: true })) };
}

/**
 * Awaits `work` with a timeout. The timer also keeps the event loop alive: with only an unresolved promise left, Deno
 * would exit without printing the results.
 */
export async function withTimeout<T>(limitMs: number, what: string, work: Promise<T>): Promise<T> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<never>((_, reject) => {
    const error = new Error(`${what} timed out after ${limitMs / 60_000} minutes`);
    timer = setTimeout(() => reject(error), limitMs);
  });
  try {
    return await Promise.race([work, late]);
  } finally {
    clearTimeout(timer);
  }
}
