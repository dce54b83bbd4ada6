/** Calls `step` until it returns a value, with a pause between calls. Throws if the signal aborts. */
export async function poll<T>(
  intervalMs: number,
  step: () => Promise<T | undefined>,
  signal: AbortSignal = new AbortController().signal,
): Promise<T> {
  for (;;) {
    signal.throwIfAborted();
    const result = await step();
    if (result !== undefined) return result;
    if (intervalMs > 0) await pause(intervalMs, signal);
  }
}

/** Resolves after the duration, or as soon as the signal aborts. */
export async function pause(durationMs: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  const end = () => resolve();
  const timer = setTimeout(end, durationMs);
  signal.addEventListener("abort", end, { once: true });
  await promise;
  clearTimeout(timer);
  signal.removeEventListener("abort", end);
}
