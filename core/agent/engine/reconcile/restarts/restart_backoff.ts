import { formatDurationMs, type WaitReason } from "../../../../base/mod.ts";
import { Backoff } from "../../../runtime/controllers/backoff.ts";

const backoff = new Backoff(1_000, 60_000);

/** The restart backoff is reset after an item has been ready for this long. */
const resetAfterMs = 60_000;

/** The restart delay and restart limit of an item. */
export interface RestartPace {
  /** The minimum delay after each exit. The default is one second. */
  readonly delayMs?: number;
  /** The maximum number of starts within a time window, from a Restart policy. */
  readonly limit?: {
    /** The policy or compose setting that sets the limit, as messages name it. */
    readonly source: string;
    readonly starts: number;
    readonly withinMs: number;
    /** Whether the service manager enforces the limit, so that a failed unit has already reached it. */
    readonly isCounted: boolean;
  };
}

/** Why an item is not restarted yet. */
export interface Hold extends WaitReason {
  /** The remaining delay, or `undefined` if the item has reached its restart limit. */
  readonly waitMs?: number;
}

interface BackoffState {
  readonly generation: number;
  readonly count: number;
  readonly notBeforeMs: number;
  /** The item has exited and has not been restarted since. */
  readonly isDown: boolean;
}

/** The start times of an item in one generation. */
interface Starts {
  readonly generation: number;
  readonly atMs: readonly number[];
  /** The restart limit has been reached. */
  readonly hasReachedLimit?: true;
}

/**
 * Exponential backoff for restarting failed items: 1 s, 2 s, 4 s, up to a minute. It also enforces each item's restart
 * delay and restart limit. A new generation resets the backoff, so that a deploy is not delayed.
 */
export class RestartBackoff {
  readonly #backoffs = new Map<string, BackoffState>();
  readonly #starts = new Map<string, Starts>();
  readonly #readySince = new Map<string, number>();

  /** Records that an item is ready. Repeated calls keep the first time. */
  ready(item: string, nowMs: number): void {
    if (!this.#readySince.has(item)) this.#readySince.set(item, nowMs);
  }

  /** Records a failure. Returns why the item must wait, or `undefined` if it may be restarted immediately. */
  failed(
    item: string,
    generation: number,
    nowMs: number,
    { delayMs = backoff.minMs, limit }: RestartPace = {},
  ): Hold | undefined {
    const readySinceMs = this.#readySince.get(item);
    this.#readySince.delete(item);
    if (readySinceMs !== undefined && nowMs - readySinceMs >= resetAfterMs) {
      this.#backoffs.delete(item);
    }
    if (limit && this.#hasReachedLimit(item, generation, readySinceMs ?? nowMs, nowMs, limit)) {
      const { source, starts, withinMs } = limit;
      const within = formatDurationMs(withinMs);
      const why = `${source} allows ${starts} starts within ${within}`;
      return { code: "WAIT_RESTART_LIMIT", why };
    }
    let state = this.#backoffs.get(item);
    if (state === undefined || state.generation !== generation) {
      state = { generation, count: 0, notBeforeMs: nowMs + delayMs, isDown: true };
    } else if (!state.isDown) {
      state = { ...state, notBeforeMs: Math.max(state.notBeforeMs, nowMs + delayMs), isDown: true };
    }
    this.#backoffs.set(item, state);
    if (nowMs >= state.notBeforeMs) return undefined;
    const waitMs = state.notBeforeMs - nowMs;
    const why = `it failed and restarts in ${formatDurationMs(waitMs)}`;
    return { code: "WAIT_RESTART", why, waitMs };
  }

  /** Records the restart of a failed item. Returns the restart count. */
  restarted(item: string, nowMs: number): number {
    const starts = this.#starts.get(item);
    if (starts) this.#starts.set(item, { ...starts, atMs: [...starts.atMs, nowMs] });
    const state = this.#backoffs.get(item);
    if (state === undefined) return 0;
    const count = state.count + 1;
    const delayMs = backoff.delayMs(count + 1);
    this.#backoffs.set(item, { ...state, count, notBeforeMs: nowMs + delayMs, isDown: false });
    return count;
  }

  keepOnly(items: ReadonlySet<string>): void {
    for (const map of [this.#backoffs, this.#starts, this.#readySince]) {
      for (const item of map.keys()) if (!items.has(item)) map.delete(item);
    }
  }

  /** Whether an item has reached its restart limit. The limit does not expire: only a new generation resets it. */
  #hasReachedLimit(
    item: string,
    generation: number,
    firstMs: number,
    nowMs: number,
    limit: NonNullable<RestartPace["limit"]>,
  ): boolean {
    if (limit.isCounted) return true;
    let starts = this.#starts.get(item);
    if (starts?.generation !== generation) starts = { generation, atMs: [firstMs] };
    const atMs = starts.atMs.filter((each) => each > nowMs - limit.withinMs);
    const hasReachedLimit = starts.hasReachedLimit || atMs.length >= limit.starts;
    this.#starts.set(item, { generation, atMs, ...(hasReachedLimit && { hasReachedLimit }) });
    return hasReachedLimit;
  }
}
