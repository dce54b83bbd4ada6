/** Builds and formats the help of a command or group. Only `--help` and `khutulun help` load this file. */
import type { CliEnvironment } from "../environment.ts";
import type { RoutingTarget } from "../parser/command.ts";
import { findTarget, subcommandsOf } from "../parser/command_tree.ts";
import type { UsageFlag, UsageParameters } from "../parser/usage.ts";
import { lineWidth } from "../render/terminal/style.ts";
import { wrapText } from "../render/terminal/wrap.ts";
import { commandGroups, generalOptions, type HelpGroup, optionGroupsOf } from "./groups.ts";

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
  /** The commands or options again, grouped by task. Empty if the page is flat. */
  readonly groups: readonly Section[];
}

interface Section extends Omit<HelpGroup, "names"> {
  readonly rows: readonly Row[];
}

/** Help is wrapped at this width even on wider terminals, for readability. */
const helpColumnsMax = 100;

/** Returns the help of `target`. `words` is its name, such as `["service", "show"]`. */
export function helpPage(target: RoutingTarget, words: readonly string[]): HelpPage {
  const { brief, fullDescription: details } = target;
  if ("parameters" in target) {
    const usages = usagesOf(target, words);
    return commandHelp(
      { usages, brief, details },
      target.parameters as UsageParameters,
      optionGroupsOf(words.join(" ")),
    );
  }
  const shown = subcommandsOf(target);
  const groups = toSections(commandGroups.get(words.join(" ")) ?? [], (name) => {
    const found = findTarget(target, name.split(" "));
    return found && [name, found.brief];
  });
  const usages = words.length === 0
    ? ["[--context NAME] COMMAND"]
    : groups.length > 0
    ? usagesOf(target, words)
    : shown.flatMap(({ name, target }) => usagesOf(target, [...words, name]));
  const commands = shown.map(({ name, target }): Row => [name, target.brief]);
  return { usages, brief, details, commands, arguments: [], options: [], groups };
}

/** Looks up the row of each name, and omits groups without rows. */
function toSections(
  groups: readonly HelpGroup[],
  rowOf: (name: string) => Row | undefined,
): Section[] {
  return groups
    .map(({ names, ...heading }) => ({
      ...heading,
      rows: names.map(rowOf).filter((row) => row !== undefined),
    }))
    .filter(({ rows }) => rows.length > 0);
}

function usagesOf(target: RoutingTarget, words: readonly string[]): string[] {
  // The `formatUsageLine` of commands and groups reads only `prefix`.
  return target.formatUsageLine({ prefix: words } as never).split("\n");
}

function commandHelp(
  { usages, brief, details }: HelpParts,
  { flags = {}, aliases = {}, positional }: UsageParameters,
  optionGroups: readonly HelpGroup[],
): HelpPage {
  const rowOf = (name: string): Row => {
    const letter = Object.keys(aliases).find((each) => aliases[each] === name);
    const flag = flags[name];
    return [`${letter ? `-${letter}, ` : "    "}${formatOption(name, flag)}`, describeFlag(flag)];
  };
  const specific = Object.keys(flags).filter((name) => !generalOptions.names.includes(name));
  const options = [...specific, ...generalOptions.names.filter((name) => name in flags)].map(rowOf);
  const groups = toSections(optionGroups, (name) => name in flags ? rowOf(name) : undefined);
  const given = positional?.kind === "tuple"
    ? positional.parameters
    : positional === undefined
    ? []
    : [positional.parameter];
  const args = given.filter(({ placeholder }) => placeholder !== wordPlaceholder)
    .map(({ placeholder = "", brief = "" }): Row => [placeholder, brief]);
  return { usages, brief, details, commands: [], arguments: args, options, groups };
}

/** Formats a page. With `isComplete`, as for `--help-all`, rare commands get their summaries too. */
export function formatHelp(page: HelpPage, isComplete: boolean = false): string {
  return head(page) +
    (page.commands.length > 0
      ? formatCommands(page, isComplete)
      : section("ARGUMENTS", page.arguments) + formatOptions(page));
}

function formatCommands({ commands, groups }: HelpPage, isComplete: boolean): string {
  if (groups.length === 0) return section("COMMANDS", commands) + section("OPTIONS", [helpRow]);
  const folded = groups.filter(({ isRare }) => isRare && !isComplete);
  const foldedRows = folded.map((
    { title, rows },
  ): Row => [`${title}:`, rows.map(([name]) => name).join(", ")]);
  return alignedSections(groups.filter((each) => !folded.includes(each))) +
    section("MORE COMMANDS", foldedRows) +
    section("OPTIONS", folded.length > 0 ? [helpRow, helpAllRow] : [helpRow]);
}

function formatOptions({ options, groups }: HelpPage): string {
  if (groups.length === 0) return section("OPTIONS", [...options, helpRow]);
  const general = groups.find(({ title }) => title === generalOptions.title);
  return alignedSections([
    ...groups.filter((each) => each !== general),
    { title: generalOptions.title, rows: [...general?.rows ?? [], helpRow] },
  ]);
}

/** Wraps help text to the width of standard output. */
export function wrapHelp(env: CliEnvironment, text: string): string {
  return wrapText(text, Math.min(lineWidth(env, env.stdout), helpColumnsMax));
}

/** Placeholder for arguments that only the usage line describes. The ARGUMENTS section omits them. */
const wordPlaceholder = "WORD";

type Row = readonly [name: string, description: string];
const helpRow: Row = ["-h, --help", "Print this help"];
const helpAllRow: Row = ["-H, --help-all", "Print this help with a summary of every command"];

function head({ usages, brief, details }: HelpParts): string {
  const usage = usages.map((each) => `  khutulun ${each}`.trimEnd());
  return ["USAGE", ...usage, "", brief, ...(details ? ["", details] : []), ""].join("\n");
}

/** Formats sections whose descriptions all start in the same column. */
function alignedSections(sections: readonly Section[]): string {
  const width = nameWidth(sections.flatMap(({ rows }) => rows));
  return sections.map(({ title, rows }) => section(title.toUpperCase(), rows, width)).join("");
}

function nameWidth(rows: readonly Row[]): number {
  return Math.max(...rows.map(([name]) => name.length));
}

function section(title: string, rows: readonly Row[], width: number = nameWidth(rows)): string {
  if (rows.length === 0) return "";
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
