import { gateUnitName } from "../boot/gate_unit.ts";
import { quoteArgument } from "./agent_unit.ts";

/** Where things are, once installed. */
export interface InstalledPaths {
  readonly executable: string;
  readonly unit: string;
  /** The unit that programs wait for at a boot. */
  readonly gate: string;
  /** The link by which the agent starts at a boot. */
  readonly enabled: string;
}

/** The unit of an installed agent, in whichever manager. */
export const unitName = "khutulun.service";

/**
 * Where a package has the program. The agent runs it from there: a copy in another place would start the old version again
 * after an upgrade of the package.
 */
export const packagedExecutable = "/usr/bin/khutulun";

/**
 * Returns where an agent of this mode is installed. A host, or a user, has one.
 *
 * @param program The file that installs the agent, or that its unit runs: one of a package stays where it is.
 */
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

/** Returns which of the places that an agent is installed in its unit names; nothing for any other. */
export function programOf(unit: string, mode: "system" | "user", home: string): string | undefined {
  return placesOf(mode, home).find((each) => unit.includes(startLine(each)));
}

/** Returns the text of a unit with the executable in its new place, where it names one of ours. */
export function renewProgram(unit: string, before: string | undefined, now: string): string {
  return before === undefined ? unit : unit.replace(startLine(before), () => startLine(now));
}

function placesOf(mode: "system" | "user", home: string): string[] {
  return [installedPaths(mode, home).executable, packagedExecutable];
}

function startLine(executable: string): string {
  return `\nExecStart=${quoteArgument(executable)} `;
}
