import { fail } from "../../base/mod.ts";

/** The number of changes that one context may request from one agent in `windowMs`. */
export const changesMax = 600;
const windowMs = 60_000;

/**
 * Rate limiter for changes by callers without administrator rights. Every such request writes a line to the journal,
 * even if it fails or changes nothing, and journald drops the lines of all callers above 10,000 in 30 seconds.
 */
export class ChangeLimiter {
  readonly #counts = new Map<string, number>();
  #sinceMs = -Infinity;

  constructor(private readonly monotonicMs: () => number = () => performance.now()) {}

  /** Counts a request. Throws if the caller has exceeded the limit. */
  admit(who: string): void {
    if (/^(admin:|host:|nobody$)/.test(who)) return;
    const nowMs = this.monotonicMs();
    if (nowMs - this.#sinceMs >= windowMs) {
      this.#counts.clear();
      this.#sinceMs = nowMs;
    }
    const count = (this.#counts.get(who) ?? 0) + 1;
    this.#counts.set(who, count);
    if (count <= changesMax) return;
    fail("API_TOO_MANY_CHANGES", {
      what: `Cannot accept another change from "${who}" now`,
      why: `A context with this role may request ${changesMax} changes a minute`,
      fix: `Try again in ${Math.ceil((this.#sinceMs + windowMs - nowMs) / 1_000)} seconds`,
    });
  }
}
