import { FileError, type FileErrorCode } from "../ports/mod.ts";
import type { Timers } from "./virtual_clock.ts";

/** A fault that a rule injects into an operation. */
export type Fault =
  /** The operation fails without effect. */
  | { readonly fail: FileErrorCode }
  /** The operation takes effect but reports an error, as after a lost reply (on NFS, `link` then returns `EEXIST`). */
  | { readonly doneButFails: FileErrorCode }
  /** The operation blocks until the rule is removed. */
  | { readonly hang: true }
  | { readonly delayMs: number }
  /**
   * The operation fails with `ETIMEDOUT`, as on a hung mount. `isDone` selects whether it takes effect never, before
   * the timeout, or after the timeout.
   */
  | { readonly timesOutMs: number; readonly isDone: "never" | "before" | "late" }
  /** `list` returns a cached listing of up to this age. */
  | { readonly staleListMs: number }
  /** `tryLock` succeeds although another process holds the lock. */
  | { readonly lostLock: true }
  /** The process crashes before the operation, during it (leaving a torn file), or after it. */
  | { readonly stop: StopMoment };

export type StopMoment = "before" | "torn" | "after";

/** Selects the operations into which a fault is injected. All specified conditions must match. */
export interface FaultRule {
  /** Names of port methods: `link`, `writeNew`, `run`, … */
  readonly operations?: readonly string[];
  /** Matches the path, or the command line. */
  readonly subject?: RegExp;
  /** Number of matching operations that succeed before the fault begins. */
  readonly skip?: number;
  /** Number of matching operations that then get the fault. Defaults to unlimited. */
  readonly times?: number;
  readonly fault: Fault;
}

export interface FaultsOptions {
  readonly clock?: Timers;
  readonly rules?: readonly FaultRule[];
  /** Crashes the process at the side effect with this number, counted from 1. */
  readonly stopAt?: { readonly effect: number; readonly moment: StopMoment };
}

/** An operation that is subject to fault injection. */
export interface Attempt<T> {
  readonly operation: string;
  readonly subject: string;
  /** Whether the operation has a side effect. Only side effects are numbered. */
  readonly isEffect: boolean;
  /** Performs the operation. Receives the fault, because only the port can implement `staleListMs` and `lostLock`. */
  readonly perform: (fault?: Fault) => T | Promise<T>;
  /** Applies the partial effect of a crash during the operation. By default, such a crash has no effect. */
  readonly performTorn?: () => void;
}

/**
 * Fault injector for one simulated process. All of the process's I/O passes through it, so any operation can fail or
 * crash the process.
 *
 * After the process has stopped, its pending operations never resolve. Use a new `Faults` to simulate a restart.
 */
export class Faults {
  /** One line for each effect, in order: `link "/a" "/b"`. */
  readonly effects: string[] = [];
  readonly #clock?: Timers;
  readonly #stopAt?: FaultsOptions["stopAt"];
  readonly #rules: ActiveRule[] = [];
  readonly #onStop: (() => void)[] = [];
  #isStopped = false;

  constructor(options: FaultsOptions = {}) {
    this.#clock = options.clock;
    this.#stopAt = options.stopAt;
    for (const rule of options.rules ?? []) this.add(rule);
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Adds a fault rule. Returns a function that removes the rule and resumes the operations that it blocked. */
  add(rule: FaultRule): () => void {
    const active: ActiveRule = { rule, seen: 0, waiting: [] };
    this.#rules.push(active);
    return () => {
      this.#rules.splice(this.#rules.indexOf(active), 1);
      for (const goOn of active.waiting) goOn();
    };
  }

  /** Kills the simulated process. */
  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    for (const each of this.#onStop) each();
  }

  /** Registers a callback for the process's exit, for example to release its locks or notify its children. */
  onStop(callback: () => void): void {
    if (this.#isStopped) callback();
    else this.#onStop.push(callback);
  }

  /** Resolves when the process ends. */
  stopped(): Promise<void> {
    return new Promise((resolve) => this.onStop(resolve));
  }

  /** Performs one operation, injecting the fault of the first active rule that matches. */
  async attempt<T>(attempt: Attempt<T>): Promise<T> {
    this.#clock?.touch();
    await this.#clock?.awake?.();
    if (this.#isStopped) return await never();
    if (attempt.isEffect && this.#isLast(attempt)) {
      return await this.#stopIn(attempt, this.#stopAt!.moment);
    }
    const active = this.#matchRule(attempt);
    const fault = active?.rule.fault;
    if (fault && "stop" in fault) return await this.#stopIn(attempt, fault.stop);
    if (fault && "fail" in fault) throw failure(fault.fail, attempt);
    if (fault && "delayMs" in fault) await this.#clock?.sleep(fault.delayMs);
    if (fault && "hang" in fault) {
      await new Promise<void>((resolve) => active!.waiting.push(resolve));
    }
    if (this.#isStopped) return await never();
    if (fault && "timesOutMs" in fault) return await this.#timeOut(attempt, fault);
    const result = await attempt.perform(fault);
    this.#clock?.touch();
    if (this.#isStopped) return await never();
    if (fault && "doneButFails" in fault) throw failure(fault.doneButFails, attempt);
    return result;
  }

  async #timeOut<T>(
    attempt: Attempt<T>,
    { timesOutMs, isDone }: Extract<Fault, { timesOutMs: number }>,
  ): Promise<never> {
    const perform = async () => void await attempt.perform();
    if (isDone === "before") await perform().catch(() => {});
    if (isDone === "late") {
      this.#clock?.schedule(timesOutMs * 2, () => void perform().catch(() => {}));
    }
    await this.#clock?.sleep(timesOutMs);
    if (this.#isStopped) return await never();
    throw failure("ETIMEDOUT", attempt);
  }

  #isLast({ operation, subject }: Attempt<unknown>): boolean {
    this.effects.push(`${operation} ${subject}`);
    return this.#stopAt?.effect === this.effects.length;
  }

  /** Returns the first active rule that matches an operation, and increments the counter of every matching rule. */
  #matchRule({ operation, subject }: Attempt<unknown>): ActiveRule | undefined {
    let met: ActiveRule | undefined;
    for (const each of this.#rules) {
      if (!matches(each.rule, operation, subject)) continue;
      if (isInForce(each)) met ??= each;
      each.seen++;
    }
    return met;
  }

  async #stopIn(attempt: Attempt<unknown>, moment: StopMoment): Promise<never> {
    if (moment === "after") await attempt.perform();
    if (moment === "torn") attempt.performTorn?.();
    this.stop();
    return await never();
  }
}

interface ActiveRule {
  readonly rule: FaultRule;
  seen: number;
  readonly waiting: (() => void)[];
}

function matches(rule: FaultRule, operation: string, subject: string): boolean {
  return (rule.operations?.includes(operation) ?? true) && (rule.subject?.test(subject) ?? true);
}

function isInForce({ rule, seen }: ActiveRule): boolean {
  const skip = rule.skip ?? 0;
  return seen >= skip && seen < skip + (rule.times ?? Infinity);
}

function failure(code: FileErrorCode, { operation, subject }: Attempt<unknown>): FileError {
  return new FileError(code, operation, subject, "simulated");
}

function never<T>(): Promise<T> {
  return new Promise(() => {});
}
