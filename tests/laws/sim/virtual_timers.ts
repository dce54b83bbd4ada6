import type { VirtualClock } from "../../../core/sim/mod.ts";

/** Runs `work` while `setTimeout` uses virtual time. The CLI polls and times out with that function. */
export async function withVirtualTimers<T>(
  clock: VirtualClock,
  work: () => Promise<T>,
): Promise<T> {
  const real = { setTimeout, clearTimeout };
  Object.assign(globalThis, {
    setTimeout: (callback: () => void, delayMs = 0): () => void =>
      clock.schedule(delayMs, callback),
    clearTimeout: (timer?: number | (() => void)): void =>
      typeof timer === "function" ? timer() : real.clearTimeout(timer),
  });
  try {
    return await work();
  } finally {
    Object.assign(globalThis, real);
  }
}
