import { fail, formatDurationMs } from "../base/mod.ts";

/**
 * The maximum clock skew within a cluster. Timestamps in certificates, tokens and records are compared across hosts.
 */
export const clockSkewMsMax = 5 * 60 * 1_000;

/** Throws `TRUST_CLOCK_OFF` if the clocks of two hosts differ by more than `clockSkewMsMax`. */
export function checkClock(
  here: { readonly host: string; readonly nowMs: number },
  there: { readonly host: string; readonly nowMs: number },
): void {
  const differenceMs = here.nowMs - there.nowMs;
  if (Math.abs(differenceMs) <= clockSkewMsMax) return;
  const amount = formatDurationMs(Math.round(Math.abs(differenceMs) / 1_000) * 1_000);
  fail("TRUST_CLOCK_OFF", {
    what: `Clock skew is too large: the clock of "${here.host}" is ${amount} ${
      differenceMs > 0 ? "ahead of" : "behind"
    } the clock of "${there.host}"`,
    why: `Certificates and tokens depend on the clock; ${
      formatDurationMs(clockSkewMsMax)
    } is the largest difference allowed`,
    fix: "Correct the clock, preferably with NTP (timedatectl set-ntp true), and try again",
  });
}
