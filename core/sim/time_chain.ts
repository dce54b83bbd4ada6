/**
 * Maximum length of a timer chain within `spanMs`. The busiest simulation run reaches a few dozen, and one timer per
 * millisecond, as in a long packet exchange, stays below the limit.
 */
const linksMax = 1_000;
const spanMs = 900;

/** Stack traces are captured for this many timers before the chain reaches its limit. */
const stacksMax = 30;

/** Stack frames to omit, because they do not help to locate the code that set a timer. */
const ignoredFrames = /new Promise|(?:host_clock|time_chain|virtual_clock)\.ts:/;

/** A timer's position in a chain, in which each timer was set by code that the previous timer woke. */
export interface Link {
  /** The time at which the chain began. */
  readonly sinceMs: number;
  readonly number: number;
  /** The stack trace of the code that set the timer. Captured only near the limit. */
  readonly stack?: string;
}

/** Livelock detector: fails a simulation in which timers keep setting new timers while virtual time barely advances. */
export class TimeChain {
  #last: Link = { sinceMs: -Infinity, number: 0 };
  #stacks: string[] = [];

  /** Starts a new chain, for work that was not triggered by a timer. */
  begin(): void {
    this.#last = { sinceMs: -Infinity, number: 0 };
  }

  /** Returns the chain position of a new timer that is due at `atMs`. */
  set(atMs: number): Link {
    const { sinceMs, number } = this.#last;
    if (atMs - sinceMs > spanMs) return { sinceMs: atMs, number: 0 };
    const link = { sinceMs, number: number + 1 };
    return link.number > linksMax - stacksMax ? { ...link, stack: stackHere() } : link;
  }

  /** Continues the chain from a timer that fires. Throws if the chain is too long. */
  fire(link: Link, nowMs: number): void {
    this.#last = link;
    if (link.stack === undefined) return;
    this.#stacks.push(link.stack);
    if (link.number < linksMax) return;
    const stacks = [...new Set(this.#stacks.splice(0))];
    throw new Error(
      `at ${nowMs} ms livelock detected: a chain of ${linksMax} timers, each set by code that the previous timer ` +
        `woke, fired within ${
          (nowMs - link.sinceMs).toFixed(3)
        } ms. The last timers were set here:\n${stacks.join("\n\n")}`,
    );
  }
}

/** Captures a stack trace. Raises the trace limit temporarily, because simulations disable stack traces for speed. */
function stackHere(): string {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 20;
  const { stack = "" } = new Error();
  Error.stackTraceLimit = limit;
  return stack.split("\n").filter((line) => /^ +at /.test(line) && !ignoredFrames.test(line)).join(
    "\n",
  );
}
