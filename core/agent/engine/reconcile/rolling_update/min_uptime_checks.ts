import type { CrashLoopTracker } from "../restarts/crash_loop_tracker.ts";

/**
 * Tracks the updated instances that have not yet reached their minimum uptime. A rolling update waits for them, and is
 * rolled back if one fails. `ObservedItem.trial` persists this state for other hosts and across agent restarts.
 */
export class MinUptimeChecks {
  /** Whether the service has not been reconciled since the agent started. */
  isNew = true;
  readonly #crashLoops: CrashLoopTracker;
  /** The request that last changed each instance. */
  readonly #requests = new Map<string, number>();

  constructor(crashLoops: CrashLoopTracker) {
    this.#crashLoops = crashLoops;
  }

  begin(id: string, request: number): void {
    this.#requests.set(id, request);
  }

  /** Resumes a check from before the agent restarted. The uptime is unknown, so it is counted from zero. */
  resume(id: string, request: number, nowMs: number): void {
    if (this.#requests.get(id) === request) return;
    this.#requests.set(id, request);
    this.#crashLoops.started(id, nowMs, true);
  }

  /** Begins a check of an instance that may be running already, with or without a known uptime. */
  require(id: string, request: number, nowMs: number): void {
    if (this.#crashLoops.uptimeMs(id, nowMs) === Infinity) this.#crashLoops.started(id, nowMs);
    this.begin(id, request);
  }

  end(id: string): void {
    this.#requests.delete(id);
  }

  isPending(id: string, request: number): boolean {
    return this.#requests.get(id) === request;
  }

  /** Returns the remaining minimum uptime of an instance, or 0 if no check is in progress. */
  leftMs(id: string, request: number, minUptimeMs: number, nowMs: number): number {
    if (!this.isPending(id, request)) return 0;
    return Math.max(0, minUptimeMs - this.#crashLoops.uptimeMs(id, nowMs));
  }

  keepOnly(ids: ReadonlySet<string>): void {
    for (const id of this.#requests.keys()) if (!ids.has(id)) this.#requests.delete(id);
  }
}
