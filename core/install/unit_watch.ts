import { message, type Problem, problem, suggest } from "../base/mod.ts";
import type { CommandResult, Processes } from "../ports/mod.ts";
import { unitName } from "./installed_paths.ts";

export interface UnitWatchOptions {
  readonly processes: Pick<Processes, "run">;
  readonly host: string;
  readonly mode: "system" | "user";
  /** Extra environment variables for `systemctl`. */
  readonly environment: Readonly<Record<string, string>>;
}

interface UnitStatus {
  readonly active: string;
  readonly result: string;
  /** The number of automatic restarts. */
  readonly restarts: number;
  /** The exit reason and pid of the last main process. */
  readonly exitCode: number;
  readonly exitStatus: number;
  readonly pid: number;
}

/** This many exits count as a failed start. The unit itself never fails, because systemd restarts it without limit. */
const exitsMax = 3;

const linesShown = 10;
const commandMsMax = 10_000;

/**
 * Returns a poll function for a newly started agent. The function returns a problem with the agent's last log lines
 * once the start has clearly failed. It does not stop the unit.
 */
export function watchAgentUnit(options: UnitWatchOptions): () => Promise<Problem | undefined> {
  let first: UnitStatus | undefined;
  let ended: UnitStatus | undefined;
  return async () => {
    const now = await readStatus(options);
    if (now === undefined) return undefined;
    first ??= now;
    const isOver = now.active === "failed" || now.active === "inactive";
    // Remember the exit status, because systemd clears it while the next process runs.
    if (now.exitCode !== 0 || isOver) ended = now;
    const ends = now.restarts - first.restarts;
    if (ended === undefined || !isOver && ends < exitsMax) return undefined;
    const words = await lastLogLines(options, ended.pid);
    return problem("AGENT_UNIT_FAILED", {
      what: "The agent does not start",
      where: { host: options.host, subject: unitName },
      why: describeExit(ended, isOver ? 1 : ends) + (words && `. Its last log lines:\n${words}`),
      fix: message(
        `Fix that; ${
          isOver
            ? `then start it: ${systemctl(options, ["restart", unitName]).join(" ")}`
            : "systemd keeps restarting it"
        }. Its full log: ${journalctl(options).join(" ")}. To remove the agent: `,
        suggest("uninstall"),
      ),
    });
  };
}

/** Whether the agent's unit is running or about to start. After a boot it waits for the network and shared storage. */
export async function isUnitStarting(options: UnitWatchOptions): Promise<boolean> {
  const argv = systemctl(options, ["show", "--property=ActiveState,Job", unitName]);
  const { exit, stdout } = await run(options, argv);
  return exit === 0 && /^(ActiveState=(active|activating|reloading)|Job=\d+)$/m.test(stdout);
}

async function readStatus(options: UnitWatchOptions): Promise<UnitStatus | undefined> {
  const properties = "ActiveState,Result,NRestarts,ExecMainCode,ExecMainStatus,ExecMainPID";
  const argv = systemctl(options, ["show", `--property=${properties}`, unitName]);
  const { exit, stdout } = await run(options, argv);
  if (exit !== 0) return undefined; // the caller has its own timeout
  const values = new Map(
    stdout.trim().split("\n").map((line) => {
      const [name, ...value] = line.split("=");
      return [name, value.join("=")];
    }),
  );
  const number = (name: string) => Number(values.get(name)) || 0;
  return {
    active: values.get("ActiveState") ?? "",
    result: values.get("Result") ?? "",
    restarts: number("NRestarts"),
    exitCode: number("ExecMainCode"),
    exitStatus: number("ExecMainStatus"),
    pid: number("ExecMainPID"),
  };
}

/** `ExecMainCode` follows waitid(2): 1 for an exit, 2 and 3 for a signal. */
function describeExit({ result, exitCode, exitStatus }: UnitStatus, ends: number): string {
  const times = ends > 1 ? `${ends} times, the last time ` : "";
  if (exitCode === 1) return `It ended ${times}with exit code ${exitStatus}`;
  if (exitCode > 1) return `It ended ${times}by signal ${exitStatus}`;
  return `Its unit has stopped (${result || "no result"})`;
}

/** Returns the last log lines by pid, because the journal cannot attribute lines of an exited process to the unit. */
async function lastLogLines(options: UnitWatchOptions, pid: number): Promise<string> {
  if (pid === 0) return "";
  const argv = ["journalctl", "--boot", "--output=cat", "--quiet", "--no-pager"];
  const { exit, stdout } = await run(options, [...argv, `--lines=${linesShown}`, `_PID=${pid}`]);
  return exit === 0 ? stdout.trimEnd() : "";
}

async function run(options: UnitWatchOptions, argv: readonly string[]): Promise<CommandResult> {
  const { processes, environment: env } = options;
  return await processes.run({ argv, env, timeoutMs: commandMsMax });
}

function systemctl({ mode }: UnitWatchOptions, words: readonly string[]): string[] {
  return ["systemctl", ...(mode === "user" ? ["--user"] : []), ...words];
}

function journalctl({ mode }: UnitWatchOptions): string[] {
  return ["journalctl", ...(mode === "user" ? ["--user"] : []), "-u", unitName];
}
