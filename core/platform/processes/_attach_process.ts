import { ProblemError } from "../../base/mod.ts";
import type { AttachCommand, AttachedProcess, TerminalOptions } from "../../ports/mod.ts";
import { commandEnvironment, environmentThroughShell } from "./_environment.ts";
import { findCommand } from "./_find_command.ts";
import { withoutOomProtection } from "./_oom_score.ts";
import { killGroup } from "./_run_command.ts";
import { commandProblem } from "./_spawn_detached.ts";
import { PseudoTerminal } from "./pseudo_terminal.ts";

/**
 * Opens the terminal "$0" and execs the command. A session leader without a controlling terminal acquires the first
 * terminal that it opens (setsid(2)), which makes Ctrl-C work.
 */
const terminalScript = `exec "$@" <>"$0" >&0 2>&0`;

/** Starts a process in a new session, with its standard streams connected to this process; see `Processes.attach`. */
export function attachProcess(command: AttachCommand): AttachedProcess {
  const env = commandEnvironment(command.env);
  const name = command.argv[0] ?? "";
  const found = findCommand(name, env.PATH, command.cwd);
  if ("failure" in found) throw new ProblemError(commandProblem(name, found.failure));
  const argv = [found.path, ...command.argv.slice(1)];
  return command.terminal === undefined
    ? attachByPipes(argv, env, command.cwd)
    : attachAtTerminal(argv, env, command.cwd, command.terminal);
}

function attachByPipes(
  argv: readonly string[],
  env: Record<string, string>,
  cwd: string | undefined,
): AttachedProcess {
  const child = withoutOomProtection(new Deno.Command(argv[0], {
    args: argv.slice(1),
    env,
    clearEnv: true,
    cwd,
    stdin: "piped",
    stdout: "piped",
    stderr: "piped",
    detached: true,
  }).spawn());
  return {
    stdin: child.stdin,
    stdout: child.stdout,
    stderr: child.stderr,
    exit: child.status.then((status) => status.code),
    kill: (signal) => killGroup(child.pid, signal),
  };
}

function attachAtTerminal(
  argv: readonly string[],
  env: Record<string, string>,
  cwd: string | undefined,
  options: TerminalOptions,
): AttachedProcess {
  const terminal = new PseudoTerminal(options);
  const { outer, argv: envCommand } = environmentThroughShell({ ...env, TERM: options.type });
  let child: Deno.ChildProcess;
  try {
    child = withoutOomProtection(new Deno.Command("/bin/sh", {
      args: ["-c", terminalScript, terminal.path, ...envCommand, ...argv],
      env: outer,
      clearEnv: true,
      cwd,
      stdin: "null",
      stdout: "null",
      stderr: "null",
      detached: true,
    }).spawn());
  } catch (error) {
    terminal.output.cancel();
    throw error;
  }
  const exit = child.status.then((status) => status.code);
  exit.finally(() => terminal.hangUp());
  return {
    stdin: terminal.input,
    stdout: terminal.output,
    stderr: new ReadableStream({ start: (controller) => controller.close() }),
    exit,
    kill(signal) {
      killGroup(child.pid, signal);
      if (signal === "SIGHUP") terminal.hangUp();
    },
    resize: (size) => terminal.resize(size),
  };
}
