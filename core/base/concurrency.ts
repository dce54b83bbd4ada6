/** Like `Promise.all(values.map(work))`, but with a concurrency limit. The results keep the order of `values`. */
export async function mapConcurrently<T, U>(
  values: readonly T[],
  concurrencyMax: number,
  work: (value: T) => Promise<U>,
): Promise<U[]> {
  const results = new Array<U>(values.length);
  let next = 0;
  const worker = async () => {
    for (let index = next++; index < values.length; index = next++) {
      results[index] = await work(values[index]);
    }
  };
  await Promise.all(Array.from({ length: Math.min(concurrencyMax, values.length) }, worker));
  return results;
}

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
