const pauseMsMin = 5;

/**
 * Polls until a condition is true. Throws after `limitMs`, which only guards against a hang.
 *
 * The pause between polls grows with the time waited, up to `pauseMsMax`, because many conditions start a process.
 */
export async function eventually(
  isTrue: () => boolean | Promise<boolean>,
  limitMs = 120_000,
  pauseMsMax = 500,
): Promise<void> {
  const startMs = performance.now();
  while (!await isTrue()) {
    const waitedMs = performance.now() - startMs;
    if (waitedMs > limitMs) throw new Error(`Not true within ${limitMs} ms: ${isTrue}`);
    const pauseMs = Math.min(Math.max(waitedMs / 5, pauseMsMin), pauseMsMax);
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}
