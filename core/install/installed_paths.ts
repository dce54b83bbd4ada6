import { unitCommandLine } from "../base/mod.ts";
import { gateUnitName } from "./gate_unit.ts";

export interface InstalledPaths {
  readonly executable: string;
  readonly unit: string;
  /** The unit of the boot gate. */
  readonly gate: string;
  /** The symlink that enables the agent's unit at boot. */
  readonly enabled: string;
}

/** The name of the agent's unit, in both system and user mode. */
export const unitName = "khutulun.service";

/**
 * The agent runs a packaged executable in place, because a copy would stay at the old version after a package upgrade.
 */
export const packagedExecutable = "/usr/bin/khutulun";

/** Returns the installation paths for a mode. If `program` is the packaged executable, it is used in place. */
export function installedPaths(
  mode: "system" | "user",
  home: string,
  program?: string,
): InstalledPaths {
  const [programs, units, target] = mode === "system"
    ? ["/usr/local/bin", "/etc/systemd/system", "multi-user.target"]
    : [`${home}/.local/bin`, `${home}/.config/systemd/user`, "default.target"];
  return {
    executable: program === packagedExecutable ? program : `${programs}/khutulun`,
    unit: `${units}/${unitName}`,
    gate: `${units}/${gateUnitName}`,
    enabled: `${units}/${target}.wants/${unitName}`,
  };
}

/** Returns the executable that a unit starts, or `undefined` if it is not at a known installation path. */
export function executableInUnit(
  unit: string,
  mode: "system" | "user",
  home: string,
): string | undefined {
  const places = [installedPaths(mode, home).executable, packagedExecutable];
  return places.find((each) => unit.includes(startLine(each)));
}

/** Replaces the executable in a unit's `ExecStart`, if the old executable is known. */
export function updateExecutable(unit: string, before: string | undefined, now: string): string {
  return before === undefined ? unit : unit.replace(startLine(before), () => startLine(now));
}

function startLine(executable: string): string {
  return `\nExecStart=${unitCommandLine([executable])} `;
}
