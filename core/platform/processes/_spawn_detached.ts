import * as fs from "node:fs";
import { assert, fail, problem, ProblemError } from "../../base/mod.ts";
import type { DetachedCommand, ProcessIdentity } from "../../ports/mod.ts";
import { commandEnvironment, environmentThroughShell } from "./_environment.ts";
import { toFileError } from "../files/file_errors.ts";
import { findCommand } from "./_find_command.ts";
import { inNewSession } from "./_new_session.ts";
import { bootId, isAlive, readProcessStat } from "./_proc.ts";

/**
 * Holds the boot id in every detached process. It identifies the remaining processes of a session after the leader has
 * exited.
 */
export const bootVariable = "KHUTULUN_BOOT";

/**
 * Holds a detached process's `PID-STARTTICKS`. Descendants inherit the variable, so they can be found even if they
 * start a new session.
 */
export const processVariable = "KHUTULUN_PROCESS";

/** The timeout for a new process to write its pid file. It allows for a busy machine. */
const recordWaitMs = 10_000;

/**
 * The wrapper script. It opens the log "$1", writes `PID STARTTICKS NOTE` to the pid file "$2" if one is given, and
 * execs the command. The start time is field 22 of the stat file: the 20th field after the command name, which can
 * contain spaces.
 *
 * The script opens the log itself, because passing an open descriptor would leak duplicates of it into the command.
 */
const script = `khutulun_log=$1 khutulun_path=$2 khutulun_note=$3
shift 3
exec >> "$khutulun_log" 2>&1
khutulun_record() {
  export ${processVariable}="$$-\${20}"
  [ -z "$khutulun_path" ] || {
    printf '%s %s %s\\n' "$$" "\${20}" "$khutulun_note" > "$khutulun_path.$$" &&
      mv -f "$khutulun_path.$$" "$khutulun_path"
  }
}
read -r khutulun_stat < "/proc/$$/stat" && khutulun_record \${khutulun_stat##*) } || exit 125
exec "$@"`;

/**
 * Starts a process in a new session; see `Processes.spawnDetached`. After the process has exited and its exit status is
 * recorded, calls `onEnd` with the path of its pid file.
 */
export async function spawnDetached(
  command: DetachedCommand,
  onEnd: (recordPath: string) => void = () => {},
): Promise<ProcessIdentity> {
  assert(command.logPath.startsWith("/"), "the log of a detached process has an absolute path");
  const environment = commandEnvironment({ ...command.env, [bootVariable]: bootId() });
  const path = checkCommand(command, environment.PATH);
  createLog(command.logPath);
  const { argv, env } = throughShell(path, command, environment);
  const { pid, end } = spawnProcess(argv, env, command.cwd);
  // If the process has already exited, use a start time of 0, which never matches a running process.
  const identity = { pid, startTicks: readProcessStat(pid)?.startTicks ?? 0 };
  if (command.record) {
    const { path } = command.record;
    await waitForPidFile(path, identity);
    end.then((status) => {
      recordExit(path, pid, status);
      onEnd(path);
    });
  } else await waitUntil(() => readProcessStat(pid)?.session === pid, identity);
  return identity;
}

/**
 * Appends the exit status (`exit 3` or `signal SIGKILL`) to the pid file. Only the parent learns the status, so it is
 * unknown for processes that outlive the agent.
 *
 * Reads and writes through one descriptor, so that a pid file that was replaced in the meantime is not modified.
 */
function recordExit(path: string, pid: number, status: string): void {
  try {
    const file = fs.openSync(path, fs.constants.O_RDWR | fs.constants.O_APPEND);
    try {
      const text = fs.readFileSync(file, "utf8");
      if (text.startsWith(`${pid} `)) fs.writeSync(file, `${status}\n`);
    } finally {
      fs.closeSync(file);
    }
  } catch {
    // The pid file was removed, or the disk is full. The exit status stays unknown.
  }
}

function throughShell(
  path: string,
  { argv, logPath, record }: DetachedCommand,
  environment: Readonly<Record<string, string>>,
): { argv: string[]; env: Record<string, string> } {
  const { outer, argv: env } = environmentThroughShell(environment);
  // env(1) would parse a path that contains "=" as an assignment, so run such a command through nice(1).
  const guard = path.includes("=") ? ["nice", "-n", "0"] : [];
  const target = [...env, ...guard, path, ...argv.slice(1)];
  const scriptArguments = ["khutulun", logPath, record?.path ?? "", record?.note ?? ""];
  return { argv: ["/bin/sh", "-c", script, ...scriptArguments, ...target], env: outer };
}

function checkCommand(command: DetachedCommand, searchPath: string): string {
  const name = command.argv[0] ?? "";
  if (command.cwd !== undefined && !isDirectory(command.cwd)) {
    fail("PLATFORM_DIRECTORY_MISSING", {
      what: `Cannot start "${name}": its working directory "${command.cwd}" does not exist`,
      fix: "Create the directory, or use another one",
    });
  }
  const found = findCommand(name, searchPath, command.cwd);
  if ("path" in found) return found.path;
  throw new ProblemError(commandProblem(name, found.failure));
}

/** Returns the problem for a command that is missing or not executable. */
export function commandProblem(name: string, failure: "not-found" | "not-executable") {
  return failure === "not-found"
    ? problem("PLATFORM_COMMAND_MISSING", {
      what: `Cannot start "${name}": command not found on this host`,
      fix: name.includes("/") ? "Check the path" : "Install it, or use its full path",
    })
    : problem("PLATFORM_COMMAND_NOT_EXECUTABLE", {
      what: `Cannot start "${name}": the file is not executable`,
      fix: "Make it executable (chmod +x), or start it with its interpreter",
    });
}

/** Creates the log file in advance, because the wrapper script could not report a failure to open it. */
function createLog(path: string): void {
  try {
    fs.mkdirSync(path.slice(0, path.lastIndexOf("/")) || "/", { recursive: true });
    fs.closeSync(fs.openSync(path, "a", 0o640));
  } catch (error) {
    throw toFileError(error, "append", path);
  }
}

function spawnProcess(
  argv: readonly string[],
  env: Record<string, string>,
  cwd: string | undefined,
): { readonly pid: number; readonly end: Promise<string> } {
  const { program, ...session } = inNewSession(argv);
  const streams = { stdin: "null", stdout: "null", stderr: "null" } as const;
  try {
    const child = new Deno.Command(program, { ...session, ...streams, env, clearEnv: true, cwd })
      .spawn();
    // Deno kills a referenced child when the agent exits.
    child.unref();
    const end = child.status.then(({ code, signal }) =>
      signal ? `signal ${signal}` : `exit ${code}`
    );
    return { pid: child.pid, end };
  } catch (error) {
    fail("PLATFORM_PROCESS_NOT_STARTED", {
      what: `Cannot start "${argv[0]}"`,
      why: (error as Error).message,
    });
  }
}

/** Polls a condition until it holds, the process exits or the time is over. Returns whether the condition holds. */
async function waitUntil(isMet: () => boolean, { pid }: ProcessIdentity): Promise<boolean> {
  const deadline = performance.now() + recordWaitMs;
  for (let pauseMs = 2; performance.now() < deadline; pauseMs = Math.min(pauseMs * 2, 50)) {
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
    if (isMet()) return true;
    if (!isAlive(readProcessStat(pid))) break;
  }
  return isMet();
}

/** Waits until the process has written its pid file. Throws if the process exits or times out first. */
async function waitForPidFile(path: string, identity: ProcessIdentity): Promise<void> {
  if (await waitUntil(() => readRecordedPid(path) === identity.pid, identity)) return;
  fail("PLATFORM_PROCESS_NOT_STARTED", {
    what: `Cannot start the process with the pid file "${path}"`,
    why: "The process could not write this file; see its log for the reason",
    fix: "Check that its directory exists, is writable, and has free space",
  });
}

function readRecordedPid(path: string): number | undefined {
  try {
    return Number(fs.readFileSync(path, "utf8").split(" ")[0]);
  } catch {
    return undefined;
  }
}

function isDirectory(path: string): boolean {
  try {
    return fs.statSync(path).isDirectory();
  } catch {
    return false;
  }
}
