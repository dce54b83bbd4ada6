import type { LoadedUnit } from "./fake_units.ts";

const subStates = {
  active: "running",
  activating: "auto-restart",
  inactive: "dead",
  failed: "failed",
} as const;

/** The properties of a unit that `systemctl show` derives from the disk. */
export interface UnitOnDisk {
  /** The file that was loaded, without symbolic links. */
  readonly path: string;
  readonly fileState: string;
  readonly isChanged: boolean;
  /** The mount units that the unit requires. */
  readonly mounts: readonly string[];
}

/** Returns a unit's properties as `systemctl show` prints them, even if the unit does not exist. */
export function unitProperties(
  name: string,
  unit: LoadedUnit | undefined,
  onDisk: UnitOnDisk | undefined,
): Record<string, string> {
  return {
    Id: name,
    LoadState: unit ? "loaded" : "not-found",
    ActiveState: unit?.state ?? "inactive",
    SubState: subStateOf(unit),
    Job: unit?.isQueued || unit?.isStarting ? "1" : "",
    FragmentPath: onDisk?.path ?? "",
    UnitFileState: onDisk?.fileState ?? "",
    NeedDaemonReload: onDisk?.isChanged ? "yes" : "no",
    ControlGroup: unit?.process ? `/system.slice/${name}` : "",
    MainPID: String(unit?.process?.pid ?? 0),
    ExecMainPID: String(unit?.mainPid ?? 0),
    ExecMainCode: unit && (unit.endedMs >= 0 || unit.exitCode !== 0) ? "1" : "0",
    ExecMainStatus: String(unit?.exitCode ?? 0),
    InvocationID: unit?.startedMs ? unit.mainPid.toString(16).padStart(32, "0") : "",
    ExecMainStartTimestampMonotonic: String((unit?.beganMs ?? 0) * 1_000),
    // When a unit is stopped, it leaves the active state before its process exits.
    ExecMainExitTimestampMonotonic: String(
      (unit?.process ? 0 : Math.max(0, unit?.endedMs ?? 0)) * 1_000 + (unit?.isStopping ? 1 : 0),
    ),
    ActiveEnterTimestamp: unit?.startedMs ? new Date(unit.startedMs).toISOString() : "",
    NRestarts: String(unit?.restarts ?? 0),
    Result: unit?.isOverLimit ? "start-limit-hit" : unit?.hasFailed ? "exit-code" : "success",
    Requires: ["sysinit.target", ...onDisk?.mounts ?? []].map(quoted).join(" "),
    ActiveExitTimestampMonotonic: String((unit?.leftMs ?? 0) * 1_000),
    StateChangeTimestampMonotonic: String((unit?.changedMs ?? 0) * 1_000),
  };
}

function subStateOf(unit: LoadedUnit | undefined): string {
  if (unit?.isStarting) return "start-pre";
  const isKept = unit?.state === "active" && unit.process === undefined &&
    unit.file.service.has("RemainAfterExit");
  return isKept ? "exited" : subStates[unit?.state ?? "inactive"];
}

/** Quotes a name that contains backslashes, and doubles the backslashes, as systemd does. */
function quoted(name: string): string {
  return name.includes("\\") ? `"${name.replaceAll("\\", "\\\\")}"` : name;
}
