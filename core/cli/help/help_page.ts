/** Builds and formats the help of a command or group. Only `--help` and `khutulun help` load this file. */
import type { CliEnvironment } from "../environment.ts";
import type { RoutingTarget } from "../parser/command.ts";
import { subcommandsOf } from "../parser/command_tree.ts";
import type { UsageFlag, UsageParameters } from "../parser/usage.ts";
import { lineWidth } from "../render/terminal/style.ts";
import { wrapText } from "../render/terminal/wrap.ts";

/** The text of a command's or group's help. Lines are not wrapped yet; `wrapHelp` does that. */
interface HelpParts {
  /** Usage lines without the program name, such as `service show NAME`. */
  readonly usages: readonly string[];
  readonly brief: string;
  /** The longer description, in paragraphs. */
  readonly details?: string;
}

/** The complete help of a command or group. `--help`, the manual and the man pages are all made from it. */
export interface HelpPage extends HelpParts {
  readonly commands: readonly Row[];
  readonly arguments: readonly Row[];
  readonly options: readonly Row[];
}

/** Help is wrapped at this width even on wider terminals, for readability. */
const helpColumnsMax = 100;

/** Options that nearly every command takes. The help lists them last. */
const commonOptions = ["namespace", "output", "root"];

/** Returns the help of `target`. `words` is its name, such as `["service", "show"]`. */
export function helpPage(target: RoutingTarget, words: readonly string[]): HelpPage {
  const { brief, fullDescription: details } = target;
  if ("parameters" in target) {
    const usages = usagesOf(target, words);
    return commandHelp({ usages, brief, details }, target.parameters as UsageParameters);
  }
  const shown = subcommandsOf(target);
  const usages = words.length === 0
    ? ["[--context NAME] COMMAND"]
    : shown.flatMap(({ name, target }) => usagesOf(target, [...words, name]));
  const commands = shown.map(({ name, target }): Row => [name, target.brief]);
  return { usages, brief, details, commands, arguments: [], options: [] };
}

function usagesOf(target: RoutingTarget, words: readonly string[]): string[] {
  // The `formatUsageLine` of commands and groups reads only `prefix`.
  return target.formatUsageLine({ prefix: words } as never).split("\n");
}

function commandHelp(
  { usages, brief, details }: HelpParts,
  { flags = {}, aliases = {}, positional }: UsageParameters,
): HelpPage {
  const letters = Object.entries(aliases);
  const specific = Object.entries(flags).filter(([name]) => !commonOptions.includes(name));
  const others = commonOptions.flatMap((name) =>
    name in flags ? [[name, flags[name]] as const] : []
  );
  const options = [...specific, ...others].map(([name, flag]): Row => {
    const letter = letters.find(([, each]) => each === name)?.[0];
    return [`${letter ? `-${letter}, ` : "    "}${formatOption(name, flag)}`, describeFlag(flag)];
  });
  const given = positional?.kind === "tuple"
    ? positional.parameters
    : positional === undefined
    ? []
    : [positional.parameter];
  const args = given.filter(({ placeholder }) => placeholder !== wordPlaceholder)
    .map(({ placeholder = "", brief = "" }): Row => [placeholder, brief]);
  return { usages, brief, details, commands: [], arguments: args, options };
}

export function formatHelp(page: HelpPage): string {
  return head(page) + section("COMMANDS", page.commands) + section("ARGUMENTS", page.arguments) +
    section("OPTIONS", [...page.options, helpRow]);
}

/** Wraps help text to the width of standard output. */
export function wrapHelp(env: CliEnvironment, text: string): string {
  return wrapText(text, Math.min(lineWidth(env, env.stdout), helpColumnsMax));
}

/** Placeholder for arguments that only the usage line describes. The ARGUMENTS section omits them. */
const wordPlaceholder = "WORD";

type Row = readonly [name: string, description: string];
const helpRow: Row = ["-h, --help", "Print this help"];

function head({ usages, brief, details }: HelpParts): string {
  const usage = usages.map((each) => `  khutulun ${each}`.trimEnd());
  return ["USAGE", ...usage, "", brief, ...(details ? ["", details] : []), ""].join("\n");
}

function section(title: string, rows: readonly Row[]): string {
  if (rows.length === 0) return "";
  const width = Math.max(...rows.map(([first]) => first.length));
  return `\n${title}\n${
    rows.map(([first, text]) => `  ${first.padEnd(width)}  ${text}\n`).join("")
  }`;
}

function formatOption(name: string, { kind, placeholder, withNegated = true }: UsageFlag): string {
  const word = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  if (kind === "boolean") return withNegated ? `--[no-]${word}` : `--${word}`;
  return `--${word} ${placeholder ?? (kind === "enum" ? "FORMAT" : "VALUE")}`;
}

/** Returns an option's description, with its allowed values and its default. */
function describeFlag({ kind, brief = "", values = [], default: defaultValue }: UsageFlag): string {
  if (kind === "enum") {
    const words = values.map((each) => each === defaultValue ? `${each} (default)` : each);
    return `${brief}: ${words.slice(0, -1).join(", ")} or ${words.at(-1)}`;
  }
  if (defaultValue === undefined) return brief;
  return `${brief} (default${kind === "boolean" ? "" : `: ${defaultValue}`})`;
}
