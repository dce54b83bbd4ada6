/** The source of time for all modules. */
export interface Clock {
  /** Wall-clock time in milliseconds since 1970. It can jump, so use it only for timestamps that people read. */
  nowMs(): number;
  /** Monotonic time in milliseconds since an arbitrary origin. Use it for deadlines and delays. */
  monotonicMs(): number;
  /** Resolves after `durationMs`, or rejects with the signal's reason. */
  sleep(durationMs: number, signal?: AbortSignal): Promise<void>;
}
