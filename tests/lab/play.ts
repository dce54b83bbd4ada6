import type { CommandResult } from "./command.ts";
import type { LabHost } from "./lab_host.ts";
import { pasteFromOutput } from "./page.ts";
import type { Scenario } from "./scenarios.ts";
import {
  type CommandEntry,
  type Entry,
  isAsExpected,
  type LabEntry,
  type Mode,
} from "./transcript.ts";

const commandMsMax = 420_000;
const pollMs = 200;

/** `within` timeouts are multiplied by this factor, to allow for a busy machine. */
const withinFactor = 3;

/** Thrown if a transcript entry does not produce its expected result. */
export class Mismatch extends Error {
  override readonly name = "Mismatch";
}

/** Markers that the wrapping shell prints before and after a command's output. */
const [began, ended] = ["=began=", "=ended="];
const endPattern = new RegExp(`^([^]*)${ended} (\\d+)$`);
const attemptsMax = 3;

/** Prepended to alice's commands in user mode, so that the systemd tools address her own manager. */
const userPreamble = `
systemctl() { command systemctl --user "$@"; }
journalctl() { command journalctl --user "$@"; }
systemd-run() { command systemd-run --user "$@"; }
export -f systemctl journalctl systemd-run
`;

/**
 * Plays the entries of a transcript in order, and throws a `Mismatch` at the first unexpected result.
 *
 * `log` receives each command and its output. `signal` is checked before each command, which has its own time limit.
 */
export async function play(
  scenario: Scenario,
  hosts: ReadonlyMap<string, LabHost>,
  log: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  let output = "";
  for (const entry of scenario.transcript.entries) {
    if (entry.releases?.every((each) => each !== scenario.release)) continue;
    const host = hosts.get(entry.host);
    if (!host) throw new Mismatch(`${locationOf(entry)}: there is no host ${entry.host}`);
    if (entry.kind === "lab") {
      await playAction(entry, host, log);
      continue;
    }
    const command = entry.page ? pasteFromOutput(entry.command, output) : entry.command;
    output += `${await playCommand({ ...entry, command }, host, scenario, log, signal)}\n`;
  }
}

async function playAction(
  { action, forMs }: LabEntry,
  host: LabHost,
  log: (line: string) => void,
): Promise<void> {
  log(`lab> ${action} ${host.name}${forMs === undefined ? "" : ` for ${forMs / 1000}s`}`);
  if (action === "starve") return await host.starve(forMs!);
  await host[action]();
  if (forMs === undefined) return;
  await new Promise((resolve) => setTimeout(resolve, forMs));
  await (action === "cut" ? host.heal() : host.resume());
}

/** Returns the command's output. */
async function playCommand(
  entry: CommandEntry & Entry,
  host: LabHost,
  scenario: Scenario,
  log: (line: string) => void,
  signal: AbortSignal,
): Promise<string> {
  const start = performance.now();
  const { expected } = entry;
  const withinMs = (entry.withinMs ?? 0) * withinFactor;
  log(`${entry.host}${promptOf(entry, scenario.mode)} ${entry.command}`);
  for (;;) {
    signal.throwIfAborted();
    const { exit, stdout, stderr } = await runInShell(entry, host, scenario);
    const isRight = isAsExpected(expected, exit, stdout);
    if (isRight || performance.now() - start > withinMs) {
      if (stdout.trim() !== "") log(stdout.trimEnd());
      if (exit !== 0) log(`[exit ${exit ?? "timed out"}]`);
      if (isRight) return stdout;
      if (stderr.trim() !== "") log(`(stderr of the shell's launcher: ${stderr.trim()})`);
      const wanted = [
        ...expected.lines ?? ["(any output)"],
        ...(expected.exit === 0 ? [] : [`[exit ${expected.exit}]`]),
      ];
      throw new Mismatch(`${locationOf(entry)}: expected\n${wanted.join("\n")}`);
    }
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
}

/**
 * Runs a command in a shell that prints a start marker and the exit code itself. While a scenario reloads or kills
 * systemd, `systemd-run` may fail to start the shell or lose its exit code. A command that never started is retried.
 */
async function runInShell(
  entry: CommandEntry & Entry,
  host: LabHost,
  { mode, release = "" }: Scenario,
): Promise<CommandResult> {
  const isUser = entry.account === "user" || (entry.account === "mode" && mode === "user");
  const preamble = entry.account === "mode" && isUser ? userPreamble : "";
  // The reader of a page works in the home directory.
  const cd = entry.page ? "cd\n" : "";
  const typed = `(MODE=${mode} RELEASE=${release}\n${preamble}${cd}${entry.command}\n)`;
  const argv = ["bash", "-c", `exec 2>&1; echo ${began}\n${typed}\nprintf '${ended} %s' $?`];
  for (let attempt = 1;; attempt++) {
    const found = isUser
      ? await host.execAs("alice", argv, commandMsMax)
      : await host.exec(argv, commandMsMax);
    const { stdout } = found;
    if (!stdout.startsWith(`${began}\n`)) {
      if (attempt < attemptsMax && found.exit !== undefined) continue;
      return found;
    }
    const [, output, exit] = stdout.slice(began.length + 1).match(endPattern) ?? [];
    if (exit === undefined) return { ...found, stdout: stdout.slice(began.length + 1) };
    return { ...found, stdout: output, exit: Number(exit) };
  }
}

function locationOf({ page, line }: Entry): string {
  return page ? `Line ${line} of ${page}` : `Line ${line}`;
}

function promptOf({ account }: CommandEntry, mode: Mode): string {
  const isUser = account === "user" || (account === "mode" && mode === "user");
  return isUser ? "$" : "#";
}
