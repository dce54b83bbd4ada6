import { ProblemError } from "../../../core/base/mod.ts";
import {
  type FaultRule,
  Faults,
  type FaultsOptions,
  MemoryDisk,
  MemoryFiles,
  MemoryLocks,
  SeededRandom,
  VirtualClock,
} from "../../../core/sim/mod.ts";
import { createCluster, type StoreOptions } from "../../../core/store/mod.ts";

/** An in-memory state disk. Each call of `life()` simulates a new writer process with separate faults. */
export class MemoryState {
  readonly clock = new VirtualClock();
  readonly disk = new MemoryDisk(() => this.clock.nowMs());
  #lives = 0;

  /** Creates the initial cluster state for tests, fully synced to disk. */
  static async seeded(): Promise<MemoryState> {
    const state = new MemoryState();
    const { options } = state.life();
    await state.clock.run(createCluster(options, { name: "test", mode: "user", id: "c1" }));
    state.disk.syncAll();
    return state;
  }

  life(
    faulty: Omit<FaultsOptions, "clock"> = {},
    writer = { host: "a", boot: "b1" },
  ): { options: StoreOptions; faults: Faults } {
    const faults = new Faults({ ...faulty, clock: this.clock });
    const files = new MemoryFiles(this.disk, faults);
    const locks = new MemoryLocks(files, faults);
    const random = new SeededRandom(`life ${++this.#lives}`);
    return { options: { clock: this.clock, random, files, locks, root: "/state", writer }, faults };
  }

  /** Returns the temporary files, which should exist only during a write. */
  temporaryFiles(): string[] {
    return Object.keys(this.disk.texts()).filter((path) => /\/\.[^/]*\.tmp(\/|$)/.test(path));
  }
}

export type SweepEnd = "acknowledged" | "stopped" | "failed";

/** The outcome of one iteration of a fault sweep. */
export interface SweepStep {
  readonly state: MemoryState;
  readonly end: SweepEnd;
  /** Describes the injected crash or failure, for assertion messages. */
  readonly where: string;
  readonly error?: unknown;
}

/**
 * Crash sweep: kills `work` before, during and after each of its side effects, with and without a power loss, and
 * passes each outcome to `check`. `prepare` creates a fresh state for each iteration.
 */
export async function sweepCrashes(
  prepare: () => Promise<MemoryState>,
  work: (options: StoreOptions) => Promise<unknown>,
  check: (step: SweepStep) => Promise<void>,
): Promise<number> {
  let count = 0;
  for (let effect = 1; effect < 1_000; effect++) {
    let isPast = false;
    for (const moment of ["before", "torn", "after"] as const) {
      for (const losesPower of [false, true]) {
        const state = await prepare();
        const { options, faults } = state.life({ stopAt: { effect, moment } });
        let end: SweepEnd = "stopped";
        const done = work(options).then(() => void (end = "acknowledged"));
        await state.clock.run(Promise.race([done, faults.stopped()]));
        if (losesPower) state.disk.powerLoss();
        const loss = losesPower ? ", then the power failed" : "";
        await check({
          state,
          end,
          where: `${moment} effect ${effect}: ${faults.effects[effect - 1]}${loss}`,
        });
        isPast ||= !faults.isStopped;
        count++;
      }
    }
    if (isPast) return count;
  }
  throw new Error("the work has no end");
}

/** Failure sweep: fails each operation of `work` once with `fault`, and passes each outcome to `check`. */
export async function sweepFailures(
  prepare: () => Promise<MemoryState>,
  fault: FaultRule["fault"],
  work: (options: StoreOptions) => Promise<unknown>,
  check: (step: SweepStep) => Promise<void>,
): Promise<number> {
  for (let skip = 0; skip < 1_000; skip++) {
    const state = await prepare();
    const rule = { skip, times: 1, fault };
    const { options, faults } = state.life({ rules: [rule] });
    let met = 0;
    const counted = countOperations(options, () => met++);
    let error: unknown;
    const end = await state.clock.run(
      work(counted).then(() => "acknowledged" as const, (thrown) => {
        error = thrown;
        return "failed" as const;
      }),
    );
    if (met <= skip) return skip;
    if (error !== undefined && !(error instanceof ProblemError)) throw error;
    await check({
      state,
      end,
      error,
      where: `${JSON.stringify(fault)} at operation ${
        skip + 1
      }, after ${faults.effects.length} effects`,
    });
  }
  throw new Error("the work has no end");
}

/** Counts file and lock operations, so that the sweep knows when to stop. */
function countOperations(options: StoreOptions, count: () => void): StoreOptions {
  const wrap = <T extends object>(port: T): T =>
    new Proxy(port, {
      get(target, name) {
        const member = Reflect.get(target, name, target);
        if (typeof member !== "function") return member;
        return (...args: unknown[]) => {
          count();
          return member.apply(target, args);
        };
      },
    });
  return { ...options, files: wrap(options.files), locks: wrap(options.locks) };
}

/** Returns the code of the problem that `work` throws, or `none`. */
export async function problemCodeOf(work: Promise<unknown>): Promise<string> {
  try {
    await work;
    return "none";
  } catch (error) {
    if (error instanceof ProblemError) return error.problem.code;
    throw error;
  }
}
