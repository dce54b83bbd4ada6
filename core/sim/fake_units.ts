import type { Clock } from "../ports/mod.ts";
import type { FakeProcess, MachineCore } from "./machine_core.ts";
import { parseUnit, type UnitFile } from "./unit_file.ts";

/** A unit that the manager has in memory. */
export interface LoadedUnit {
  readonly name: string;
  readonly path: string;
  /** The text that was loaded: another one on disk means `NeedDaemonReload`. */
  text: string;
  file: UnitFile;
  state: "active" | "activating" | "inactive" | "failed";
  process?: FakeProcess;
  restarts: number;
  /** When its process was started, by the wall clock. */
  startedMs: number;
  /** The same by the monotonic clock, as all that follows. */
  beganMs: number;
  /** When its process ended last; less than 0 where none has. */
  endedMs: number;
  /** When it was no longer active, last. */
  leftMs: number;
  /** When its state changed last, or it was reloaded. */
  changedMs: number;
  exitCode: number;
  /** Its last start or its last process failed. */
  hasFailed: boolean;
  /** Its starts since the interval of its limit began: by commands, restarts and boots. */
  counted: { readonly sinceMs: number; readonly starts: number };
  /** The last start was refused: there were too many within its interval. */
  isOverLimit: boolean;
  /** The process that was started last, whether it still runs or not. */
  mainPid: number;
  /** Set while `stop` ends it, so that its end is no failure. */
  isStopping: boolean;
  /** Its start waits for the units in its `After=`: it counts as inactive, with a job. */
  isQueued: boolean;
  /** Its `ExecStartPre=` runs, or its program that is to end (`Type=oneshot`). */
  isStarting: boolean;
  cancelRestart?: () => void;
  /** Schedules its restart again, with the delay that the unit has now. */
  awaitRestart?: () => void;
}

/** The units that a service manager has in memory, as read from their files, and their states. */
export class FakeUnits {
  readonly #machine: MachineCore;
  readonly #directories: readonly string[];
  readonly #units = new Map<string, LoadedUnit>();
  readonly #watchers = new Set<(unit: string) => void>();

  constructor(machine: MachineCore, directories: readonly string[]) {
    this.#machine = machine;
    this.#directories = directories;
  }

  all(): LoadedUnit[] {
    return [...this.#units.values()];
  }

  get(name: string): LoadedUnit | undefined {
    return this.#units.get(name);
  }

  /** Returns a unit, read from its file if the manager does not have it in memory. */
  load(name: string): LoadedUnit | undefined {
    const known = this.#units.get(name);
    if (known && (known.state !== "inactive" || known.isQueued)) return known;
    for (const directory of this.#directories) {
      const path = `${directory}/${name}`;
      const text = this.textOf(path);
      if (text === undefined) continue;
      const unit: LoadedUnit = {
        name,
        path,
        text,
        file: parseUnit(text),
        state: "inactive",
        restarts: 0,
        startedMs: known?.startedMs ?? 0,
        beganMs: known?.beganMs ?? 0,
        endedMs: known?.endedMs ?? -1,
        leftMs: known?.leftMs ?? 0,
        changedMs: known?.changedMs ?? 0,
        exitCode: known?.exitCode ?? 0,
        hasFailed: false,
        counted: known?.counted ?? { sinceMs: -Infinity, starts: 0 },
        isOverLimit: false,
        mainPid: known?.mainPid ?? 0,
        isStopping: known?.isStopping ?? false,
        isQueued: false,
        isStarting: false,
      };
      this.#units.set(name, unit);
      return unit;
    }
    return known;
  }

  /** Reads all files again, and forgets inactive units that are not enabled. */
  reload(isEnabled: (unit: LoadedUnit) => boolean): void {
    for (const unit of this.all()) {
      const text = this.textOf(unit.path);
      if (text !== undefined) [unit.text, unit.file] = [text, parseUnit(text)];
      unit.awaitRestart?.();
      const isHeld = text !== undefined && isEnabled(unit);
      if (unit.state === "inactive" && !isHeld) this.#units.delete(unit.name);
    }
  }

  textOf(path: string): string | undefined {
    const node = this.#machine.disk.find(path);
    return node?.kind === "file" ? new TextDecoder().decode(node.bytes) : undefined;
  }

  /** Changes the state of a unit, and signals that as the bus does. */
  become(unit: LoadedUnit, state: LoadedUnit["state"]): void {
    if (unit.state === state) return;
    if (unit.state === "active") unit.leftMs = uptimeMs(this.#machine.clock);
    unit.state = state;
    unit.changedMs = uptimeMs(this.#machine.clock);
    const name = unit.name.replace(/\.service$/, "").replace(/^(khutulun\..*)\.timer$/, "$1");
    for (const each of [...this.#watchers]) each(name);
  }

  /** Calls back with the name of a unit (without `.service`) whose state changed. Returns how to stop. */
  watch(onChange: (unit: string) => void): () => void {
    this.#watchers.add(onChange);
    return () => this.#watchers.delete(onChange);
  }

  /** Forgets all units, as a loss of power does. */
  clear(): void {
    for (const unit of this.#units.values()) unit.cancelRestart?.();
    this.#units.clear();
  }
}

/** Returns the time since the boot, more than 0: that stands for never. */
export function uptimeMs(clock: Clock): number {
  return clock.monotonicMs() + 1;
}
