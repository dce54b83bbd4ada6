import { type ApplicationText, run, text_en, UnsatisfiedPositionalError } from "@stricli/core";
import { problem, toProblem } from "../base/mod.ts";
import { toProblems } from "../api/mod.ts";
import { withCommandScope } from "./command_scope.ts";
import { describeArgumentError } from "./parser/argument_errors.ts";
import type { CliContext, CommandGroup } from "./parser/command.ts";
import { exitCodes } from "./exit_codes.ts";
import { commandsEndingIn, findCommand } from "./parser/find_command.ts";
import { painter } from "./render/terminal/style.ts";
import { guardedOutput } from "./render/terminal/guarded_output.ts";
import { formatProblem } from "./render/problems.ts";
import { buildKhutulun, loadRoutes } from "./routes.ts";
import type { CliEnvironment } from "./environment.ts";

/** Parses the arguments, runs the command and returns its exit code. */
export async function runCli(words: readonly string[], baseEnv: CliEnvironment): Promise<number> {
  const { args, env: given } = takeContext(words, baseEnv);
  const env = withGuardedOutputs(given);
  const inputs = args.length === 0 ? ["--help"] : args[0] === "--version" ? ["version"] : args;
  const root = await loadRoutes(inputs[0]);
  const application = buildKhutulun(root, parserMessages(env, root, args));
  const process = {
    stdout: env.stdout,
    stderr: env.stderr,
    exitCode: undefined as number | undefined,
  };
  const context: CliContext = {
    process,
    env,
    scoped: (flags) => withCommandScope(env, args, flags),
  };
  await run(application, inputs, context as CliContext & { process: typeof process });
  return context.exitCode ??
    (process.exitCode === 0 || process.exitCode === undefined
      ? exitCodes.ok
      : isUsage(process.exitCode)
      ? exitCodes.usage
      : exitCodes.failed);
}

/** Escapes control sequences in stdout and stderr. Uses a prototype instead of a copy, so that getters stay lazy. */
function withGuardedOutputs(env: CliEnvironment): CliEnvironment {
  return Object.create(env, {
    stdout: { value: guardedOutput(env.stdout), enumerable: true },
    stderr: { value: guardedOutput(env.stderr), enumerable: true },
  });
}

/**
 * Removes a leading `--context NAME` from the arguments, and returns an environment that connects to that remote
 * cluster.
 */
function takeContext(
  words: readonly string[],
  env: CliEnvironment,
): { readonly args: readonly string[]; readonly env: CliEnvironment } {
  const [first, second] = words;
  const isJoined = first?.startsWith("--context=");
  if (first !== "--context" && !isJoined) return { args: words, env };
  const name = isJoined ? first.slice("--context=".length) : second;
  if (!name) return { args: words, env };
  const connect = () => env.connectContext(name);
  const isAgentStarting = () => Promise.resolve(false);
  const remote = { ...env, connect, isAgentStarting, context: name };
  return { args: words.slice(isJoined ? 1 : 2), env: remote };
}

/** Whether the parser's exit code means an unknown command (-5) or invalid arguments (-4), also as an unsigned byte. */
function isUsage(code: number): boolean {
  return [-5, -4, 251, 252].includes(Number(code));
}

/** Replaces the argument parser's messages, so that usage errors are formatted like all other problems. */
function parserMessages(
  env: CliEnvironment,
  root: CommandGroup,
  args: readonly string[],
): ApplicationText {
  const paint = painter(env, env.stderr);
  const usage = (what: string, fix: string) =>
    formatProblem(problem("CLI_USAGE", { what, fix }), paint).trimEnd();
  const words = args.filter((arg) => !arg.startsWith("-"));
  // Words after the first option may be option values, so they are not treated as command names.
  const firstOption = args.findIndex((arg) => arg.startsWith("-"));
  const commands = firstOption < 0 ? words : args.slice(0, firstOption);
  const seeHelp = (count: number) =>
    `See: khutulun ${commands.slice(0, count).map((word) => `${word} `).join("")}--help`;
  const found = findCommand(root, commands);
  const unexpected = (error: unknown) =>
    formatProblem(toProblem(error, "run the command"), paint).trimEnd();
  return {
    ...text_en,
    briefs: {
      ...text_en.briefs,
      help: "Print this help",
      argumentEscapeSequence: "Treat all following words as arguments",
    },
    noCommandRegisteredForInput: ({ input, corrections }) => {
      if (input.startsWith("-")) return usage(unknownOption(input), seeHelp(0));
      const at = Math.max(0, words.indexOf(input));
      const complete = at === 0 ? commandsEndingIn(root, input).map((each) => `"${each}"`) : [];
      const meant = complete.length > 0 ? complete : corrections.map(quoted);
      return usage(
        `There is no command "${input}"`,
        meant.length > 0 ? `Did you mean ${meant.join(" or ")}?` : seeHelp(at),
      );
    },
    exceptionWhileParsingArguments: (error) =>
      usage(
        error instanceof Error ? describeArgumentError(error) : String(error),
        error instanceof UnsatisfiedPositionalError && found !== undefined
          ? `Usage: ${found.usages.map((each) => `khutulun ${each}`).join(", or ")}`
          : seeHelp(found?.words ?? 2),
      ),
    exceptionWhileLoadingCommandFunction: unexpected,
    exceptionWhileLoadingCommandContext: unexpected,
    exceptionWhileRunningCommand: (error) =>
      toProblems(error, "run the command").map((each) => formatProblem(each, paint)).join(""),
  };
}

/** Describes an invalid option before the command name, where only `--context` is allowed. */
function unknownOption(input: string): string {
  return input.split("=")[0] === "--context"
    ? "The option --context needs a value, and must come before the command"
    : `There is no option "${input}"`;
}

/** Replaces the backquotes around the parser's suggestion with double quotes. */
function quoted(correction: string): string {
  return `"${correction.replaceAll("`", "")}"`;
}
