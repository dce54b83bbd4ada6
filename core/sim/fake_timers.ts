import { hostZone, nextTime, parseCalendar } from "../plan/mod.ts";
import type { FakeUnits, LoadedUnit } from "./fake_units.ts";
import type { MachineCore } from "./machine_core.ts";

const stamps = "/var/lib/systemd/timers";

/**
 * Simulates calendar timers with `Persistent=true`: runs missed while the timer was inactive trigger one catch-up run.
 * systemd stores the last run as the modification time of a stamp file; this fake stores it as the file's content.
 */
export class FakeTimers {
  readonly #machine: MachineCore;
  readonly #units: FakeUnits;
  readonly #start: (service: string) => void;
  readonly #cancels = new Map<string, () => void>();
  /** The time at which each active timer last fired. */
  readonly #lastMs = new Map<LoadedUnit, number>();

  constructor(machine: MachineCore, units: FakeUnits, start: (service: string) => void) {
    this.#machine = machine;
    this.#units = units;
    this.#start = start;
  }

  start(unit: LoadedUnit): void {
    if (!this.#units.meetsConditions(unit)) return;
    this.#units.setState(unit, "active");
    this.#await(unit, this.#stampMs(unit) ?? this.#recordRun(unit));
  }

  stop(unit: LoadedUnit): void {
    this.#cancels.get(unit.name)?.();
    this.#cancels.delete(unit.name);
    this.#lastMs.delete(unit);
    this.#units.setState(unit, "inactive");
  }

  /** Removes the timer's stamp file, like `systemctl clean --what=state`. */
  clean(name: string): void {
    this.#machine.disk.removeAll(`${stamps}/stamp-${name}`);
  }

  /** Cancels all timers, to simulate a power loss. */
  clear(): void {
    for (const cancel of this.#cancels.values()) cancel();
    this.#cancels.clear();
    this.#lastMs.clear();
  }

  /**
   * Computes the next times again, after a reload or after the wall clock was set. A new calendar counts from the last run, so it can
   * be due at once. A last run in the future counts as now.
   */
  reschedule(): void {
    const nowMs = this.#machine.clock.nowMs();
    for (const [unit, lastMs] of [...this.#lastMs]) {
      this.#cancels.get(unit.name)?.();
      this.#await(unit, Math.min(lastMs, nowMs));
    }
  }

  #await(unit: LoadedUnit, lastMs: number): void {
    const calendar = parseCalendar(unit.file.timer.get("OnCalendar")!.at(-1)!)!;
    this.#lastMs.set(unit, lastMs);
    const next = nextTime(calendar, lastMs, hostZone());
    if (next === undefined) return;
    const { clock } = this.#machine;
    const cancel = clock.schedule(Math.max(0, next - clock.nowMs()), () => {
      this.#await(unit, this.#recordRun(unit));
      this.#start(unit.name.replace(/timer$/, "service"));
    });
    this.#cancels.set(unit.name, cancel);
  }

  #stampMs({ name }: LoadedUnit): number | undefined {
    const text = this.#units.textOf(`${stamps}/stamp-${name}`);
    const lastMs = Number(text ?? NaN);
    return lastMs <= this.#machine.clock.nowMs() ? lastMs : undefined;
  }

  #recordRun({ name }: LoadedUnit): number {
    const nowMs = this.#machine.clock.nowMs();
    writeStamp(this.#machine, `${stamps}/stamp-${name}`, nowMs);
    return nowMs;
  }
}

/** Simulates `touch --date=@SECONDS` on a stamp file. */
export function writeStamp({ disk }: MachineCore, path: string, timeMs: number): void {
  disk.makeDirectory(path.slice(0, path.lastIndexOf("/")), 0o755, true);
  disk.removeAll(path);
  disk.writeNew(path, new TextEncoder().encode(String(timeMs)), 0o644);
}
