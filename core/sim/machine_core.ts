import type { CommandResult, ProcessIdentity } from "../ports/mod.ts";
import type { MemoryDisk } from "./memory_disk.ts";
import type { Timers } from "./virtual_clock.ts";

/** The behaviour of a simulated program, fixed when it starts. By default, the program runs until it is stopped. */
export interface ProgramBehaviour {
  /** The program exits after this time, with `exitCode` (default 0). */
  readonly exitsAfterMs?: number;
  readonly exitCode?: number;
  /** Time that the program takes to exit after SIGTERM. `Infinity` means that it ignores the signal. */
  readonly endsAfterTermMs?: number;
  /** The sockets on which the program listens, such as `tcp/9001`. */
  readonly listens?: readonly string[];
  /** Text that the program writes to its log at startup. */
  readonly output?: string;
}

/** A running or exited simulated process. */
export interface FakeProcess extends ProcessIdentity {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd?: string;
  readonly behaviour: ProgramBehaviour;
  /** The unit to which the process belongs. */
  readonly unit?: string;
}

/** A background command of a simulated machine. It survives the agent, but not a power loss. */
export interface FakeBackgroundRun {
  readonly note: string;
  readonly startedMs: number;
  readonly stop: AbortController;
  readonly result: Promise<CommandResult>;
  readonly output: { line?: string; onLine?: (line: string) => void };
}

/** The part of `FakeMachine` that its service manager and its simulated scripts use. */
export interface MachineCore {
  readonly disk: MemoryDisk;
  readonly clock: Timers;
  running(): FakeProcess[];
  isRunning(process: ProcessIdentity): boolean;
  listeners(): { readonly socket: string; readonly process: FakeProcess }[];
  start(
    command: Pick<FakeProcess, "argv" | "env" | "cwd" | "unit"> & { readonly logPath?: string },
  ): FakeProcess;
  terminate(process: FakeProcess): void;
  exit(process: FakeProcess, code?: number): void;
  onExit(callback: (process: FakeProcess, code: number) => void): () => void;
}
