import { joinBytes } from "../../base/mod.ts";
import type { Command, CommandResult } from "../../ports/mod.ts";
import { commandEnvironment } from "./_environment.ts";
import { findCommand } from "./_find_command.ts";
import { inNewSession } from "./_new_session.ts";
import { withoutOomProtection } from "./_oom_score.ts";

const outputBytesMaxDefault = 1024 * 1024;
/** The time between SIGTERM and SIGKILL for a command that has timed out. */
const graceMs = 2_000;
/** How long to keep reading after a command exits, if its background children hold its output pipes open. */
const lingerMs = 500;

interface CapturedOutput {
  readonly bytes: Uint8Array;
  readonly truncated: boolean;
}

const noOutput: CapturedOutput = { bytes: new Uint8Array(), truncated: false };

/** Runs a command until it exits or times out; see `Processes.run`. */
export async function runCommand(command: Command, signal?: AbortSignal): Promise<CommandResult> {
  const env = commandEnvironment(command.env);
  const found = findCommand(command.argv[0] ?? "", env.PATH, command.cwd);
  if ("failure" in found) return notStarted(found.failure);
  if (signal?.aborted) return notStarted("aborted");
  let child: Deno.ChildProcess;
  try {
    child = spawnGroup(found.path, command, env);
  } catch (error) {
    return notStarted(...whyNotStarted(error, command));
  }
  return await waitForExit(child, command, signal);
}

/** Starts a command in a new session, so that a timeout also kills the command's children. */
function spawnGroup(
  path: string,
  command: Command,
  env: Record<string, string>,
): Deno.ChildProcess {
  const { program, args, detached } = inNewSession([path, ...command.argv.slice(1)]);
  const output = command.outputBytesMax === 0 ? "null" : "piped";
  return withoutOomProtection(new Deno.Command(program, {
    args,
    env,
    clearEnv: true,
    // Do not inherit the working directory: it may be deleted, or inaccessible to this user (sudo -u).
    cwd: command.cwd ?? "/",
    stdin: command.stdin === undefined ? "null" : "piped",
    stdout: output,
    stderr: output,
    detached,
  }).spawn());
}

async function waitForExit(
  child: Deno.ChildProcess,
  command: Command,
  signal?: AbortSignal,
): Promise<CommandResult> {
  const max = command.outputBytesMax ?? outputBytesMaxDefault;
  const stop = new AbortController();
  const stdout = max === 0 ? noOutput : capture(child.stdout, max, stop.signal);
  const stderr = max === 0 ? noOutput : capture(child.stderr, max, stop.signal);
  const fed = feed(child, command.stdin);
  const ending = stopOnTimeoutOrAbort(child, command, signal);
  const status = await child.status;
  ending.cancel();
  await settleWithin(Promise.all([stdout, stderr, fed]), lingerMs);
  stop.abort();
  const [out, err] = await Promise.all([stdout, stderr]);
  const decoder = new TextDecoder();
  const errorText = decoder.decode(err.bytes);
  const failure = ending.failure() ?? execFailure(status.code, errorText);
  return {
    ...(failure ? { failure } : { exit: status.code }),
    stdout: decoder.decode(out.bytes),
    stderr: errorText,
    truncated: out.truncated || err.truncated,
  };
}

/** Recognises that setsid(1) could not execute the command, for example because a script's interpreter is missing. */
function execFailure(exit: number, stderr: string): CommandResult["failure"] {
  if (!stderr.startsWith("setsid: ")) return undefined;
  return exit === 127 ? "not-found" : exit === 126 ? "not-executable" : undefined;
}

/** Stops the command's process group on timeout or abort: SIGTERM first, then SIGKILL. */
function stopOnTimeoutOrAbort(
  child: Deno.ChildProcess,
  { timeoutMs }: Command,
  signal?: AbortSignal,
) {
  let failure: "timeout" | "aborted" | undefined;
  let killTimer: ReturnType<typeof setTimeout> | undefined;
  const end = (why: "timeout" | "aborted") => {
    if (failure) return;
    failure = why;
    // The group does not exist until setsid(1) has created the session.
    if (!killGroup(child.pid, "SIGTERM")) killChild(child);
    killTimer = setTimeout(() => killGroup(child.pid, "SIGKILL"), graceMs);
  };
  const deadline = setTimeout(() => end("timeout"), timeoutMs);
  const onAbort = () => end("aborted");
  signal?.addEventListener("abort", onAbort, { once: true });
  return {
    failure: () => failure,
    cancel: () => {
      clearTimeout(deadline);
      clearTimeout(killTimer);
      signal?.removeEventListener("abort", onAbort);
      // The command has exited. Kill any of its children that ignored SIGTERM.
      if (failure) killGroup(child.pid, "SIGKILL");
    },
  };
}

/** Sends a signal to a process group. Returns false if the group does not exist. */
export function killGroup(group: number, signal: Deno.Signal): boolean {
  try {
    Deno.kill(-group, signal);
    return true;
  } catch {
    return false;
  }
}

function killChild(child: Deno.ChildProcess): void {
  try {
    child.kill("SIGTERM");
  } catch { /* the child has exited */ }
}

async function feed(
  child: Deno.ChildProcess,
  input: string | Uint8Array | undefined,
): Promise<void> {
  if (input === undefined) return;
  try {
    const writer = child.stdin.getWriter();
    await writer.write(typeof input === "string" ? new TextEncoder().encode(input) : input);
    await writer.close();
  } catch {
    /* The command exited or closed stdin before reading all input. Its exit code reports the outcome. */
  }
}

/**
 * Keeps the first `bytesMax` bytes of a stream, and drains the rest so that the command does not block on a full pipe.
 */
async function capture(
  stream: ReadableStream<Uint8Array>,
  bytesMax: number,
  stop: AbortSignal,
): Promise<CapturedOutput> {
  const reader = stream.getReader();
  stop.addEventListener("abort", () => void reader.cancel().catch(() => {}), { once: true });
  const chunks: Uint8Array[] = [];
  let kept = 0;
  let truncated = false;
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    const chunk = next.value.subarray(0, bytesMax - kept);
    if (chunk.length < next.value.length) truncated = true;
    if (chunk.length > 0) chunks.push(chunk);
    kept += chunk.length;
  }
  return { bytes: joinBytes(chunks), truncated };
}

async function settleWithin(work: Promise<unknown>, durationMs: number): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const limit = new Promise<void>((resolve) => timer = setTimeout(resolve, durationMs));
  await Promise.race([work.catch(() => {}), limit]);
  clearTimeout(timer);
}

function notStarted(failure: CommandResult["failure"], stderr = ""): CommandResult {
  return { failure, stdout: "", stderr, truncated: false };
}

function whyNotStarted(
  error: unknown,
  command: Command,
): [CommandResult["failure"], string] {
  const message = error instanceof Error ? error.message : String(error);
  if (error instanceof Deno.errors.NotFound) {
    // The executable exists, so the working directory or an interpreter is missing.
    return ["not-found", command.cwd ? `${message} (working directory "${command.cwd}")` : message];
  }
  return ["not-executable", message];
}
