/** `khutulun help`: explains commands, problem codes and exit codes, without an agent. */
import { didYouMean, fail, problemCodes } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { exitCodeMeanings } from "../exit_codes.ts";
import type { Action, CommandGroup } from "../parser/command.ts";
import { findTarget, subcommandsOf } from "../parser/command_tree.ts";
import type { OutputFlags } from "../parser/flags.ts";
import { type OutputFormat, printData, printRows } from "../render/output.ts";
import { painter } from "../render/terminal/style.ts";
import type { CodeExplanation } from "./code_texts.ts";
import { formatHelp, helpPage, wrapHelp } from "./help_page.ts";

/** Returns the action that prints the help for a topic. */
export function printHelp(root: CommandGroup): Action<OutputFlags, string[]> {
  return async (env, { output }, ...words) => {
    const target = findTarget(root, words);
    if (target) {
      const page = helpPage(target, words);
      if (isData(output)) return await printData(env, output, page);
      return env.stdout.write(wrapHelp(env, formatHelp(page)));
    }
    const topic = words.join(" ");
    if (topic === "exit-codes" || topic === "exitCodes") return await printExitCodes(env, output);
    const explanations = (await import("./code_texts.ts")).codeExplanations();
    if (topic === "codes") return await printCodes(env, output, explanations);
    // Accept the colon that follows a code in log lines.
    const code = topic.toUpperCase().replaceAll("-", "_").replace(/:$/, "");
    const found = explanations.find((each) => each.code === code);
    await printCode(env, output, found ?? failUnknownTopic(root, words));
  };
}

function isData(output: OutputFormat): output is "json" | "yaml" {
  return output === "json" || output === "yaml";
}

async function printExitCodes(env: CliEnvironment, output: OutputFormat): Promise<void> {
  const rows = exitCodeMeanings.map(([code, description]) => ({ code, description }));
  if (isData(output)) return await printData(env, output, rows);
  for (const { code, description } of rows) {
    env.stdout.write(`${String(code).padStart(3)}  ${description}\n`);
  }
}

function printCodes(
  env: CliEnvironment,
  output: OutputFormat,
  explanations: readonly CodeExplanation[],
): Promise<void> {
  return printRows(env, output, explanations, {
    plural: "problem codes",
    name: (row) => row.code,
    columns: [
      { title: "CODE", of: (row) => row.code },
      { title: "DESCRIPTION", of: (row) => row.description },
    ],
  });
}

async function printCode(
  env: CliEnvironment,
  output: OutputFormat,
  explanation: CodeExplanation,
): Promise<void> {
  const { code, description, cause, fix } = explanation;
  if (isData(output)) return await printData(env, output, explanation);
  if (output === "name") return env.stdout.write(`${code}\n`);
  const paint = painter(env, env.stdout);
  const sections = [[code, description], ["Usual cause", cause], ["Fix", fix]];
  const text = sections.map(([title, body]) =>
    `${paint("bold", title)}\n${body.trim().replaceAll(/^/gm, "  ")}\n`
  );
  env.stdout.write(wrapHelp(env, text.join("\n")));
}

function failUnknownTopic(root: CommandGroup, words: readonly string[]): never {
  const parent = findTarget(root, words.slice(0, -1));
  const candidates = [
    ...(parent ? subcommandsOf(parent).map(({ name }) => name) : []),
    ...(words.length === 1 ? ["codes", "exit-codes", ...Object.keys(problemCodes)] : []),
  ];
  return fail("CLI_USAGE", {
    what: `There is no problem code or command "${words.join(" ")}"`,
    fix: didYouMean(words.at(-1)!, candidates) ??
      "To list the problem codes: khutulun help codes. To list the commands: khutulun --help",
  });
}
