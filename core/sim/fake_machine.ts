import type { ProcessIdentity } from "../ports/mod.ts";
import { DataDisk } from "./data_disk.ts";
import { FakeSystemd } from "./fake_systemd.ts";
import type {
  FakeBackgroundRun,
  FakeProcess,
  MachineCore,
  ProgramBehaviour,
} from "./machine_core.ts";
import { MemoryDisk } from "./memory_disk.ts";
import type { Timers } from "./virtual_clock.ts";

/** Maps a command line and environment to the behaviour of the simulated process. */
export type Program = (
  argv: readonly string[],
  env: Readonly<Record<string, string>>,
) => ProgramBehaviour;

export interface FakeMachineOptions {
  readonly clock: Timers;
  readonly program?: Program;
  /** The kind of systemd manager on the machine. */
  readonly systemd?: "system" | "user" | "none";
  /** The systemd version. Defaults to 252. */
  readonly systemdVersion?: number;
  /** The mount point of a second disk. By default, the machine has no second disk. */
  readonly dataDisk?: string;
  /** The unit search path. Links are created in the first directory. */
  readonly unitDirectories?: readonly string[];
}

const firstPid = 1_000;

/** A simulated machine: the disk, processes and service manager, all of which survive a restart of the agent. */
export class FakeMachine implements MachineCore {
  readonly disk: MemoryDisk;
  readonly clock: Timers;
  readonly systemd?: FakeSystemd;
  readonly dataDisk?: DataDisk;
  /** Every process started so far, so that checkers can detect duplicate starts. */
  readonly started: FakeProcess[] = [];
  /** Background commands whose results no agent has collected. */
  readonly background = new Set<FakeBackgroundRun>();
  readonly #running = new Map<number, FakeProcess>();
  readonly #onExit = new Set<(process: FakeProcess, code: number) => void>();
  readonly #onStart = new Set<(process: FakeProcess) => void>();
  readonly #program: Program;
  #pids = firstPid;

  constructor(options: FakeMachineOptions) {
    this.clock = options.clock;
    this.disk = new MemoryDisk(() => this.clock.nowMs());
    this.disk.makeDirectory("/proc", 0o555, true);
    if (options.dataDisk !== undefined) this.dataDisk = new DataDisk(this.disk, options.dataDisk);
    this.#program = options.program ?? (() => ({}));
    const manager = options.systemd ?? "system";
    if (manager !== "none") {
      this.systemd = new FakeSystemd(this, {
        manager,
        unitDirectories: options.unitDirectories ?? ["/etc/systemd/system"],
        version: options.systemdVersion,
      });
    }
  }

  /** Returns the running processes, oldest first. */
  running(): FakeProcess[] {
    return [...this.#running.values()];
  }

  isRunning({ pid, startTicks }: ProcessIdentity): boolean {
    return this.#running.get(pid)?.startTicks === startTicks;
  }

  /** Returns all listening sockets on the machine. */
  listeners(): { readonly socket: string; readonly process: FakeProcess }[] {
    return this.running().flatMap((process) =>
      (process.behaviour.listens ?? []).map((socket) => ({ socket, process }))
    );
  }

  start(
    command: Pick<FakeProcess, "argv" | "env" | "cwd" | "unit"> & { readonly logPath?: string },
  ): FakeProcess {
    const { logPath, ...rest } = command;
    const process: FakeProcess = {
      ...rest,
      pid: this.#pids++,
      startTicks: Math.floor(this.clock.monotonicMs() / 10),
      behaviour: this.#program(command.argv, command.env),
    };
    for (const each of this.#onStart) each(process);
    this.#running.set(process.pid, process);
    this.started.push(process);
    this.#show(process);
    const { output, exitsAfterMs, exitCode = 0 } = process.behaviour;
    if (logPath && output) {
      this.disk.append(logPath, new TextEncoder().encode(output), 0o644, false);
    }
    if (exitsAfterMs !== undefined) {
      this.clock.schedule(exitsAfterMs, () => this.exit(process, exitCode));
    }
    return process;
  }

  /** Sends SIGTERM. The process exits after its `endsAfterTermMs`. */
  terminate(process: FakeProcess): void {
    const afterMs = process.behaviour.endsAfterTermMs ?? 0;
    if (afterMs === Infinity) return;
    if (afterMs === 0) this.exit(process, 143);
    else this.clock.schedule(afterMs, () => this.exit(process, 143));
  }

  /** Makes a process exit. The default code, 137, corresponds to SIGKILL. */
  exit(process: FakeProcess, code = 137): void {
    if (!this.isRunning(process)) return;
    this.#running.delete(process.pid);
    this.disk.removeAll(`/proc/${process.pid}`);
    this.clock.touch();
    for (const each of [...this.#onExit]) each(process, code);
  }

  /** Registers a checker's callback that runs before each process starts. Returns a function that unsubscribes. */
  onStart(callback: (process: FakeProcess) => void): () => void {
    this.#onStart.add(callback);
    return () => this.#onStart.delete(callback);
  }

  /** Registers a callback for process exits. Returns a function that unsubscribes. */
  onExit(callback: (process: FakeProcess, code: number) => void): () => void {
    this.#onExit.add(callback);
    return () => this.#onExit.delete(callback);
  }

  /** Simulates a power loss: drops all processes and unsynced data, and empties `/run`. */
  powerLoss(): void {
    this.#running.clear();
    for (const { stop } of this.background) stop.abort();
    this.background.clear();
    this.systemd?.forget();
    this.disk.powerLoss();
    for (const path of ["/proc", "/run"]) {
      this.disk.removeAll(path);
      this.disk.makeDirectory(path, 0o755, true);
    }
    this.dataDisk?.show();
  }

  /** Boots: enabled units are started. */
  boot(): void {
    this.systemd?.boot();
  }

  /** Creates the process's entries in `/proc`, which plugins read. */
  #show({ pid, startTicks, argv, unit }: FakeProcess): void {
    this.disk.makeDirectory(`/proc/${pid}`, 0o555, true);
    const name = argv[0]?.split("/").at(-1) ?? "";
    const fields = ["S", ...Array(18).fill("0"), String(startTicks), "0"];
    const stat = `${pid} (${name}) ${fields.join(" ")}\n`;
    this.disk.writeNew(`/proc/${pid}/stat`, new TextEncoder().encode(stat), 0o444);
    if (unit === undefined) return;
    const group = new TextEncoder().encode(`0::/system.slice/${unit}\n`);
    this.disk.writeNew(`/proc/${pid}/cgroup`, group, 0o444);
  }
}
