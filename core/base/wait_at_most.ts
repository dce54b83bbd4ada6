/** Waits for `work`, but not longer than `limitMs`. Returns false if the work continues in the background, where its error is ignored. */
export async function waitAtMost(
  clock: { sleep(durationMs: number, signal?: AbortSignal): Promise<void> },
  limitMs: number,
  work: Promise<unknown>,
): Promise<boolean> {
  const timer = new AbortController();
  const timeout = clock.sleep(limitMs, timer.signal).then(() => false, () => false);
  try {
    return await Promise.race([work.then(() => true), timeout]);
  } finally {
    timer.abort();
  }
}
