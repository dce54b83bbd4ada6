/**
 * Keeps the units of a copied disk from running. Each unit gets a drop-in whose condition fails while the duplicate
 * marker exists, so no timer, boot or timeout of the boot gate starts the unit, even without an agent.
 */
import { fail, parentOf } from "../../../../base/mod.ts";
import { ifMissing } from "../../../../ports/mod.ts";
import { removeTree } from "../../../../store/mod.ts";
import { describeFailure, readPidFile } from "../../../runtime/context/commands.ts";
import type { AgentOptions } from "../../../runtime/context/agent_ports.ts";
import type { LocalMachine } from "./identity_context.ts";

const dropInName = "00-khutulun-duplicate.conf";
const commandMsMax = 120_000;
const processGraceMs = 10_000;

/** The exit code of `systemctl stop` if a unit in the ledger was never created. The other units are stopped. */
const exitNotLoaded = 5;

export function duplicateMarkerPath({ own }: Pick<AgentOptions, "own">): string {
  return `${own}/duplicate.yaml`;
}

/** Stops all programs and timers in the ledger, cancels their pending starts, and blocks later starts. */
export async function holdUnits(machine: LocalMachine): Promise<void> {
  const { options, ports: { files, processes } } = machine;
  for (const name of await resources(machine, "process:")) {
    const identity = await readPidFile(files, `${options.paths.runtime}/${name}.pid`);
    if (identity) await processes.end(identity, processGraceMs);
  }
  const units = await resources(machine, "unit:");
  if (units.length === 0) return;
  const marker = duplicateMarkerPath(options).replaceAll("%", "%%");
  const text = `[Unit]\nConditionPathExists=!${marker}\n`;
  try {
    for (const path of units.map((unit) => dropInPath(options, unit))) {
      if (await files.readText(path).catch(ifMissing("")) === text) continue;
      await files.makeDirectory(parentOf(path), { parents: true });
      await removeTree({ files }, path);
      await files.writeNew(path, text, { mode: 0o644 });
      await files.syncDirectory(parentOf(path));
    }
    await files.syncDirectory(options.paths.units);
    await systemctl(machine, ["daemon-reload"]);
  } finally {
    await systemctl(machine, ["stop", ...units], [0, exitNotLoaded]);
  }
}

/** Removes the drop-ins of `holdUnits`, if there are any. */
export async function releaseUnits(machine: LocalMachine): Promise<void> {
  const { options, ports: { files } } = machine;
  let isChanged = false;
  for (const unit of await resources(machine, "unit:")) {
    const path = dropInPath(options, unit);
    if (!await files.stat(path)) continue;
    await files.remove(path);
    if ((await files.list(parentOf(path))).length === 0) {
      await files.removeDirectory(parentOf(path));
    }
    isChanged = true;
  }
  if (isChanged) await systemctl(machine, ["daemon-reload"]);
}

/** Deletes the unit files in the ledger. Runs no plugin, because a plugin's removal may destroy the original's resources. */
export async function removeUnits(machine: LocalMachine): Promise<void> {
  const { options: { paths }, ports: { files } } = machine;
  await holdUnits(machine);
  const units = await resources(machine, "unit:");
  if (units.length === 0) return;
  // A generated unit cannot be disabled, and disappears with its source file.
  for (const unit of units) {
    if (await files.stat(`${paths.units}/${unit}`)) {
      await systemctl(machine, ["disable", "--no-reload", unit]);
    }
  }
  for (const path of await resources(machine, "file:")) {
    const isUnitFile = [paths.units, paths.quadlets].some((each) =>
      each !== undefined && path.startsWith(`${each}/`)
    );
    if (isUnitFile) await removeTree({ files }, path);
  }
  await releaseUnits(machine);
}

function dropInPath({ paths }: AgentOptions, unit: string): string {
  return `${paths.units}/${unit}.d/${dropInName}`;
}

/** Returns the names of the ledger's resources of one kind. Mounts are omitted, because they run no program. */
async function resources({ own: { ledger } }: LocalMachine, kind: string): Promise<string[]> {
  const found = new Set<string>();
  for (const ref of await ledger.services()) {
    for (const each of [...(await ledger.of(ref)).values()].flat()) {
      if (each.startsWith(kind) && !each.endsWith(".mount")) found.add(each.slice(kind.length));
    }
  }
  return [...found];
}

async function systemctl(
  machine: LocalMachine,
  words: readonly string[],
  okExit?: readonly number[],
): Promise<void> {
  const manager = machine.options.systemd === "user" ? ["--user"] : [];
  await runCommand(machine, ["systemctl", ...manager, ...words], okExit);
}

/** Runs a command, and returns its output. */
async function runCommand(
  { ports }: LocalMachine,
  argv: readonly string[],
  okExit: readonly number[] = [0],
): Promise<string> {
  const result = await ports.processes.run({ argv, timeoutMs: commandMsMax });
  if (okExit.some((exit) => exit === result.exit)) return result.stdout;
  fail("AGENT_STEP_FAILED", {
    what: "Cannot stop or remove the resources that this machine has copied from another host",
    why: describeFailure(argv, result, commandMsMax),
    fix: "Correct the error, then try again",
  });
}
