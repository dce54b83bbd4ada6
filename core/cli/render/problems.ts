import { formatWhere, type Problem, type SourcePosition } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { renderSuggestions } from "./suggested_commands.ts";
import { type Paint, painter } from "./terminal/style.ts";
import { hangingIndent } from "./terminal/wrap.ts";

const problemsMax = 50;
/** Problems in larger files are printed without a source excerpt. */
const shownBytesMax = 8 * 1024 * 1024;

/** Prints problems to stderr, each with its source excerpt, reason and fix. */
export async function printProblems(
  env: CliEnvironment,
  problems: readonly Problem[],
): Promise<void> {
  const paint = painter(env, env.stderr);
  const sources = new Map<string, string[] | undefined>();
  for (const problem of problems.slice(0, problemsMax)) {
    const file = problem.where?.position?.file;
    if (file && !sources.has(file)) sources.set(file, await readLines(env, file));
    env.stderr.write(formatProblem(withSuggestions(env, problem), paint, sources.get(file ?? "")));
  }
  const rest = problems.length - problemsMax;
  if (rest > 0) env.stderr.write(`… and ${rest} more\n`);
}

function withSuggestions(env: CliEnvironment, problem: Problem): Problem {
  const { cause } = problem;
  return {
    ...renderSuggestions(env, problem),
    ...(cause && { cause: withSuggestions(env, cause) }),
  };
}

/**
 * Formats a problem. `source` has the lines of the file that the problem refers to.
 *
 *     shop.yaml:14:7: TOSCA_PROPERTY_MISSING
 *       14 |   web:
 *          |   ^^^
 *       what: Cannot compile node template "web": property "port" has no value
 *       why:  Node type "Process" requires it
 *       fix:  Assign "port" in properties
 */
export function formatProblem(problem: Problem, paint: Paint, source?: readonly string[]): string {
  const style = problem.severity === "warning" ? "yellow" : "red";
  const head = problem.where ? `${formatWhere(problem.where)}: ` : "";
  const lines = [paint("bold", head) + paint(style, problem.code)];
  if (problem.severity === "warning") lines[0] += " (warning)";
  if (source && problem.where?.position) {
    lines.push(...excerpt(problem.where.position, source, paint, style));
  }
  lines.push(`  ${paint("dim", "what:")} ${hangingIndent(problem.what, 8)}`);
  if (problem.why) lines.push(`  ${paint("dim", "why:")}  ${hangingIndent(problem.why, 8)}`);
  if (problem.fix) lines.push(`  ${paint("dim", "fix:")}  ${hangingIndent(problem.fix, 8)}`);
  const text = lines.map((line) => `${line}\n`).join("");
  if (!problem.cause) return text;
  const cause = formatProblem(problem.cause, paint).trimEnd().split("\n");
  return text + cause.map((line) => `    ${line}\n`).join("");
}

function excerpt(
  position: SourcePosition,
  source: readonly string[],
  paint: Paint,
  style: "red" | "yellow",
): string[] {
  const line = source[position.line - 1];
  if (line === undefined || line.length > 400) return [];
  const number = String(position.line);
  const bar = paint("dim", "|");
  // Keep tabs, so that the caret lines up with its character at any tab width.
  const before = line.slice(0, position.column - 1).replaceAll(/[^\t]/g, " ");
  return [
    `  ${paint("dim", number)} ${bar} ${line}`,
    `  ${" ".repeat(number.length)} ${bar} ${before}${paint(style, "^".repeat(length(position)))}`,
  ];

  function length({ column, endLine, endColumn }: SourcePosition): number {
    const end = endLine === undefined || endLine === position.line ? endColumn : line.length + 1;
    return Math.max(1, Math.min(end ?? column, line.length + 1) - column);
  }
}

async function readLines(env: CliEnvironment, file: string): Promise<string[] | undefined> {
  try {
    if (((await env.files.stat(file))?.sizeBytes ?? 0) > shownBytesMax) return undefined;
    return new TextDecoder().decode(await env.files.read(file)).split(/\r\n|\r|\n/);
  } catch {
    return undefined; // the problem is printed without an excerpt
  }
}
