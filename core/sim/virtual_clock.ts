import { setImmediate } from "node:timers";
import type { Clock } from "../ports/mod.ts";
import { EventQueue } from "./event_queue.ts";
import { type Link, TimeChain } from "./time_chain.ts";

const idleTurnsDefault = 4;

/** A clock that can schedule callbacks: the simulation's global clock, or the clock of one host or process. */
export interface Timers extends Clock {
  /** Schedules a callback after `durationMs`. Returns a function that cancels it. */
  schedule(durationMs: number, callback: () => void): () => void;
  /** Records activity, so that the simulation does not count as idle yet. */
  touch(): void;
  /** If the host is frozen, returns a promise that resolves when it thaws. Otherwise returns `undefined`. */
  awake?(): Promise<void> | undefined;
}

export interface VirtualClockOptions {
  /** Wall time at the start, in milliseconds since 1970. */
  readonly startMs?: number;
  /**
   * Number of event loop turns without activity after which the simulation counts as idle. Defaults to 4. Code that
   * uses only promises needs 0, because all microtasks run before the next turn.
   */
  readonly idleTurns?: number;
}

/**
 * Virtual clock: time jumps to the next timer whenever all tasks are idle, so waiting costs no real time.
 *
 * Call `run` or `advance` to drive the clock. All work woken by one timer finishes before the next timer fires, which
 * makes the order deterministic. The clock cannot see real timers, files or threads (such as `crypto.subtle`), so a
 * simulation must not use them without `hold`.
 */
export class VirtualClock implements Timers {
  readonly #startMs: number;
  readonly #idleTurns: number;
  #elapsedMs = 0;
  #wallStepMs = 0;
  #activity = 0;
  #holds = 0;
  /** Drivers that wait for the last hold to be released. */
  readonly #parked: (() => void)[] = [];
  /** Cancelled timers stay in the queue and are skipped. */
  readonly #timers = new EventQueue<Timer>();
  readonly #chain = new TimeChain();

  constructor(options: VirtualClockOptions = {}) {
    this.#startMs = options.startMs ?? Date.UTC(2026, 0, 1);
    this.#idleTurns = options.idleTurns ?? idleTurnsDefault;
  }

  nowMs(): number {
    return this.#startMs + this.#elapsedMs + this.#wallStepMs;
  }

  monotonicMs(): number {
    return this.#elapsedMs;
  }

  sleep(durationMs: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted) return reject(signal.reason);
      const onAbort = () => {
        cancel();
        reject(signal!.reason);
      };
      const cancel = this.schedule(durationMs, () => {
        signal?.removeEventListener("abort", onAbort);
        resolve();
      });
      signal?.addEventListener("abort", onAbort, { once: true });
    });
  }

  /**
   * Schedules a callback after `durationMs`. Timers with the same due time fire in creation order. Returns a function
   * that cancels the timer.
   */
  schedule(durationMs: number, callback: () => void): () => void {
    const atMs = this.#elapsedMs + Math.max(0, durationMs);
    const timer: Timer = { callback, link: this.#chain.set(atMs) };
    this.#timers.put(atMs, timer);
    return () => {
      timer.callback = undefined;
    };
  }

  /** Steps the wall clock, as NTP or an administrator would. Monotonic time is unaffected. */
  stepWall(byMs: number): void {
    this.#wallStepMs += byMs;
  }

  /** Returns a view of this clock whose wall time is offset by `skewMs`. */
  skewed(skewMs: number): Clock {
    return {
      nowMs: () => this.nowMs() + skewMs,
      monotonicMs: () => this.monotonicMs(),
      sleep: (durationMs, signal) => this.sleep(durationMs, signal),
    };
  }

  /** Records activity, so that the simulation does not count as idle yet. Called by the in-memory ports. */
  touch(): void {
    this.#activity++;
  }

  /**
   * Pauses virtual time while real asynchronous work, such as a thread's response, is pending. Returns a function that
   * releases the hold.
   */
  hold(): () => void {
    this.#holds++;
    let isHeld = true;
    return () => {
      if (isHeld) this.#holds--;
      isHeld = false;
      if (this.#holds === 0) this.#parked.splice(0).forEach((resume) => setImmediate(resume));
    };
  }

  /** Resolves when all tasks are idle, without advancing time. */
  settle(): Promise<void> {
    return this.#drive(() => false);
  }

  /** Advances time by `durationMs`, firing all timers that become due. */
  async advance(durationMs: number): Promise<void> {
    const untilMs = this.#elapsedMs + durationMs;
    await this.#drive(() => {
      if ((this.#nextMs() ?? Infinity) > untilMs) return false;
      this.#fireNext();
      return true;
    });
    this.#elapsedMs = untilMs;
  }

  /**
   * Advances time until `work` settles, and returns its result.
   *
   * Throws on a deadlock (no timers are left) or after `limitMs` of virtual time.
   */
  async run<T>(work: Promise<T>, limitMs = 3_600_000): Promise<T> {
    const untilMs = this.#elapsedMs + limitMs;
    let isDone = false;
    const done = work.finally(() => isDone = true);
    done.catch(() => {});
    await this.#drive(() => {
      if (isDone) return false;
      const nextMs = this.#nextMs();
      if (nextMs === undefined) {
        throw new Error(`nothing is left to happen at ${this.#elapsedMs} ms: a deadlock`);
      }
      if (nextMs > untilMs) throw new Error(`not done after ${limitMs} ms of virtual time`);
      this.#fireNext();
      return true;
    });
    return await done;
  }

  /**
   * Calls `next` whenever the simulation is idle, until `next` returns false. Each call is a separate event loop task
   * without any `await`, so a timer costs one turn of the loop.
   */
  #drive(next: () => boolean): Promise<void> {
    this.#chain.begin();
    return new Promise((resolve, reject) => {
      let quiet = 0;
      let seen = this.#activity;
      const poll = () => {
        quiet = this.#holds === 0 && this.#activity === seen ? quiet + 1 : 0;
        try {
          if (this.#holds === 0 && quiet >= this.#idleTurns) {
            if (!next()) return resolve();
            quiet = 0;
          }
        } catch (error) {
          return reject(error);
        }
        seen = this.#activity;
        this.#afterTurn(poll);
      };
      this.#afterTurn(poll);
    });
  }

  /** Calls back after one turn of the event loop. During a hold, waits for its release instead of spinning. */
  #afterTurn(callback: () => void): void {
    if (this.#holds > 0) this.#parked.push(callback);
    else setImmediate(callback);
  }

  /** Returns the due time of the next timer, discarding cancelled timers at the head of the queue. */
  #nextMs(): number | undefined {
    while (this.#timers.next !== undefined && this.#timers.next.callback === undefined) {
      this.#timers.take();
    }
    return this.#timers.nextMs;
  }

  #fireNext(): void {
    const atMs = this.#timers.nextMs!;
    const { callback, link } = this.#timers.take()!;
    this.#elapsedMs = Math.max(this.#elapsedMs, atMs);
    this.#chain.fire(link, this.#elapsedMs);
    callback!();
  }
}

interface Timer {
  callback?: () => void;
  readonly link: Link;
}
