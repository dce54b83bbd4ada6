import { fail, type Problem, problem, ProblemError, visibleLine } from "../base/mod.ts";
import type { AttachedProcess, CommandResult, Processes } from "../ports/mod.ts";
import { decodeLatin1, readableName } from "./entry.ts";
import type { Chunks, Complaints, Output } from "./trees.ts";

/** The maximum number of stderr lines that are kept. Further lines are only counted. */
const complaintsMax = 20;
const lineCharactersMax = 16 * 1024;

/** A command whose input and output are streamed. */
export interface StreamCommand {
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly input?: Chunks;
}

/** A command's exit code and stderr lines. */
export interface ExitStatus {
  readonly exit: number;
  readonly complaints: Complaints;
}

/**
 * Runs a command, yields its stdout, and returns its exit status. Terminates the command if the signal aborts, the
 * input stream fails or the caller stops reading.
 */
export async function* runCommand(
  processes: Processes,
  { argv, cwd, input }: StreamCommand,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, ExitStatus> {
  signal.throwIfAborted();
  const process = processes.attach({ argv, cwd, env: { LC_ALL: "C" } });
  const end = () => process.kill("SIGTERM");
  signal.addEventListener("abort", end, { once: true });
  let inputError: { readonly error: unknown } | undefined;
  const fed = feed(process, input).catch((error) => {
    inputError = { error };
    end();
  });
  const complaints = readComplaints(process.stderr);
  let hasExited = false;
  try {
    for await (const chunk of process.stdout) yield chunk;
    const exit = await process.exit;
    hasExited = true;
    await fed;
    signal.throwIfAborted();
    if (inputError) throw inputError.error;
    return { exit, complaints: await complaints };
  } finally {
    signal.removeEventListener("abort", end);
    if (!hasExited) end();
  }
}

/** Runs a command to completion and discards its stdout. */
export async function runToEnd(
  processes: Processes,
  command: StreamCommand,
  signal: AbortSignal,
): Promise<ExitStatus> {
  const output = runCommand(processes, command, signal);
  for (;;) {
    const next = await output.next();
    if (next.done) return next.value;
  }
}

/** Yields a command's stdout and returns its warnings. Throws if the exit code is greater than `exitMax`. */
export async function* outputOf(
  command: AsyncGenerator<Uint8Array, ExitStatus>,
  exitMax: number,
  doing: string,
): Output {
  const { exit, complaints } = yield* command;
  // A read error is fatal, because tar pads unreadable data with zeros and the archive looks intact.
  if (exit > exitMax || complaints.some(isReadError)) failCommand(doing, { exit, complaints });
  return exit === 0 || complaints.length > 0 ? complaints : [`the command ended with code ${exit}`];
}

/** Throws `COPY_INCOMPLETE` with a failed command's stderr. */
export function failCommand(doing: string, { exit, complaints }: ExitStatus): never {
  fail("COPY_INCOMPLETE", {
    what: `Cannot ${doing}`,
    why: complaints.join("; ") || `The command ended with code ${exit}`,
  });
}

/** Throws for a failed write: `COPY_DISK_FULL` if the disk is full, or else `COPY_INCOMPLETE`. */
export function failWrite(doing: string, path: string, ended: ExitStatus): never {
  if (!isFull(ended)) failCommand(doing, ended);
  throw new ProblemError(diskFull(path, ended.complaints[0]));
}

/** Returns the problem for a disk that filled up during a copy. */
export function diskFull(path: string, why?: string): Problem {
  return problem("COPY_DISK_FULL", {
    what: `Cannot copy to "${path}": the disk is full`,
    why,
    fix: "Free space on this disk, then copy again",
  });
}

/** Whether a command failed because the disk or the quota is full. */
export function isFull({ complaints }: ExitStatus): boolean {
  return complaints.some((each) => /No space left on device|Disk quota exceeded/.test(each));
}

/** Converts the result of `Processes.run()` to an exit status. */
export function toExitStatus({ exit, failure, stderr }: CommandResult): ExitStatus {
  return { exit: exit ?? -1, complaints: [stderr.trim() || failure || ""].filter(Boolean) };
}

async function feed({ stdin }: AttachedProcess, input: Chunks | undefined): Promise<void> {
  const writer = stdin.getWriter();
  let isReading = true;
  const write = async (chunk: Uint8Array) => {
    try {
      await writer.write(chunk);
    } catch {
      isReading = false; // the command has exited, and its exit code reports the cause
    }
  };
  try {
    for await (const chunk of input ?? []) {
      await write(chunk);
      if (!isReading) return;
    }
  } catch (error) {
    await writer.abort(error).catch(() => {});
    throw error;
  }
  await writer.close().catch(() => {});
}

async function readComplaints(stream: ReadableStream<Uint8Array>): Promise<Complaints> {
  const lines: string[] = [];
  let count = 0;
  let rest = "";
  const take = (line: string) => {
    if (line === "" || isNoise(line)) return;
    count++;
    if (isReadError(line)) lines.unshift(line);
    else if (lines.length < complaintsMax) lines.push(line);
  };
  for await (const chunk of stream) {
    const more = (rest + decodeLatin1(chunk)).split("\n");
    rest = more.pop()!.slice(0, lineCharactersMax);
    more.forEach(take);
  }
  take(rest);
  const shown = lines.slice(0, complaintsMax).map((each) =>
    visibleLine(readableName(each) ?? each).replace(/^\/\S+\/(?=\w+: )/, "")
  );
  return count > shown.length ? [...shown, `and ${count - shown.length} more`] : shown;
}

/** Whether a stderr line of tar or dd reports a disk read error. */
function isReadError(line: string): boolean {
  return /: Read error at byte \d|^(\S*\/)?dd: error reading /.test(line);
}

/** Whether a stderr line of tar is only informational. */
function isNoise(line: string): boolean {
  return /: socket ignored$|^tar: Exiting with failure status|^tar: Removing leading/.test(line);
}
