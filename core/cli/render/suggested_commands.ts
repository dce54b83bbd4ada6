/**
 * Makes suggested commands safe to paste: each gets the context, root and namespace of the command that prints it. The CLI does this
 * on the text, because agents of all versions and plugins suggest commands, and none of them knows how the CLI reached the agent.
 */
import { shellLine } from "../../base/mod.ts";
import type { CliEnvironment, TextOutput } from "../environment.ts";

export interface CommandScope {
  readonly context?: string;
  readonly root?: string;
  readonly namespace?: string;
}

/** Finds the command at the start of the words. Returns the number of words in its name, and the names of its options. */
export type FindOptions = (
  words: readonly string[],
) => { readonly words: number; readonly options: readonly string[] } | undefined;

/** The commands that act on the host on which they run. */
const hostCommands = /^(seed|join|leave|install|uninstall|cluster restore|adopt)\b/;

/** The words after a command that is meant for another host, whose root may differ. */
const onOtherHost = /^( TOKEN)? (there|on)\b/;

/** A command with the text up to the next command. A path or a unit name that ends with the program's name is no command. */
const suggestion = /(?<![\w./-])khutulun (--context \S+ )?([a-z](?:(?!\bkhutulun [-a-z]).)*)/g;

const sentenceLengthMax = 200;

export function qualifyCommands(
  text: string,
  { context, root, namespace }: CommandScope,
  find: FindOptions,
): string {
  return text.replace(suggestion, (whole, given: string | undefined, line: string, at: number) => {
    const words = /^[a-z -]+/.exec(line)![0].split(" ");
    const found = find(words);
    if (!found?.options.includes("root")) return whole;
    const name = words.slice(0, found.words).join(" ");
    const rest = line.slice(name.length);
    // The front belongs to the whole cluster.
    const hasNamespace = /^ [\w-]+\/| (-n|--namespace)[ =]| library\/front/.test(rest) ||
      // The suggestion corrects `-n 5` to `--lines 5`.
      / --[a-z]+ (\d+)$/.exec(rest)?.[1] === namespace;
    // An administrator has another context than the user who was refused. The sentence may be wrapped.
    const isForOthers = /\b[Aa]sk\s+an\s+administrator([^.;\n]|\n )*$/.test(
      text.slice(Math.max(0, at - sentenceLengthMax), at),
    );
    const before = context && !given && !isForOthers && !hostCommands.test(name)
      ? ["--context", context]
      : [];
    const after = [
      ...root && !context && !given && !rest.includes(" --root ") && !onOtherHost.test(rest)
        ? ["--root", root]
        : [],
      ...namespace && !hasNamespace && found.options.includes("namespace")
        ? ["--namespace", namespace]
        : [],
    ];
    return `khutulun ${given ?? ""}${
      [shellLine(before), name, shellLine(after)].filter(Boolean).join(" ")
    }${rest}`;
  });
}

/** Returns an environment that qualifies the commands on stderr, and on stdout unless stdout carries data. */
export function withQualifiedCommands(
  env: CliEnvironment,
  qualify: (text: string) => string,
  printsData: boolean,
): CliEnvironment {
  const wrap = (output: TextOutput): TextOutput => ({
    isTerminal: output.isTerminal,
    columns: () => output.columns(),
    rows: () => output.rows(),
    writeBytes: (bytes) => output.writeBytes(bytes),
    write: (text) => output.write(qualify(text)),
  });
  return Object.create(env, {
    qualify: { value: qualify, enumerable: true },
    stdout: { value: printsData ? env.stdout : wrap(env.stdout), enumerable: true },
    stderr: { value: wrap(env.stderr), enumerable: true },
  });
}

/** Returns a replacer for `JSON.stringify` that qualifies the commands of problems and causes. */
export function qualifyingReplacer(
  { qualify }: CliEnvironment,
): (this: object, key: string, value: unknown) => unknown {
  return function (key, value) {
    const isSuggestion = (key === "fix" || key === "command") &&
      ["what", "reason", "lines", "check", "phase"].some((each) => each in this);
    return qualify && isSuggestion && typeof value === "string" ? qualify(value) : value;
  };
}
