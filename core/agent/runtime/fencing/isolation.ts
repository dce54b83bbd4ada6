import {
  listOf,
  message,
  type Problem,
  problem,
  ProblemError,
  suggest,
} from "../../../base/mod.ts";
import type { Logger } from "../../../ports/mod.ts";
import { Emitter } from "../context/emitter.ts";

/**
 * Tracks whether the host may act on the shared state. While the host is isolated, running instances keep running and nothing is
 * started. There are three causes:
 *
 * - Shared storage is unreachable. Only the heartbeat decides, because a timeout on any other file may concern that file alone.
 * - The host is paused, because the state is being restored. The heartbeat continues.
 * - The host has an outdated copy of the state, because the state was restored elsewhere.
 */
export class Isolation {
  readonly #reconnectChecks: (() => Promise<unknown>)[] = [];
  readonly #lifted = new Emitter<number | undefined>();
  #outage: Problem | undefined;
  #outageSinceMs: number | undefined;
  #pause: Problem | undefined;
  #outdated: Problem | undefined;

  /** @param servers Returns the hosts of the cluster that serve the state. */
  constructor(
    private readonly logger: Logger,
    private readonly servers: () => readonly string[] = () => [],
  ) {}

  /** Why the host is isolated, if it is. */
  get problem(): Problem | undefined {
    return this.#outdated ?? this.#outage ?? this.#pause;
  }

  get isUnreachable(): boolean {
    return this.#outage !== undefined;
  }

  /** Subscribes to the end of an isolation. The listener receives the monotonic start time of the outage, if there was one. */
  readonly onLifted = this.#lifted.subscribe;

  /** Runs work that needs the shared state. Fails at once while the host is isolated. */
  async guard<T>(work: () => Promise<T>): Promise<T> {
    if (this.problem) throw new ProblemError(this.problem);
    return await work();
  }

  /** Applies `guard` to every function of an object. */
  guardAll<Handlers extends object>(handlers: Handlers): Handlers {
    const guarded = Object.entries(handlers).map((
      [name, handler],
    ) => [name, (...args: unknown[]) => this.guard(() => handler(...args))]);
    return Object.fromEntries(guarded);
  }

  /** Adds a check that runs after an outage, before the host acts on shared storage again. The check may pause the host. */
  beforeReconnect(check: () => Promise<unknown>): void {
    this.#reconnectChecks.push(check);
  }

  pause(reason: Problem): void {
    this.#pause = reason;
  }

  resume(): void {
    this.#pause = undefined;
    this.#notifyIfLifted();
  }

  setOutdated(reason: Problem | undefined): void {
    const wasOutdated = this.#outdated !== undefined;
    this.#outdated = reason;
    if (wasOutdated) this.#notifyIfLifted();
  }

  /** Isolates the host if the heartbeat that started at `sinceMs` failed because shared storage is unreachable. */
  heartbeatFailed(found: Problem, sinceMs: number): void {
    if (found.code !== "STATE_UNREACHABLE" || this.#outage !== undefined) return;
    const servers = this.servers();
    const served = servers.length > 0 ? `. The state is stored on ${listOf(servers)}` : "";
    this.#outage = problem("AGENT_ISOLATED", {
      what: "Shared storage is unreachable",
      why: `${found.why ?? found.what}${served}`,
      fix: message(
        "Make the shared file system reachable again. Until then, running instances keep running and no instance is started. ",
        "If the state is lost for good, power its servers off, and restore it on one host: ",
        suggest("cluster restore --state DIR"),
      ),
      cause: found,
    });
    this.#outageSinceMs ??= sinceMs;
    this.logger.log("error", this.#outage.what, { why: this.#outage.why });
  }

  /** Ends the outage, unless `probe` or a check finds that shared storage is still unreachable. */
  async tryReconnect(probe: () => Promise<unknown>): Promise<void> {
    try {
      for (const attempt of [probe, ...this.#reconnectChecks]) await attempt();
    } catch (error) {
      if (error instanceof ProblemError && error.problem.code === "STATE_UNREACHABLE") return;
    }
    this.#outage = undefined;
    this.logger.log("info", "Shared storage is reachable again");
    this.#notifyIfLifted();
  }

  #notifyIfLifted(): void {
    if (this.problem) return;
    const sinceMs = this.#outageSinceMs;
    this.#outageSinceMs = undefined;
    this.#lifted.emit(sinceMs);
  }
}
