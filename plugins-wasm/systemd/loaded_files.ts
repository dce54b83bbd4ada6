import { Item, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { UnitState } from "./unit_state";

const prefix = "other:loaded:";

/**
 * The minimum delay before signaling a program after its start or last reload. A signal kills a program that has not
 * installed its handler yet, and haproxy ignores the second of two quick signals.
 */
export const signalDelayMs: i64 = 5_000;

/** The reload signal is sent twice, because the program may ignore the first signal if it closely follows another. */
export const signalCount: i32 = 2;

/**
 * Records in the ledger which file versions a program has loaded, as `other:loaded:COUNT:TIMES:FILES`. The record with
 * the highest count is current. The step that signals the program writes the record first.
 */
export class LoadedFiles {
  /** The current record's resource id. Empty if the ledger has no record. */
  readonly mark: string;
  private readonly count: i32;
  private readonly times: i32;
  private readonly files: string;

  constructor(item: Item) {
    let mark = "";
    let parts = ["0", "0", ""];
    for (let i = 0; i < item.owned.length; i++) {
      if (!item.owned[i].startsWith(prefix)) continue;
      const found = item.owned[i].substring(prefix.length).split(":");
      if (found.length != 3 || I32.parseInt(found[0]) <= I32.parseInt(parts[0])) continue;
      mark = item.owned[i];
      parts = found;
    }
    this.mark = mark;
    this.count = I32.parseInt(parts[0]);
    this.times = I32.parseInt(parts[1]);
    this.files = parts[2];
  }

  /** Returns how often the program has been signaled for these file versions. */
  timesOf(files: string): i32 {
    return this.files == files ? this.times : 0;
  }

  /** Whether a reload command has succeeded since the step that wrote the record `beforeCommand`. */
  isReloaded(files: string, state: UnitState): bool {
    const result = state.get("ReloadResult");
    return this.files.startsWith(`${files}@`) && this.files != versionsAt(files, state) &&
      (result == "success" || result == "");
  }

  /** Returns the record of a reload command. It has the time of the unit's last state change, which a reload advances. */
  beforeCommand(files: string, state: UnitState): string {
    return this.after(versionsAt(files, state), 1);
  }

  /** Returns the resource id of the next record. */
  after(files: string, times: i32): string {
    return `${prefix}${this.count + 1}:${times}:${files}`;
  }
}

function versionsAt(files: string, state: UnitState): string {
  return `${files}@${state.time("StateChangeTimestampMonotonic")}`;
}

/** Returns the host's uptime in milliseconds, or 0 if it is unknown. */
export function uptimeMs(): i64 {
  const file = readFile("/proc/uptime");
  return file === null ? 0 : (parseFloat(file.text.split(" ")[0]) * 1000) as i64;
}

/**
 * Returns the remaining delay before the program may be signaled. Returns 0 in a system container, whose uptime is not
 * comparable with systemd's timestamps, because those count from the host's boot.
 */
export function remainingDelayMs(state: UnitState, nowMs: i64): i64 {
  const sinceMs = state.time("StateChangeTimestampMonotonic") / 1000;
  const leftMs = sinceMs + signalDelayMs - nowMs;
  return sinceMs == 0 || nowMs == 0 || leftMs > 2 * signalDelayMs ? 0 : leftMs;
}
