/** Finds and stops the processes that a batch of tests has left behind. */

const stopTimeoutMs = 10_000;

/** The lab's watchdog outlives its test on purpose: it removes the hosts of a lab that was killed, and then exits. */
const watchdog = "/tests/lab/watchdog.ts";

export interface Process {
  readonly pid: number;
  readonly parent: number;
  readonly command: string;
  /** Distinguishes the process from a later process with the same pid. */
  readonly startTime: string;
}

/**
 * Returns the processes that have `variable` (`NAME=value`) in their environment, and their descendants. Processes in other
 * pid namespaces belong to lab hosts, which the lab removes.
 */
export function processesWith(variable: string): Process[] {
  const candidates = listProcesses().filter(({ pid, command }) =>
    isInOwnNamespace(pid) && !command.includes(watchdog)
  );
  const found = new Map(
    candidates.filter(({ pid }) => readProc(pid, "environ").split("\0").includes(variable))
      .map((each) => [each.pid, each]),
  );
  // The iterator of a map also visits the entries that are added during the loop.
  for (const pid of found.keys()) {
    for (const each of candidates) if (each.parent === pid) found.set(each.pid, each);
  }
  return [...found.values()];
}

/** Waits until the processes have exited or the timeout has expired. Returns the processes that still run. */
export async function waitForExit(
  processes: readonly Process[],
  timeoutMs = stopTimeoutMs,
): Promise<Process[]> {
  const running = () =>
    processes.filter(({ pid, startTime }) => readProcess(pid)?.startTime === startTime);
  const deadline = performance.now() + timeoutMs;
  while (running().length > 0 && performance.now() < deadline) {
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  return running();
}

/** Sends SIGTERM, and SIGKILL after a timeout. */
export async function stopProcesses(processes: readonly Process[]): Promise<void> {
  for (const { pid } of processes) signal(pid, "SIGTERM");
  for (const { pid } of await waitForExit(processes)) signal(pid, "SIGKILL");
}

function listProcesses(): Process[] {
  return [...Deno.readDirSync("/proc")].filter(({ name }) => /^\d+$/.test(name))
    .flatMap(({ name }) => readProcess(Number(name)) ?? []);
}

/** Returns `undefined` if the process has exited. The fields are those of proc_pid_stat(5). */
function readProcess(pid: number): Process | undefined {
  const stat = readProc(pid, "stat");
  const [state, parent, ...others] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  if (parent === undefined || state === "Z") return undefined;
  const command = readProc(pid, "cmdline").replaceAll("\0", " ").trim();
  return { pid, parent: Number(parent), command, startTime: others[17] };
}

function isInOwnNamespace(pid: number): boolean {
  try {
    return Deno.readLinkSync(`/proc/${pid}/ns/pid`) === Deno.readLinkSync("/proc/self/ns/pid");
  } catch {
    return false; // The process has exited, or belongs to another user.
  }
}

function readProc(pid: number, name: string): string {
  try {
    return Deno.readTextFileSync(`/proc/${pid}/${name}`);
  } catch {
    return ""; // The process has exited, or belongs to another user.
  }
}

function signal(pid: number, name: Deno.Signal): void {
  try {
    Deno.kill(pid, name);
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}
