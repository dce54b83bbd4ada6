import { type Problem, problem, ProblemError } from "../../base/mod.ts";
import type { Clock, Logger } from "../../ports/mod.ts";

/** How often the shared state is tried while it does not answer. */
const tryEveryMs = 2_000;

/**
 * Tracks whether shared storage is reachable. Only the heartbeat decides: a timeout on any other file may concern that file alone.
 *
 * While the host is isolated, running instances keep running and nothing is started. The isolation ends with the next heartbeat that
 * succeeds.
 */
export class Isolation {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #try: () => Promise<unknown>;
  readonly #signal: AbortSignal;
  readonly #onLifted = new Set<(sinceMs: number) => void>();
  #problem: Problem | undefined;

  constructor(clock: Clock, logger: Logger, attempt: () => Promise<unknown>, signal: AbortSignal) {
    this.#clock = clock;
    this.#logger = logger;
    this.#try = attempt;
    this.#signal = signal;
  }

  /** Why the host is isolated; nothing where it is not. */
  get problem(): Problem | undefined {
    return this.#problem;
  }

  /** Calls back when an isolation ends, with the monotonic time of its start. Returns how to stop. */
  onLifted(callback: (sinceMs: number) => void): () => void {
    this.#onLifted.add(callback);
    return () => this.#onLifted.delete(callback);
  }

  /** Does something with the shared state: refused at once while it is known not to answer. */
  async guard<T>(work: () => Promise<T>): Promise<T> {
    if (this.#problem) throw new ProblemError(this.#problem);
    return await work();
  }

  /** Isolates the host if the heartbeat that started at `sinceMs` failed because shared storage is unreachable. */
  heartbeatFailed(found: Problem, sinceMs: number): void {
    if (found.code !== "STATE_UNREACHABLE" || this.#problem !== undefined) return;
    this.#problem = problem("AGENT_ISOLATED", {
      what: "The shared state does not answer",
      why: found.why ?? found.what,
      fix:
        "Make its file system available again. Until then, running instances keep running and nothing is started",
      cause: found,
    });
    this.#logger.log("error", this.#problem.what, { why: this.#problem.why });
    this.#recover(sinceMs);
  }

  async #recover(sinceMs: number): Promise<void> {
    while (!this.#signal.aborted) {
      await this.#clock.sleep(tryEveryMs, this.#signal).catch(() => {});
      if (this.#signal.aborted) return;
      try {
        await this.#try();
      } catch (error) {
        const isAway = error instanceof ProblemError &&
          error.problem.code === "STATE_UNREACHABLE";
        if (isAway) continue;
      }
      break;
    }
    this.#problem = undefined;
    this.#logger.log("info", "The shared state answers again");
    for (const callback of [...this.#onLifted]) callback(sinceMs);
  }
}
