import type { FakeProcess, MachineCore } from "./machine_core.ts";

/** The argument that identifies the fencing watchdog process. It follows the script on the command line. */
export const guardName = "khutulun-fence";

/**
 * Simulates the shell script of the fencing watchdog. It polls the feed file, and kills the listed processes if the
 * file has not changed since the last poll. `argv` ends with the feed file, the process list, the poll interval and the
 * grace period (both in seconds).
 */
export function simulateWatchdog(machine: MachineCore, guard: FakeProcess): void {
  const [feed, list, everySeconds, graceSeconds] = guard.argv.slice(-4);
  let last: string | undefined = "";
  const poll = () => {
    if (!machine.isRunning(guard)) return;
    const now = textOf(machine, feed);
    if (now === undefined || now === last) return end();
    last = now;
    machine.clock.schedule(Number(everySeconds) * 1_000, poll);
  };
  const end = () => {
    const doomed = listed(machine, list);
    for (const each of doomed) machine.terminate(each);
    machine.clock.schedule(Number(graceSeconds) * 1_000, () => {
      if (!machine.isRunning(guard)) return;
      for (const each of doomed) machine.exit(each);
      machine.exit(guard, 0);
    });
  };
  poll();
}

/** Returns the running processes whose pid files are named in the list. */
function listed(machine: MachineCore, list: string): FakeProcess[] {
  const lines = (textOf(machine, list) ?? "").split("\n").filter(Boolean);
  return lines.flatMap((line) => {
    const pidFile = line.split(" ")[2];
    const [pid, ticks] = (pidFile ? textOf(machine, pidFile) ?? "" : "").split(" ").map(Number);
    return machine.running().filter((each) => each.pid === pid && each.startTicks === ticks);
  });
}

function textOf({ disk }: MachineCore, path: string): string | undefined {
  const node = disk.find(path);
  return node?.kind === "file" ? new TextDecoder().decode(node.bytes) : undefined;
}
