import type { Timers } from "../virtual_clock.ts";

/**
 * After a thaw, the queued callbacks are spread over this period, like a resumed thread that works through its input.
 */
const thawSpreadMs = 5;

/**
 * The clock of one host. It simulates wall clock skew and jumps, slowness, and freezes that hold back all timers.
 *
 * Monotonic time keeps advancing while the host is frozen, as it does for a stopped process.
 */
export class HostClock implements Timers {
  /** Extra delay added to every timer of this host. */
  slowMs = 0;
  readonly #world: Timers;
  readonly #startMs: number;
  readonly #frozen: (() => void)[] = [];
  #skewMs: number;
  #isFrozen = false;

  /**
   * `skewMs` is the offset of the wall clock. `startMs` is the value of the monotonic clock when the simulation starts.
   */
  constructor(
    world: Timers,
    options: { readonly skewMs?: number; readonly startMs?: number } = {},
  ) {
    this.#world = world;
    this.#skewMs = options.skewMs ?? 0;
    this.#startMs = options.startMs ?? 0;
  }

  get isFrozen(): boolean {
    return this.#isFrozen;
  }

  nowMs(): number {
    return this.#world.nowMs() + this.#skewMs;
  }

  monotonicMs(): number {
    return this.#world.monotonicMs() + this.#startMs;
  }

  /** Steps the wall clock, as NTP or an administrator would. */
  stepWall(byMs: number): void {
    this.#skewMs += byMs;
  }

  sleep(durationMs: number, signal?: AbortSignal): Promise<void> {
    return sleepBy(this, durationMs, signal);
  }

  schedule(durationMs: number, callback: () => void): () => void {
    let isCancelled = false;
    const cancel = this.#world.schedule(
      Math.max(0, durationMs) + this.slowMs,
      () => this.whenAwake(() => isCancelled || callback()),
    );
    return () => {
      isCancelled = true;
      cancel();
    };
  }

  touch(): void {
    this.#world.touch();
  }

  awake(): Promise<void> | undefined {
    return this.#isFrozen ? new Promise((resolve) => this.#frozen.push(resolve)) : undefined;
  }

  /** Runs the callback immediately or, if the host is frozen, queues it in order until the host thaws. */
  whenAwake(callback: () => void): void {
    if (this.#isFrozen) this.#frozen.push(callback);
    else callback();
  }

  freeze(): void {
    this.#isFrozen = true;
  }

  /** Resumes a frozen host. The queued callbacks run within a few milliseconds. */
  thaw(): void {
    this.#isFrozen = false;
    const waiting = this.#frozen.splice(0);
    waiting.forEach((callback, index) => {
      const afterMs = thawSpreadMs * index / waiting.length;
      this.#world.schedule(afterMs, () => this.whenAwake(callback));
    });
  }
}

/** The clock of one process. Its timers never fire after the process has exited. */
export class ProcessClock implements Timers {
  readonly #host: HostClock;
  #isEnded = false;

  constructor(host: HostClock) {
    this.#host = host;
  }

  end(): void {
    this.#isEnded = true;
  }

  nowMs(): number {
    return this.#host.nowMs();
  }

  monotonicMs(): number {
    return this.#host.monotonicMs();
  }

  sleep(durationMs: number, signal?: AbortSignal): Promise<void> {
    return sleepBy(this, durationMs, signal);
  }

  schedule(durationMs: number, callback: () => void): () => void {
    if (this.#isEnded) return () => {};
    return this.#host.schedule(durationMs, () => {
      if (!this.#isEnded) callback();
    });
  }

  touch(): void {
    this.#host.touch();
  }

  awake(): Promise<void> | undefined {
    return this.#host.awake();
  }
}

function sleepBy(timers: Timers, durationMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason);
    const onAbort = () => {
      cancel();
      reject(signal!.reason);
    };
    const cancel = timers.schedule(durationMs, () => {
      signal?.removeEventListener("abort", onAbort);
      resolve();
    });
    signal?.addEventListener("abort", onAbort, { once: true });
  });
}
