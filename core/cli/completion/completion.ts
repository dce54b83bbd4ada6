import { type Application, proposeCompletions } from "@stricli/core";
import type { CliContext } from "../parser/command.ts";
import { completionScript, type Shell } from "./scripts.ts";
import type { CliEnvironment } from "../environment.ts";

/** Returns the action that prints the completion script for a shell. */
export function printScript(shell: Shell) {
  return (env: CliEnvironment): Promise<void> => {
    env.stdout.write(completionScript(shell));
    return Promise.resolve();
  };
}

/**
 * Returns the action that prints completions for the last word, one per line, each followed by a tab and a description. Options are proposed
 * only after a dash. If the output is empty, the shell completes file names.
 */
export function printCompletions(parser: Application<CliContext>) {
  return async (
    env: CliEnvironment,
    _flags: Record<never, never>,
    ...words: string[]
  ): Promise<void> => {
    const partial = words.at(-1) ?? "";
    const typed = words.slice(0, -1);
    const process = { stdout: env.stdout, stderr: env.stderr };
    const context: CliContext = { process, env, typed };
    const found = await proposeCompletions(parser, [...typed, partial], context)
      .catch(() => []); // the words so far do not parse
    const shown = found.filter(({ kind }) => kind !== "argument:flag" || partial.startsWith("-"));
    env.stdout.write(shown.map((each) => `${each.completion}\t${each.brief}\n`).join(""));
  };
}
