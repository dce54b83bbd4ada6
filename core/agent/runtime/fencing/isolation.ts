import { type Problem, problem, ProblemError } from "../../../base/mod.ts";
import type { Clock, Logger } from "../../../ports/mod.ts";

/** How often the shared state is tried while it does not answer. */
const tryEveryMs = 2_000;

/**
 * Tracks whether the host may act on the shared state. While the host is isolated, running instances keep running and nothing is
 * started. There are two causes:
 *
 * - Shared storage is unreachable. Only the heartbeat decides, because a timeout on any other file may concern that file alone.
 * - The host is paused, because the state is being restored. The heartbeat continues.
 */
export class Isolation {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #try: () => Promise<unknown>;
  readonly #signal: AbortSignal;
  readonly #onLifted = new Set<(outageSinceMs: number | undefined) => void>();
  #outage: Problem | undefined;
  #outageSinceMs: number | undefined;
  #pause: Problem | undefined;

  constructor(clock: Clock, logger: Logger, attempt: () => Promise<unknown>, signal: AbortSignal) {
    this.#clock = clock;
    this.#logger = logger;
    this.#try = attempt;
    this.#signal = signal;
  }

  /** Why the host is isolated, if it is. */
  get problem(): Problem | undefined {
    return this.#outage ?? this.#pause;
  }

  get isUnreachable(): boolean {
    return this.#outage !== undefined;
  }

  /** Calls back when an isolation ends, with the monotonic start time of its outage, if there was one. Returns how to stop. */
  onLifted(callback: (outageSinceMs: number | undefined) => void): () => void {
    this.#onLifted.add(callback);
    return () => this.#onLifted.delete(callback);
  }

  /** Runs work that needs the shared state. Fails at once while the host is isolated. */
  async guard<T>(work: () => Promise<T>): Promise<T> {
    if (this.problem) throw new ProblemError(this.problem);
    return await work();
  }

  pause(reason: Problem): void {
    this.#pause = reason;
  }

  resume(): void {
    this.#pause = undefined;
    this.#notifyIfLifted();
  }

  /** Isolates the host if the heartbeat that started at `sinceMs` failed because shared storage is unreachable. */
  heartbeatFailed(found: Problem, sinceMs: number): void {
    if (found.code !== "STATE_UNREACHABLE" || this.#outage !== undefined) return;
    this.#outage = problem("AGENT_ISOLATED", {
      what: "The shared state does not answer",
      why: found.why ?? found.what,
      fix:
        "Make its file system available again. Until then, running instances keep running and nothing is started",
      cause: found,
    });
    this.#outageSinceMs ??= sinceMs;
    this.#logger.log("error", this.#outage.what, { why: this.#outage.why });
    this.#recover();
  }

  async #recover(): Promise<void> {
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
    this.#outage = undefined;
    this.#logger.log("info", "The shared state answers again");
    this.#notifyIfLifted();
  }

  #notifyIfLifted(): void {
    if (this.problem) return;
    const sinceMs = this.#outageSinceMs;
    this.#outageSinceMs = undefined;
    for (const callback of [...this.#onLifted]) callback(sinceMs);
  }
}
