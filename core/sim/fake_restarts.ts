import type { LoadedUnit } from "./fake_units.ts";
import type { Timers } from "./virtual_clock.ts";

/** Counts a start of a unit; returns false if there were too many (`StartLimitIntervalSec=`). */
export function countStart(unit: LoadedUnit, nowMs: number): boolean {
  const head = unit.file.unit;
  const intervalMs = secondsOf(head.get("StartLimitIntervalSec")?.at(-1) ?? "10s") * 1_000;
  const burst = Number(head.get("StartLimitBurst")?.at(-1) ?? 5);
  if (intervalMs === 0) return true;
  const { sinceMs, starts } = unit.counted;
  if (sinceMs + intervalMs < nowMs) unit.counted = { sinceMs: nowMs, starts: 1 };
  else if (starts >= burst) return false;
  else unit.counted = { sinceMs, starts: starts + 1 };
  return true;
}

/** Whether the unit's `Restart=` policy restarts it after its process has exited. */
export function isRestarted({ file }: LoadedUnit, isClean: boolean): boolean {
  const policy = file.service.get("Restart")?.at(-1) ?? "no";
  return policy === "always" || (policy === "on-failure" && !isClean);
}

/** Schedules a restart after the unit's current `RestartSec=`. */
export function scheduleRestart(unit: LoadedUnit, clock: Timers, start: () => void): void {
  const sinceMs = clock.nowMs();
  unit.awaitRestart = () => {
    unit.cancelRestart?.();
    const delayMs = secondsOf(unit.file.service.get("RestartSec")?.at(-1) ?? "0.1") * 1_000;
    unit.cancelRestart = clock.schedule(Math.max(0, sinceMs + delayMs - clock.nowMs()), () => {
      unit.restarts++;
      start();
    });
  };
  unit.awaitRestart();
}

export function cancelRestart(unit: LoadedUnit): void {
  unit.cancelRestart?.();
  unit.awaitRestart = undefined;
}

/** Parses a systemd time span (`5`, `1s`, `100ms`, `2min`) into seconds. */
function secondsOf(text: string): number {
  const units: Record<string, number> = {
    "": 1,
    s: 1,
    sec: 1,
    ms: 0.001,
    min: 60,
    m: 60,
    h: 3_600,
  };
  const [, amount = "0", unit = ""] = text.trim().match(/^([\d.]+)\s*([a-z]*)$/) ?? [];
  return Number(amount) * (units[unit] ?? 1);
}
