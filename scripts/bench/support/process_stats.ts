const ticksPerSecond = 100; // sysconf(_SC_CLK_TCK) on every Linux that Deno supports.
const quietMs = 1_000;
const quietCpuMsMax = 30;
const quietWaitsMax = 180;

/** Returns a process's CPU time. With `withEnded`, includes the CPU time of its exited children. */
export function cpuMsOf(pid: number, withEnded = false): number {
  const ticks = cpuTicks(Deno.readTextFileSync(`/proc/${pid}/stat`), withEnded);
  return ticks / ticksPerSecond * 1_000;
}

/**
 * Parses the CPU ticks from `/proc/PID/stat`. The second field is the process name, which may contain spaces and
 * parentheses.
 */
export function cpuTicks(stat: string, withEnded: boolean): number {
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ").map(Number);
  const [user, system, endedUser, endedSystem] = fields.slice(11, 15);
  return user + system + (withEnded ? endedUser + endedSystem : 0);
}

/** Returns a process's proportional set size (PSS), or only its anonymous part, which the kernel cannot reclaim. */
export function proportionalMBOf(pid: number, part: "Pss" | "Pss_Anon" = "Pss"): number {
  return procField(`/proc/${pid}/smaps_rollup`, part) * 1_024 / 1e6;
}

/**
 * Waits until a process has been nearly idle for a second. Throws after three minutes, because a busy process would
 * distort the measurement.
 */
export async function untilQuiet(
  pid: number,
  { cpuMs = cpuMsOf, pause = sleep }: {
    readonly cpuMs?: typeof cpuMsOf;
    readonly pause?: typeof sleep;
  } = {},
): Promise<void> {
  for (let waits = 0; waits < quietWaitsMax; waits++) {
    const before = cpuMs(pid);
    await pause(quietMs);
    if (cpuMs(pid) - before <= quietCpuMsMax) return;
  }
  const waitedMs = quietWaitsMax * quietMs;
  throw new Error(
    `Cannot measure: process ${pid} did not become idle within ${waitedMs / 1_000} s`,
  );
}

export function sleep(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, durationMs));
}

function procField(path: string, name: string): number {
  return Number(new RegExp(`^${name}:\\s*(\\d+)`, "m").exec(Deno.readTextFileSync(path))![1]);
}
