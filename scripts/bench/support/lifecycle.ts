import { timeMs } from "../runner/benchmark.ts";
import { registerCleanup } from "../runner/cleanup.ts";

/** The lifecycle steps of a workload that are timed. */
export type LifecycleStep = "run" | "ready" | "update" | "delete";

/** A set of processes under any manager. Each process creates a marker file in the directory `marks` when it starts. */
export interface Workload {
  /** Starts the processes and waits until they run. */
  create(marks: string): Promise<void>;
  /** Waits until the processes are ready and can be updated. */
  settle?(): Promise<void>;
  /** Changes the environment of all processes, and waits until their replacements run. */
  update(marks: string): Promise<void>;
  /** Removes the processes and their units or containers, and waits until all are gone. */
  delete(): Promise<void>;
}

export interface LifecycleOptions {
  /** Whether to include the update step. Defaults to false. */
  readonly hasUpdate?: boolean;
}

/** Runs a workload through its lifecycle once, and returns the duration of each step in milliseconds. */
export async function timeLifecycle(
  workload: Workload,
  newMarks: () => Promise<string>,
  { hasUpdate = false }: LifecycleOptions = {},
): Promise<Readonly<Record<LifecycleStep, number>>> {
  const end = registerCleanup(() => workload.delete());
  try {
    const marks = await newMarks();
    const run = await timeMs(() => workload.create(marks));
    const ready = run + await timeMs(() => workload.settle?.());
    let update = NaN;
    if (hasUpdate) {
      const others = await newMarks();
      update = await timeMs(() => workload.update(others));
      await workload.settle?.();
    }
    return { run, ready, update, delete: await timeMs(end) };
  } finally {
    await end();
  }
}
