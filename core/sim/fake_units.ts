import type { Clock } from "../ports/mod.ts";
import type { FakeProcess, MachineCore } from "./machine_core.ts";
import { parseUnit, type UnitFile } from "./unit_file.ts";

/** A unit that the manager has in memory. */
export interface LoadedUnit {
  readonly name: string;
  readonly path: string;
  /** The loaded text of the unit file. If the file on disk differs, `NeedDaemonReload` is set. */
  text: string;
  file: UnitFile;
  state: "active" | "activating" | "inactive" | "failed";
  process?: FakeProcess;
  restarts: number;
  /** Wall clock time at which the unit's process started. */
  startedMs: number;
  /** Monotonic time at which the unit's process started. The following times are also monotonic. */
  beganMs: number;
  /** Time of the last process exit, or a negative value if no process has exited. */
  endedMs: number;
  /** Time at which the unit last left the active state. */
  leftMs: number;
  /** Time of the unit's last state change or reload. */
  changedMs: number;
  exitCode: number;
  /** Whether the unit's last start or last process failed. */
  hasFailed: boolean;
  /** Number of starts in the current start limit interval, including automatic restarts and starts at boot. */
  counted: { readonly sinceMs: number; readonly starts: number };
  /** Whether the last start was refused because the unit hit its start limit. */
  isOverLimit: boolean;
  /** The pid of the most recently started process, even if it has exited. */
  mainPid: number;
  /** Set by `stop`, so that the process's exit does not count as a failure. */
  isStopping: boolean;
  /**
   * Whether the start job is waiting for the units in `After=`. Meanwhile the unit is reported as inactive, with a job.
   */
  isQueued: boolean;
  /** Whether `ExecStartPre=` or a `Type=oneshot` program is still running. */
  isStarting: boolean;
  cancelRestart?: () => void;
  /** Reschedules the pending restart with the unit's current `RestartSec=`. */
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
        restarts: known?.restarts ?? 0,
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

  /** Rereads all unit files, and unloads inactive units that are not enabled. */
  reload(isEnabled: (unit: LoadedUnit) => boolean): void {
    for (const unit of this.all()) {
      const text = this.textOf(unit.path);
      if (text !== undefined) [unit.text, unit.file] = [text, parseUnit(text)];
      unit.awaitRestart?.();
      const isHeld = text !== undefined && isEnabled(unit);
      if (unit.state === "inactive" && !isHeld) this.#units.delete(unit.name);
    }
  }

  /** Evaluates `ConditionPathExists=` of a unit and of its drop-ins. No other setting of a drop-in is simulated. */
  meetsConditions({ name, file }: LoadedUnit): boolean {
    const { disk } = this.#machine;
    const dropIns = this.#directories.map((each) => `${each}/${name}.d`)
      .flatMap((path) => disk.find(path) ? Object.values(disk.texts(path)) : []);
    return [file, ...dropIns.map(parseUnit)]
      .flatMap(({ unit }) => unit.get("ConditionPathExists") ?? [])
      .every((path) => !disk.find(path.replace(/^!/, ""), false) === path.startsWith("!"));
  }

  textOf(path: string): string | undefined {
    const node = this.#machine.disk.find(path);
    return node?.kind === "file" ? new TextDecoder().decode(node.bytes) : undefined;
  }

  /** Sets a unit's state and notifies the watchers, as D-Bus signals would. */
  setState(unit: LoadedUnit, state: LoadedUnit["state"]): void {
    if (unit.state === state) return;
    if (unit.state === "active") unit.leftMs = uptimeMs(this.#machine.clock);
    unit.state = state;
    unit.changedMs = uptimeMs(this.#machine.clock);
    const name = unit.name.replace(/\.service$/, "").replace(/^(khutulun\..*)\.timer$/, "$1");
    for (const each of [...this.#watchers]) each(name);
  }

  /**
   * Registers a callback that receives the name (without `.service`) of each unit whose state changes. Returns a
   * function that unsubscribes.
   */
  watch(onChange: (unit: string) => void): () => void {
    this.#watchers.add(onChange);
    return () => this.#watchers.delete(onChange);
  }

  /** Unloads all units, to simulate a power loss. */
  clear(): void {
    for (const unit of this.#units.values()) unit.cancelRestart?.();
    this.#units.clear();
  }
}

/** Returns the time since boot. The result is always positive, because systemd uses 0 for "never". */
export function uptimeMs(clock: Clock): number {
  return clock.monotonicMs() + 1;
}
