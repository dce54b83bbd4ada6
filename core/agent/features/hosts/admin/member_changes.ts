import type { HostsContext } from "./hosts_context.ts";

/** Notes changes of liveness from now on. */
export function memberChanges({ membership, clock }: HostsContext, signal: AbortSignal): {
  /** Resolves after a while, or as soon as a host comes or goes. Returns whether one did. */
  within(durationMs: number | undefined): Promise<boolean>;
} {
  let isChanged = false;
  let wake = () => {};
  const stop = membership.onChange(() => {
    isChanged = true;
    wake();
  });
  return {
    async within(durationMs) {
      const early = new AbortController();
      const both = AbortSignal.any([signal, early.signal]);
      if (!isChanged && !signal.aborted) {
        const woken = new Promise<void>((resolve) => {
          wake = resolve;
          both.addEventListener("abort", () => resolve(), { once: true });
        });
        const slept = durationMs === undefined
          ? woken
          : clock.sleep(durationMs, both).catch(() => {});
        await Promise.race([woken, slept]);
      }
      stop();
      early.abort();
      return isChanged;
    },
  };
}
