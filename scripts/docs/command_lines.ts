/** Finds the `khutulun` command lines in a Markdown page, and checks them with the program's argument parser. */
import { buildApplication, run } from "@stricli/core";
import { loadRoutes, type RoutingTarget, subcommandsOf } from "../../core/cli/help/mod.ts";

export interface CommandLine {
  /** The line number in the page. */
  readonly line: number;
  /** The arguments after `khutulun`, without quotes. */
  readonly words: readonly string[];
}

const routes = await loadRoutes();

const shellBlock = /^ *```(console|sh|bash|shell)\n([^]*?)^ *```$/gm;
const prompt = /^ *(?:[\w@-]+#|[\w@-]*\$) /;
/** Matches a redirection, a comment, a separator between commands, or a word (captured). */
const shellToken =
  /\d?[<>]+&? *[^\s|;)]+|#.*|(\$\(|[|&;()]+)|((?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|\$(?!\()|[^\s|&;()<>'"$\\])+)/g;
/** Matches the words that may precede a program's name: variables, shell keywords, `sudo` and `ssh HOST`. */
const commandPrefix =
  /^(?:(?:\w+=\S*|do|then|if|until|time|sudo|ssh(?: -\w(?: \S*:\S*)?)* \S+) )*$/;

/** Returns the command lines of all shell blocks. In a `console` block, only lines with a prompt are commands. */
export function findCommandLines(markdown: string): CommandLine[] {
  const found: CommandLine[] = [];
  for (const { 1: language, 2: block, index } of markdown.matchAll(shellBlock)) {
    let line = markdown.slice(0, index).split("\n").length + 1;
    for (const text of block.split(/(?<![\\|])\n/)) {
      if (language !== "console" || prompt.test(text)) {
        const script = text.replace(prompt, "").replaceAll("\\\n", " ");
        found.push(...khutulunCalls(script).map((words) => ({ line, words })));
      }
      line += text.split("\n").length;
    }
  }
  return found;
}

function khutulunCalls(script: string): string[][] {
  const commands: string[][] = [[]];
  for (const [, separator, word] of script.matchAll(shellToken)) {
    // A command substitution is an argument of the outer command.
    if (separator === "$(") commands.at(-1)!.push("$(…)");
    if (separator) commands.push([]);
    if (word) commands.at(-1)!.push(word.replaceAll(/'([^']*)'|"([^"]*)"/g, "$1$2"));
  }
  return commands.flatMap((words) => {
    const at = words.findIndex((word) => /^(?:\S*\/)?khutulun$/.test(word));
    const before = words.slice(0, at).map((word) => `${word} `).join("");
    return at >= 0 && commandPrefix.test(before) ? [words.slice(at + 1)] : [];
  });
}

/** Returns why the program would reject a command line, or `undefined` if the line is valid. Runs no command. */
export async function whyInvalid(words: readonly string[]): Promise<string | undefined> {
  const rest = words.slice(
    words[0] === "--context" ? 2 : words[0]?.startsWith("--context=") ? 1 : 0,
  );
  let target: RoutingTarget = routes;
  while ("getAllEntries" in target) {
    const word = rest.shift();
    if (word === undefined || ["--help", "-h", "--version"].includes(word)) return undefined;
    const commands = subcommandsOf(target);
    const next = commands.find(({ name }) => name === word);
    if (!next) {
      return `There is no command "${word}" (only ${commands.map(({ name }) => name).join(", ")})`;
    }
    target = next.target;
  }
  const application = buildApplication({ ...target, loader: () => Promise.resolve(() => {}) }, {
    name: "khutulun",
    scanner: { caseStyle: "allow-kebab-for-camel", allowArgumentEscapeSequence: true },
  });
  let message = "";
  const stderr = { write: (text: string) => void (message += text) };
  await run(application, rest, { process: { stdout: { write() {} }, stderr } } as never);
  return message.trim() || undefined;
}
