import type { ProcessIdentity } from "../../ports/mod.ts";

/** Selected fields of `/proc/PID/stat` (proc_pid_stat(5)). */
export interface ProcessStat extends ProcessIdentity {
  /** `R`, `S`, `Z`, … */
  readonly state: string;
  readonly parent: number;
  readonly session: number;
}

/** Parses `/proc/PID/stat`. The command name can contain spaces and parentheses. */
export function parseProcessStat(text: string): ProcessStat {
  const pid = Number(text.slice(0, text.indexOf(" ")));
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  const [parent, session, startTicks] = [fields[1], fields[3], fields[19]].map(Number);
  return { pid, state: fields[0], parent, session, startTicks };
}

/** Large enough for a stat file: 52 numbers and a name of at most 64 bytes. */
const statBuffer = new Uint8Array(2_048);
const statDecoder = new TextDecoder();

/**
 * Reads `/proc/PID/stat`, or returns `undefined` if the process does not exist.
 *
 * This can run for every process every second, so it uses one read into a large buffer. Reading the file in the normal
 * way takes six reads, because its size is unknown, and the kernel regenerates the content for each read.
 */
export function readProcessStat(pid: number): ProcessStat | undefined {
  let file: Deno.FsFile | undefined;
  try {
    file = Deno.openSync(`/proc/${pid}/stat`);
    const length = file.readSync(statBuffer) ?? 0;
    return parseProcessStat(statDecoder.decode(statBuffer.subarray(0, length)));
  } catch {
    return undefined; // the process does not exist, or exited after the open (ESRCH)
  } finally {
    file?.close();
  }
}

/** Whether the process exists and is not a zombie. */
export function isAlive(stat: ProcessStat | undefined): stat is ProcessStat {
  return stat !== undefined && stat.state !== "Z" && stat.state !== "X";
}

/** Returns all processes except zombies. */
export function livingProcesses(): ProcessStat[] {
  const found: ProcessStat[] = [];
  for (const { name } of Deno.readDirSync("/proc")) {
    if (!/^\d+$/.test(name)) continue;
    const stat = readProcessStat(Number(name));
    if (isAlive(stat)) found.push(stat);
  }
  return found;
}

/** Returns the descendants of a process. Orphans are not found, because the kernel reparents them. */
export function descendantsOf(pid: number, processes: readonly ProcessStat[]): ProcessStat[] {
  const children = Map.groupBy(processes, ({ parent }) => parent);
  const found: ProcessStat[] = [];
  const parents = [pid];
  for (let next = parents.pop(); next !== undefined; next = parents.pop()) {
    for (const each of children.get(next) ?? []) {
      found.push(each);
      parents.push(each.pid);
    }
  }
  return found;
}

/** How long to wait for a process to finish exec(2). The wait blocks the thread, and normally takes a millisecond. */
const execWaitMaxMs = 1_000;
const sleepCell = new Int32Array(new SharedArrayBuffer(4));

/**
 * Reads `/proc/PID/environ`. While a process is in exec(2), the file is empty, so this function waits for the new program.
 * Throws if the process has exited or belongs to another user.
 */
export function readEnvironment(pid: number): string {
  for (let waitedMs = 0; waitedMs < execWaitMaxMs; waitedMs++) {
    const text = readAtOnce(`/proc/${pid}/environ`);
    if (text !== "" || hasNoEnvironment(pid)) return text;
    Atomics.wait(sleepCell, 0, 0, 1);
  }
  return "";
}

/** Uses a single read, because an exec(2) between two reads would truncate the text. */
function readAtOnce(path: string): string {
  for (let bytes = 16_384;; bytes *= 8) {
    const file = Deno.openSync(path);
    try {
      const buffer = new Uint8Array(bytes);
      const length = file.readSync(buffer) ?? 0;
      if (length < bytes) return statDecoder.decode(buffer.subarray(0, length));
    } finally {
      file.close();
    }
  }
}

function hasNoEnvironment(pid: number): boolean {
  const stat = readAtOnce(`/proc/${pid}/stat`);
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  // Numbered as in proc_pid_stat(5). The kernel sets the code address after the environment.
  const [memoryBytes, codeStart, start, end] = [23, 26, 50, 51].map((number) => fields[number - 3]);
  return memoryBytes === "0" || (codeStart !== "0" && start === end);
}

/** Whether a process was started with this `NAME=value` in its environment. */
export function startedWith(pid: number, assignment: string): boolean {
  try {
    return readEnvironment(pid).split("\0").includes(assignment);
  } catch {
    return false;
  }
}

/** Returns the kernel's id for the current boot. */
export function bootId(): string {
  return Deno.readTextFileSync("/proc/sys/kernel/random/boot_id").trim();
}
