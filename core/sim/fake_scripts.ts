import type { FakeProcess, MachineCore } from "./machine_core.ts";

/** The poll interval and timeout of the boot gate script. */
const pollIntervalMs = 100;
const gateMsMax = 60_000;

/** Delay before a start script fails because a secret or disk is missing. */
const retryMs = 10_000;

/**
 * Simulates the boot gate script, which exits when its marker file exists or after one minute. Returns whether the
 * process is the boot gate.
 */
export function simulateBootGate(machine: MachineCore, gate: FakeProcess): boolean {
  const path = gate.argv.at(-1)?.match(/until test -e ([^;]+);/)?.[1].replace("%t", "/run");
  if (path === undefined) return false;
  const sinceMs = machine.clock.monotonicMs();
  const poll = () => {
    if (!machine.isRunning(gate)) return;
    const isOver = machine.clock.monotonicMs() - sinceMs >= gateMsMax;
    if (machine.disk.find(path) || isOver) machine.exit(gate, 0);
    else machine.clock.schedule(pollIntervalMs, poll);
  };
  poll();
  return true;
}

/**
 * Simulates a unit's start script: checks that data disks are mounted, copies cached secrets into place and, during a
 * boot, waits for the ports of dependencies. The callback receives whether the program may start.
 */
export function simulateStartScript(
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
  const poll = () => {
    const open = machine.listeners().map(({ socket }) => socket);
    const isOver = clock.monotonicMs() - sinceMs >= gateMsMax;
    if (!isBooting || isOver || ports.every((each) => open.includes(each))) callback(true);
    else clock.schedule(pollIntervalMs, poll);
  };
  poll();
}
