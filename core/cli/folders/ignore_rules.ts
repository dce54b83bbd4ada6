/** The patterns of `.dockerignore` and `.containerignore`, with the rules of Docker's pattern matcher. */
import { fail, normalPath } from "../../base/mod.ts";

export interface IgnoreRule {
  /** The cleaned pattern, without `!`. */
  readonly pattern: string;
  readonly isException: boolean;
  /** Matches a path that the pattern names, and every path below it. */
  readonly expression: RegExp;
}

/** Parses the lines of an ignore file. `source` names the file in errors. */
export function parseIgnoreRules(lines: readonly string[], source: string): IgnoreRule[] {
  return lines.flatMap((line, index) => {
    const text = line.trim();
    if (line.startsWith("#") || text === "") return [];
    const isException = text.startsWith("!");
    const given = isException ? text.slice(1).trim() : text;
    const pattern = normalPath(given).replace(/^\/(?=.)/, "") || ".";
    const expression = given === "" ? undefined : expressionOf(pattern);
    if (expression) return [{ pattern, isException, expression }];
    return fail("CLI_FILE", {
      what: `Invalid pattern "${text}" in ${source}, line ${index + 1}`,
      why: given === "" ? 'No pattern follows "!"' : "A bracket or a backslash is incomplete",
      fix: "Correct the pattern. Put a backslash before a special character to match it literally",
    });
  });
}

/** Returns the last rule that matches a path or one of its parents. That rule decides. */
export function decidingRule(rules: readonly IgnoreRule[], path: string): IgnoreRule | undefined {
  return rules.findLast(({ expression }) => expression.test(path));
}

/** Whether an exception may include something below an ignored directory, so that the directory must be read. */
export function hasExceptionBelow(rules: readonly IgnoreRule[], directory: string): boolean {
  const names = directory.split("/");
  const later = rules.slice(rules.indexOf(decidingRule(rules, directory)!) + 1);
  return later.some(({ isException, pattern }) => {
    if (!isException) return false;
    const parts = pattern.split("/");
    for (const [index, name] of names.entries()) {
      if (index >= parts.length) return false;
      if (parts[index].includes("**")) return true;
      if (expressionOf(parts[index])?.test(name) === false) return false;
    }
    return true;
  });
}

const token = /\*\*\/?|\\.|\[\^?(?:\\.|[^\]\\])+\]|./gsu;

/** Returns `undefined` for an invalid pattern. */
function expressionOf(pattern: string): RegExp | undefined {
  const tokens: string[] = pattern.match(token) ?? [];
  if (tokens.includes("[") || tokens.includes("\\")) return undefined;
  // Docker compares `**` and literal text as a plain suffix, so `**.log` matches `a/b.log`.
  const isSuffix = tokens[0] === "**" && !/[*?[\]\\]/.test(pattern.slice(2));
  const parts = tokens.map((each, index) => {
    if (each.startsWith("**")) return isSuffix || index === tokens.length - 1 ? ".*" : "(?:.*/)?";
    if (each === "*") return "[^/]*";
    if (each === "?") return "[^/]";
    if (!each.startsWith("[")) return literal(each);
    const [, start, members] = /^(\[\^?)(.*)\]$/s.exec(each)!;
    return `${start}${members.replace(/\\.|[^-]/gsu, literal)}]`;
  });
  try {
    return new RegExp(`^${parts.join("")}(?:/|$)`, "su");
  } catch {
    return undefined; // A range such as [z-a].
  }
}

/** Escapes one character, which may follow a backslash. */
function literal(text: string): string {
  return `\\u{${[...text].at(-1)!.codePointAt(0)!.toString(16)}}`;
}
