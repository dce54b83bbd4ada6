import type { Clock, ProcessIdentity, UnitWatch } from "../../ports/mod.ts";
import { ProcessExitWatcher } from "./_process_exit_watcher.ts";
import type { SystemProcesses } from "./system_processes.ts";

export interface PidFileWatchOptions {
  /** The directory of the pid files. Each is named `<unit>.pid` and contains `PID STARTTICKS REVISION`. */
  readonly directory: string;
  /** The polling interval for processes that have no pidfd; 1 s by default. */
  readonly intervalMs?: number;
  /** Creates the watcher for exits of non-child processes. */
  readonly ends?: () => Pick<ProcessExitWatcher, "add" | "run" | "close">;
}

/**
 * Reports the exits of processes that the agent supervises without systemd.
 *
 * The kernel notifies the agent when one of its children exits. Processes that were started before the agent restarted
 * are not its children, so they are watched through pidfds. If the kernel has no pidfds, `/proc` is polled every
 * second, which equals the shortest restart delay.
 */
export class PidFileWatch implements UnitWatch {
  readonly #clock: Clock;
  readonly #processes: Pick<SystemProcesses, "isRunning" | "onEnd">;
  readonly #options: PidFileWatchOptions;

  constructor(
    clock: Clock,
    processes: Pick<SystemProcesses, "isRunning" | "onEnd">,
    options: PidFileWatchOptions,
  ) {
    this.#clock = clock;
    this.#processes = processes;
    this.#options = options;
  }

  async watch(onChange: (unit: string | undefined) => void): Promise<() => Promise<void>> {
    const stopListening = this.#processes.onEnd((path) => {
      const [directory, unit] = [path.slice(0, path.lastIndexOf("/")), unitOf(path)];
      if (unit !== undefined && directory === this.#options.directory) onChange(unit);
    });
    const stop = new AbortController();
    const following = this.#watchInherited(await this.#running(), onChange, stop.signal);
    return async () => {
      stopListening();
      stop.abort();
      await following;
    };
  }

  /** Reports the ends of processes that an earlier run of the agent started. */
  async #watchInherited(
    running: Running,
    onChange: (unit: string) => void,
    signal: AbortSignal,
  ): Promise<void> {
    if (running.size === 0) return;
    const ends = this.#options.ends?.() ?? new ProcessExitWatcher();
    signal.addEventListener("abort", () => ends.close(), { once: true });
    const polled = new Map<string, ProcessIdentity>();
    for (const [unit, identity] of running) {
      const hasPidfd = ends.add(identity.pid, () => onChange(unit));
      // Check again after opening the pidfd: the process may have exited, and its pid may have been reused.
      if (!hasPidfd || !await this.#processes.isRunning(identity)) polled.set(unit, identity);
    }
    await Promise.all([ends.run(), this.#poll(polled, onChange, signal)]);
  }

  async #poll(
    running: Map<string, ProcessIdentity>,
    onChange: (unit: string) => void,
    signal: AbortSignal,
  ): Promise<void> {
    while (running.size > 0 && !signal.aborted) {
      for (const [unit, identity] of [...running]) {
        if (await this.#processes.isRunning(identity)) continue;
        running.delete(unit);
        onChange(unit);
      }
      if (running.size > 0) {
        await this.#clock.sleep(this.#options.intervalMs ?? 1_000, signal).catch(() => {});
      }
    }
  }

  /** Returns the running processes by unit name. */
  async #running(): Promise<Running> {
    const running = new Map<string, ProcessIdentity>();
    for await (const name of namesIn(this.#options.directory)) {
      const unit = unitOf(name);
      const identity = unit && await readIdentity(`${this.#options.directory}/${name}`);
      if (unit && identity && await this.#processes.isRunning(identity)) {
        running.set(unit, identity);
      }
    }
    return running;
  }
}

type Running = ReadonlyMap<string, ProcessIdentity>;

/** Extracts the unit name from the path of a pid file. */
function unitOf(path: string): string | undefined {
  return /([^/]+)\.pid$/.exec(path)?.[1];
}

async function* namesIn(directory: string): AsyncGenerator<string> {
  try {
    for await (const { name } of Deno.readDir(directory)) yield name;
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}

async function readIdentity(path: string): Promise<ProcessIdentity | undefined> {
  const text = await Deno.readTextFile(path).catch(() => ""); // a deleted pid file means that the process is not running
  const [pid, startTicks] = text.split(" ").map(Number);
  return pid > 1 && startTicks >= 0 ? { pid, startTicks } : undefined;
}
