/** Switches the agent's process and unit to the new directory after a move of the state. */
import { homedir } from "node:os";
import { installedPaths, rewriteUnitSteps, updateState } from "../install/mod.ts";
import { reexecute } from "../platform/mod.ts";
import { execute, unitWatchOptions } from "./install.ts";

/** Ends a stopped agent's process, so that a new process follows the change. systemd restarts an installed agent. */
export async function restartProcess(): Promise<void> {
  if (!await isInstalledAgent()) reexecute();
}

/** Makes the installed unit independent of the old directory. */
export async function updateUnit(mode: "system" | "user", from: string, to: string): Promise<void> {
  if (!await isInstalledAgent()) return;
  const home = homedir();
  const text = updateState(await Deno.readTextFile(installedPaths(mode, home).unit), from, to);
  const { environment } = await unitWatchOptions(mode);
  await execute(rewriteUnitSteps({ mode, home, environment }, text), () => {});
}

async function isInstalledAgent(): Promise<boolean> {
  return /\/khutulun\.service$/m.test(await Deno.readTextFile("/proc/self/cgroup"));
}
