/** A package is half installed during each upgrade, so its state is unknown while another program holds dpkg's lock. */
import { cannotCheck, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";

/** The states in which dpkg has begun a change and not finished it. */
const unfinishedStates = [
  "half-installed",
  "unpacked",
  "half-configured",
  "triggers-awaited",
  "triggers-pending",
];

/** Ends the plugin call if another program is changing the package. The agent's own installations run in units of steps. */
export function requireSettled(name: string, state: string): void {
  if (!unfinishedStates.includes(state)) return;
  const locks = probe(["lslocks", "--noheadings", "--raw", "--output=PID,PATH"]).stdout.split("\n");
  for (let i = 0; i < locks.length; i++) {
    if (!locks[i].endsWith(" /var/lib/dpkg/lock-frontend")) continue;
    const pid = locks[i].split(" ")[0];
    const group = readFile(`/proc/${pid}/cgroup`);
    if (group !== null && group.text.includes("/khutulun-step-")) return;
    cannotCheck(`Another program (pid ${pid}) is installing or upgrading the package "${name}"`);
  }
}
