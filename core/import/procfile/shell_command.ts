/**
 * Converts the shell line of a Procfile to the `command` of a Process. The result is a plain argument list if that is
 * exact. Otherwise a shell runs the line, and `exec` replaces the shell with the last program, so that the program
 * receives SIGTERM.
 */
import { literal } from "../draft/mod.ts";

export interface Command {
  /** The arguments, escaped for the template. */
  readonly words: readonly string[];
  /** The original line. */
  readonly line: string;
  /** Whether the shell stays the main process, as with a pipeline or a loop. */
  readonly keepsShell: boolean;
}

const singleQuoted = String.raw`'[^']*'`;
const doubleQuoted = String.raw`"(?:[^"\\]|\\.)*"`;
const quoted = new RegExp(`${singleQuoted}|${doubleQuoted}`, "gs");
/** A parameter or a command substitution without nested quotes or brackets, which may contain spaces. */
const substitution = String.raw`\$\{[^{}'"]*\}|\$\([^()'"]*\)|` + "`[^`]*`";
const word = String.raw`(?:${singleQuoted}|${doubleQuoted}|${substitution}|\\.|[^ \t'"\\;&|<>()])+`;
/** Matches a comment, an operator, a word, or else an unmatched quote or backslash. */
const token = new RegExp(String.raw`#.*|&&|\|\||[<>]&|[;&|<>()]|${word}|[^ \t]`, "gs");

/** PORT is always set, so a default has no effect. */
const port = String.raw`\$PORT\b|\$\{PORT(?::?-\d+)?\}`;
const wordPart = new RegExp(String.raw`${singleQuoted}|${doubleQuoted}|\\.|${port}|.`, "gs");
const quotedPart = new RegExp(String.raw`\\[$"\\\x60]|${port}|.`, "gs");
const wholePort = new RegExp(`^(?:${port})$`);
/** Stands for the port until the text around it is escaped. A Procfile has no NUL character. */
const portMark = "\0";

const assignment = /^[A-Za-z_]\w*=/;
const compound = /^([()]|[{}!]|if|case|for|while|until|\[\[)$/;
const builtIn =
  /^([.:]|alias|cd|command|eval|exec|exit|export|read|set|source|time|trap|ulimit|umask|unset|wait)$/;
/** Heroku runs a line with Bash, and Debian's `sh` lacks these features. */
const bashSyntax =
  /(^|[;&|] *)(source|time) |\[\[ |&>|<<<|<\(|\|&|pipefail|\$\{\w+(\/|:\d|[,^])|(^|[ =])\$'|(^| )[^ '"$]*\{[^ '"{}]*(,|\.\.)[^ '"{}]*\}/;

/** Returns the command, or the end of a sentence that describes a syntax error. */
export function convertCommand(line: string): Command | { readonly error: string } {
  const found = [...line.matchAll(token)].filter(([text]) => !text.startsWith("#"));
  const tokens = found.map(([text]) => text);
  if (tokens.length === 0) return { error: "is empty" };
  if (tokens.includes("'") || tokens.includes('"')) return { error: "has no closing quote" };
  if (/^(\\|&&|\|\|?)$/.test(tokens.at(-1)!)) return { error: "continues on the next line" };
  if (tokens.some((each) => /[^\S \t]/.test(each.replaceAll(quoted, "")))) {
    return {
      error: "has a special space, such as a no-break space, which does not separate words",
    };
  }
  const words = plainWords(tokens);
  if (words) return { words, line, keepsShell: false };
  const script = line.slice(0, found.at(-1)!.index + tokens.at(-1)!.length);
  const last = lastProgram(tokens);
  const at = last === undefined || tokens[last] === "exec" ? undefined : found[last].index;
  const text = at === undefined ? script : `${script.slice(0, at)}exec ${script.slice(at)}`;
  const shell = bashSyntax.test(script) ? "bash" : "sh";
  return { words: [shell, "-c", escapeText(text)], line, keepsShell: last === undefined };
}

/** Escapes text that TOSCA would read as a function call, or `auto_environment` as a reference. */
function escapeText(text: string): string {
  return literal(text.replaceAll(/\{\{(?=!* *[A-Za-z_]\w* *\}\})/g, "{{!"));
}

/** Returns the arguments of a simple command, or `undefined` if the command needs a shell. */
function plainWords(tokens: readonly string[]): string[] | undefined {
  // The virtualenv is first in PATH, and uv is not installed for the process.
  const prefix = /^(exec |uv run )(?!-)/.exec(tokens.join(" "))?.[0] ?? "";
  const rest = tokens.slice(prefix.split(" ").length - 1);
  if ([assignment, compound, builtIn].some((pattern) => pattern.test(rest[0]))) return undefined;
  const words = rest.map(plainWord);
  if (!words.every((each) => each !== undefined)) return undefined;
  return words.map((each) => escapeText(each).replaceAll(portMark, "{{PORT}}"));
}

/** Removes a word's quotes. Returns `undefined` for an operator, or if the shell would expand anything but PORT. */
function plainWord(text: string): string | undefined {
  const parts = text.match(wordPart)!.flatMap((part) => {
    if (part.startsWith("'")) return [part.slice(1, -1)];
    if (!part.startsWith('"')) return [plainPart(part, /^[$`*?[{~;&|<>()]$/)];
    return (part.slice(1, -1).match(quotedPart) ?? []).map((each) => plainPart(each, /^[$`]$/));
  });
  return parts.includes(undefined) ? undefined : parts.join("");
}

function plainPart(part: string, special: RegExp): string | undefined {
  if (wholePort.test(part)) return portMark;
  return special.test(part) ? undefined : part.replace(/^\\(?=.)/s, "");
}

/** Returns the index of the program that ends a list of commands, or `undefined` if `exec` could change the result. */
function lastProgram(tokens: readonly string[]): number | undefined {
  const start = tokens.findLastIndex((each) => /^(&&|\|\||;)$/.test(each)) + 1;
  if (tokens.some((each) => compound.test(each) || each === "&" || each === "trap")) {
    return undefined;
  }
  const index = tokens.findIndex((each, at) => at >= start && !assignment.test(each));
  if (index < 0 || tokens.includes("|", start)) return undefined;
  return tokens[index] === "exec" || !builtIn.test(tokens[index]) ? index : undefined;
}
