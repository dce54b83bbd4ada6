import type { FakeProcess, MachineCore } from "./machine_core.ts";

/** How often the gate's script looks for its file, and how long at most. */
const lookEveryMs = 100;
const gateMsMax = 60_000;

/** How long a start script takes that cannot open a secret or find a disk. */
const retryMs = 10_000;

/**
 * Does what the gate at a boot does (`agent/boot/gate_unit.ts`): ends once its file is there, or after a minute. Returns whether
 * the process is one.
 */
export function gateLikeShell(machine: MachineCore, gate: FakeProcess): boolean {
  const path = gate.argv.at(-1)?.match(/until test -e ([^;]+);/)?.[1].replace("%t", "/run");
  if (path === undefined) return false;
  const sinceMs = machine.clock.monotonicMs();
  const look = () => {
    if (!machine.isRunning(gate)) return;
    const isOver = machine.clock.monotonicMs() - sinceMs >= gateMsMax;
    if (machine.disk.find(path) || isOver) machine.exit(gate, 0);
    else machine.clock.schedule(lookEveryMs, look);
  };
  look();
  return true;
}

/**
 * Does what a start script does (`agent/boot/start_script.ts`): checks data disks, puts kept secrets where they are read, and waits at a boot for
 * ports that are to be open before. Calls back with whether the program may start.
 */
export function startLikeShell(
  machine: MachineCore,
  path: string,
  { isBooting }: { readonly isBooting: boolean },
  callback: (isOk: boolean) => void,
): void {
  const { disk, clock } = machine;
  const script = disk.find(path);
  if (script?.kind !== "file") return callback(false);
  const text = new TextDecoder().decode(script.bytes);
  const table = disk.find("/proc/self/mountinfo");
  const mounted = (table?.kind === "file" ? new TextDecoder().decode(table.bytes) : "")
    .split("\n").map((line) => line.split(" ")[4]);
  for (const [, at] of text.matchAll(/^mounted (\S+)$/gm)) {
    if (!mounted.includes(at)) return void clock.schedule(retryMs, () => callback(false));
  }
  const directory = text.match(/^directory=(.+)$/m)?.[1];
  for (const [, name, from] of text.matchAll(/^give (\S+) cat (\S+)/gm)) {
    const to = `${directory}/${name}`;
    if (disk.find(to)) continue;
    const kept = disk.find(from);
    if (kept?.kind !== "file") return void clock.schedule(retryMs, () => callback(false));
    disk.makeDirectory(directory!, 0o700, true);
    disk.writeNew(to, kept.bytes, 0o400);
  }
  const ports = [...text.matchAll(/^await \S+ bash .* (\d+)$/gm)].map(([, port]) => `tcp/${port}`);
  const sinceMs = clock.monotonicMs();
  const look = () => {
    const open = machine.listeners().map(({ socket }) => socket);
    const isOver = clock.monotonicMs() - sinceMs >= gateMsMax;
    if (!isBooting || isOver || ports.every((each) => open.includes(each))) callback(true);
    else clock.schedule(lookEveryMs, look);
  };
  look();
}
