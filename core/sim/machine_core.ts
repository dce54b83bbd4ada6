import type { CommandResult, ProcessIdentity } from "../ports/mod.ts";
import type { MemoryDisk } from "./memory_disk.ts";
import type { Timers } from "./virtual_clock.ts";

/** How a program behaves, told once it starts. It runs on until told otherwise. */
export interface ProgramBehaviour {
  /** Ends by itself after so long, with `exitCode` (0 unless told). */
  readonly exitsAfterMs?: number;
  readonly exitCode?: number;
  /** How long it takes to end after TERM; never where `Infinity`. */
  readonly endsAfterTermMs?: number;
  /** Sockets that it listens on: `tcp/9001`. */
  readonly listens?: readonly string[];
  /** Written to its log at the start. */
  readonly output?: string;
}

/** A process that runs, or ran. */
export interface FakeProcess extends ProcessIdentity {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd?: string;
  readonly behaviour: ProgramBehaviour;
  /** The unit it runs for. */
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
