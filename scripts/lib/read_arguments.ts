/**
 * A declarative argument parser for the tasks in `deno.json`. It handles `--help`, and rejects invalid arguments before
 * the task starts any work.
 */
import { parseArgs } from "node:util";
import { nearest } from "../../core/base/mod.ts";

const exitUsage = 2;

/** The command-line interface of a task. */
export interface Usage<Options extends OptionsUsage = OptionsUsage> {
  /** The command that starts the task, such as `deno task bench`. */
  readonly task: string;
  /** The task's description in the help, printed with its line breaks. */
  readonly about: string;
  readonly options?: Options;
  /** The positional arguments. If omitted, the task accepts no positional arguments. */
  readonly words?: { readonly name: string; readonly about: string; readonly max?: number };
  /** Alternative invocations for the help, each with a description. */
  readonly forms?: readonly (readonly [form: string, about: string])[];
}

export type OptionsUsage = Readonly<Record<string, OptionUsage>>;

/** A command-line option. An option without `value` is a boolean flag. */
export interface OptionUsage {
  readonly about: string;
  /** The placeholder for the option's value in the help, such as `N`. */
  readonly value?: string;
  /** Requires an integer in this inclusive range. */
  readonly range?: readonly [min: number, max: number];
  /** The allowed values. */
  readonly oneOf?: readonly string[];
  /** Another option that must be given together with this option. */
  readonly requires?: string;
  /** The options that cannot be combined with this option. */
  readonly conflictsWith?: readonly string[];
}

/** The parsed arguments. An omitted option is `undefined`, and an omitted flag is `false`. */
export interface Arguments<Options extends OptionsUsage> {
  readonly values: { readonly [Name in keyof Options]: ValueOf<Options[Name]> };
  readonly words: readonly string[];
}

type ValueOf<Option extends OptionUsage> = Option extends { readonly range: readonly number[] }
  ? number | undefined
  : Option extends { readonly oneOf: readonly (infer Value)[] } ? Value | undefined
  : Option extends { readonly value: string } ? string | undefined
  : boolean;

/**
 * Parses the arguments. Exits with code 0 after printing the help for `--help`, or with code 2 after printing a usage
 * error.
 */
export function readArguments<const Options extends OptionsUsage>(
  usage: Usage<Options>,
  args: readonly string[] = Deno.args,
): Arguments<Options> {
  const read = parseArguments(usage, args);
  if ("values" in read) return read;
  if ("wrong" in read) return exitWithUsageError(usage, read.wrong);
  console.log(read.help);
  Deno.exit(0);
}

/** Prints a one-line usage error and exits with code 2. */
export function exitWithUsageError({ task }: Pick<Usage, "task">, why: string): never {
  console.error(`${task}: ${why}; see ${task} --help`);
  Deno.exit(exitUsage);
}

/** Returns the parsed arguments, the help text if `--help` is given, or the first usage error. */
export function parseArguments<const Options extends OptionsUsage>(
  usage: Usage<Options>,
  args: readonly string[],
): Arguments<Options> | { readonly help: string } | { readonly wrong: string } {
  const options: OptionsUsage = usage.options ?? {};
  const { tokens } = parseArgs({
    args: [...args],
    options: {
      ...Object.fromEntries(
        Object.entries(options).map(([name, { value }]) => [
          name,
          { type: value === undefined ? "boolean" as const : "string" as const },
        ]),
      ),
      help: { type: "boolean", short: "h" },
    },
    strict: false, // Node's own errors are long and suggest no corrections.
    allowPositionals: true,
    tokens: true,
  });
  const values: Record<string, unknown> = {};
  for (const [name, { value }] of Object.entries(options)) {
    values[name] = value === undefined ? false : undefined;
  }
  const words: string[] = [];
  let wrong: string | undefined;
  for (const token of tokens) {
    if (token.kind === "positional") words.push(token.value);
    if (token.kind !== "option") continue;
    if (token.name === "help") return { help: helpOf(usage) };
    const option = Object.hasOwn(options, token.name) ? options[token.name] : undefined;
    wrong ??= option ? checkValue(token, option) : unknownOption(token.rawName, options);
    values[token.name] = option?.range ? Number(token.value) : token.value ?? true;
  }
  wrong ??= checkCombination(options, values) ?? checkPositionals(usage, words);
  if (wrong !== undefined) return { wrong };
  return { values: values as Arguments<Options>["values"], words };
}

/** Returns the text for `--help`. */
function helpOf({ task, about, options = {}, words, forms = [] }: Usage): string {
  const taken = Object.entries(options);
  const given = ([name, { value }]: [string, OptionUsage]) =>
    value === undefined ? `--${name}` : `--${name} ${value}`;
  const usage = [task, ...taken.map((each) => `[${given(each)}]`)];
  if (words) usage.push(`[${words.name}${words.max === 1 ? "" : "…"}]`);
  const rows = taken.map((each) => [given(each), each[1].about]);
  if (words) rows.push([words.name, words.about]);
  rows.push(["--help", "prints this help"]);
  const others = forms.map(([form, does]) => [`${task} ${form}`, does]);
  return [
    `Usage: ${usage.join(" ")}`,
    about,
    columns(rows),
    ...others.length > 0 ? [`Or:\n${columns(others)}`] : [],
  ].join("\n\n");
}

function columns(rows: readonly (readonly string[])[]): string {
  const width = Math.max(...rows.map(([first]) => first.length));
  return rows.map(([first, second]) => `  ${first.padEnd(width)}  ${second}`).join("\n");
}

function unknownOption(given: string, options: OptionsUsage): string {
  const near = nearest(given.replace(/^-+/, ""), [...Object.keys(options), "help"]);
  const hint = near === undefined ? "" : ` (did you mean "--${near}"?)`;
  return `unknown option "${given}"${hint}`;
}

function checkValue(
  { rawName, value }: { readonly rawName: string; readonly value?: string },
  option: OptionUsage,
): string | undefined {
  if (option.value === undefined) {
    return value === undefined ? undefined : `option "${rawName}" takes no value`;
  }
  if (value === undefined || value === "") return `option "${rawName}" requires ${option.value}`;
  if (option.oneOf !== undefined) {
    if (option.oneOf.includes(value)) return undefined;
    return `option "${rawName}" requires one of ${option.oneOf.join(", ")}, not "${value}"`;
  }
  if (option.range === undefined) return undefined;
  const [min, max] = option.range;
  const isWithin = /^\d+$/.test(value) && Number(value) >= min && Number(value) <= max;
  if (isWithin) return undefined;
  const range = max === Infinity ? `of at least ${min}` : `from ${min} to ${max}`;
  return `option "${rawName}" requires an integer ${range}, not "${value}"`;
}

function checkCombination(
  options: OptionsUsage,
  values: Readonly<Record<string, unknown>>,
): string | undefined {
  const isGiven = (name: string) => values[name] !== undefined && values[name] !== false;
  for (const [name, { requires, conflictsWith = [] }] of Object.entries(options)) {
    if (!isGiven(name)) continue;
    if (requires !== undefined && !isGiven(requires)) {
      return `option "--${name}" requires "--${requires}"`;
    }
    const other = conflictsWith.find(isGiven);
    if (other !== undefined) return `option "--${name}" cannot be combined with "--${other}"`;
  }
  return undefined;
}

function checkPositionals({ words }: Usage, given: readonly string[]): string | undefined {
  const max = words ? words.max ?? Infinity : 0;
  return given.length <= max ? undefined : `unexpected argument "${given[max]}"`;
}
