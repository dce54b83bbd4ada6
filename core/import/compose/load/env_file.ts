/** Parsers for env files. Both take linear time, and their messages never quote a value, which may be a secret. */
import { type SourceText, YamlScalar } from "../../../yaml/mod.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { Interpolation, type Lookup, type Variable, variableScalar } from "./interpolate.ts";
import { scalarAt } from "./scalars.ts";

/** A variable that an env file defines. */
export interface Assignment extends Variable {
  /** The value, at the position of the assignment. */
  readonly node: YamlScalar;
}

/** The assignments of the files that were read so far. */
export type Assignments = Map<string, Assignment>;

export interface EnvFileScope {
  /** Variables that take precedence over the assignments, in references. */
  readonly lookup: Lookup;
  readonly assignments: Assignments;
  readonly diagnostics: Diagnostics;
}

const blank = "\\t\\v\\f\\r \\u0085\\u00a0";
const exportPrefix = new RegExp(`export(?=\\s)[${blank}]*`, "y");
const nameCharacters = new RegExp(`[\\p{L}\\p{N}_.[\\]${blank}-]*`, "uy");
const blanks = new RegExp(`[${blank}]*`, "y");
const whitespace = /[\s\u0085]*/y;

/** Parses Compose's env file format, with quotes, comments, `export` and variables, into `scope.assignments`. */
export function parseEnvFile(source: SourceText, scope: EnvFileScope): void {
  const { text } = source;
  for (let at = skip(whitespace, text, 0); at < text.length; at = skip(whitespace, text, at)) {
    at = text[at] === "#" ? lineEnd(text, at) : parseStatement(source, at, scope);
  }
}

/** Parses the statement at `start`, and returns the offset after it. */
function parseStatement(source: SourceText, start: number, scope: EnvFileScope): number {
  const { text } = source;
  const nameStart = skip(exportPrefix, text, start);
  const nameEnd = skip(nameCharacters, text, nameStart);
  const name = text.slice(nameStart, nameEnd).trimEnd();
  const at = new YamlScalar(name, source, start, nameEnd);
  const reject = (what: string, fix: string): number => {
    scope.diagnostics.reject("ignored-value", { at, what, fix });
    return lineEnd(text, nameEnd);
  };
  if (nameEnd === text.length) {
    scope.diagnostics.warn("ignored-line", {
      at,
      what: "Compose ignores a name without a value if no line break follows it",
      fix: "Add a line break at the end of the file",
    });
    return nameEnd;
  }
  if (!"=:\n".includes(text[nameEnd]) || name.includes(" ")) {
    return reject("The line is not an assignment", "Write NAME=value, or start a comment with #");
  }
  if (text[nameEnd] === "\n") {
    inherit(name, at, scope);
    return nameEnd;
  }
  const value = readValue(text, skip(blanks, text, nameEnd + 1));
  if (!value) return reject(`The value of ${name} has no closing quote`, "Add the closing quote");
  const lookup: Lookup = (each) => scope.lookup(each) ?? scope.assignments.get(each);
  const expansion = value.isLiteral
    ? { text: value.text, uses: [], references: [] }
    : new Interpolation(lookup, scope.diagnostics, at).expand(value.text);
  assign(name, scalarAt(expansion.text, at, expansion.uses), expansion.references, scope);
  return value.end;
}

interface Value {
  readonly text: string;
  readonly isLiteral: boolean;
  readonly end: number;
}

/** Reads a quoted or unquoted value. Returns `undefined` if the closing quote is missing. */
function readValue(text: string, start: number): Value | undefined {
  const quote = text[start];
  if (quote !== '"' && quote !== "'") {
    const end = lineEnd(text, start);
    return { text: text.slice(start, end).split(" #", 1)[0].trimEnd(), isLiteral: false, end };
  }
  let close = start + 1;
  while (close < text.length && text[close] !== quote) close += text[close] === "\\" ? 2 : 1;
  if (close >= text.length) return undefined;
  const inner = text.slice(start + 1, close)
    .replaceAll(/\\([^])/g, (whole, next) => next === quote ? quote : whole);
  const isLiteral = quote === "'";
  return { text: isLiteral ? inner : expandEscapes(inner), isLiteral, end: close + 1 };
}

const escapes: Readonly<Record<string, string>> = {
  ...{ a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v" },
  ...{ $: "$$", '"': '"', "\\": "\\" },
};

function expandEscapes(text: string): string {
  return text.replaceAll(/\\(?:([abfnrtv$"\\])|0(\d{0,3}))/g, (_, letter, digits) => {
    if (letter) return escapes[letter];
    const isOctal = /^[0-3][0-7]{2}$/.test(digits);
    return isOctal ? String.fromCharCode(parseInt(digits, 8)) : `\\${digits}`;
  });
}

/** Parses `format: raw`, in which everything after the first `=` of a line is the value. */
export function parseRawEnvFile(source: SourceText, scope: EnvFileScope): void {
  const { text } = source;
  for (let start = skip(whitespace, text, 0); start < text.length;) {
    const end = lineEnd(text, start);
    const line = text.slice(start, end);
    const [name] = line.split("=", 1);
    const at = new YamlScalar(name, source, start, end);
    start = skip(whitespace, text, end);
    if (line.startsWith("#")) continue;
    if (!/^[^ \t]+$/.test(name)) {
      scope.diagnostics.reject("ignored-value", {
        at,
        what: "The line is not an assignment",
        fix: "Write NAME=value, without spaces before the equals sign",
      });
    } else if (name === line) inherit(name, at, scope);
    else assign(name, scalarAt(line.slice(name.length + 1), at), [], scope);
  }
}

/** Handles a name without a value, which copies the variable if the variable is set. */
function inherit(name: string, at: YamlScalar, scope: EnvFileScope): void {
  const variable = scope.lookup(name);
  if (variable) assign(name, variableScalar(variable, at), [variable], scope);
}

function assign(
  name: string,
  node: YamlScalar,
  references: readonly Variable[],
  { assignments }: EnvFileScope,
): void {
  if (name === "") return;
  assignments.set(name, { name, value: node.value as string, origin: "file", references, node });
}

/** Returns the offset after the match of a sticky pattern, or `at` if the pattern does not match. */
function skip(pattern: RegExp, text: string, at: number): number {
  pattern.lastIndex = at;
  return pattern.test(text) ? pattern.lastIndex : at;
}

function lineEnd(text: string, at: number): number {
  const end = text.indexOf("\n", at);
  return end < 0 ? text.length : end;
}
