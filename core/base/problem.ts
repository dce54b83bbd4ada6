import type { ProblemCode } from "./codes/mod.ts";
import { type Message, type WithParts, withParts } from "./message.ts";
import { formatWhere, type Where } from "./where.ts";

/** An `error` makes the request fail; a `warning` does not. */
export type Severity = "error" | "warning";

/**
 * An error or warning for users: the failure, its location, its cause and a fix.
 *
 * `what` names the failed action in one sentence, with values in double quotes and no final period. `why` and `fix`
 * have the same form. `parts` has the suggested commands and the settings of these three fields as data.
 */
export interface Problem extends WithParts {
  readonly code: ProblemCode;
  readonly severity: Severity;
  readonly what: string;
  readonly where?: Where;
  readonly why?: string;
  readonly fix?: string;
  /** A quick fix for editors: the literal text that replaces the range `where.position`. */
  readonly replacement?: string;
  /** The underlying problem. */
  readonly cause?: Problem;
}

/** The result of a processor that collects problems instead of throwing: a possibly partial value, and all problems. */
export interface Outcome<T> {
  readonly value: T;
  readonly problems: readonly Problem[];
}

/** The fields that the creator of a problem supplies. `severity` defaults to `error`. */
export interface ProblemParts extends Omit<Problem, "severity" | "code" | "what" | "why" | "fix"> {
  readonly severity?: Severity;
  readonly what: Message;
  readonly why?: Message;
  readonly fix?: Message;
}

export function problem(code: ProblemCode, parts: ProblemParts): Problem {
  return withParts({ code, severity: "error", ...parts });
}

/** An exception that carries a `Problem`. Use it for expected failures, and `assert` for invariants. */
export class ProblemError extends Error {
  override readonly name = "ProblemError";

  constructor(readonly problem: Problem) {
    super(`${problem.code}: ${problem.what}`);
  }
}

/** Throws a `ProblemError` with the given code. */
export function fail(code: ProblemCode, parts: ProblemParts): never {
  throw new ProblemError(problem(code, parts));
}

/** The fixes for the system errors that only the host's disk can cause. */
const diskFixes: ReadonlyMap<unknown, string> = new Map([
  ["EROFS", "Repair the disk, or mount it read-write. Then try again"],
  ["EIO", "Check the disk for errors (dmesg). Then try again"],
  ["ENOSPC", "Free some space on the disk. Then try again"],
  ["EDQUOT", "Free some space, or raise the disk quota. Then try again"],
]);

/**
 * Extracts the problem from a `ProblemError`. Any other error, except that of a disk, is a bug and becomes `BASE_INTERNAL`, with its message
 * but without a stack trace.
 */
export function toProblem(error: unknown, doing: string): Problem {
  if (error instanceof ProblemError) return error.problem;
  const message = error instanceof Error ? error.message : String(error);
  const diskFix = error instanceof Error && "code" in error && diskFixes.get(error.code);
  if (diskFix) return problem("BASE_DISK", { what: `Cannot ${doing}`, why: message, fix: diskFix });
  return problem("BASE_INTERNAL", {
    what: `Cannot ${doing}`,
    why: message,
    fix: "This is a defect of Khutulun: report it with the command and this text",
  });
}

/** Whether `toProblem` has made a problem from an error that its operation did not handle. */
export function isUnhandled({ code }: Problem): boolean {
  return code === "BASE_INTERNAL" || code === "BASE_DISK";
}

export function hasErrors(problems: readonly Problem[]): boolean {
  return problems.some((each) => each.severity === "error");
}

/**
 * Formats a problem as plain text:
 *
 *     shop.yaml:14:7: TOSCA_PROPERTY_MISSING
 *       what: Cannot compile node template "web": property "port" has no value
 *       why:  Node type "Process" requires it
 *       fix:  Assign "port" in properties
 */
export function formatProblem(shown: Problem): string {
  const head = shown.where ? `${formatWhere(shown.where)}: ${shown.code}` : shown.code;
  const lines = [shown.severity === "warning" ? `${head} (warning)` : head];
  lines.push(`  what: ${shown.what}`);
  if (shown.why) lines.push(`  why:  ${shown.why}`);
  if (shown.fix) lines.push(`  fix:  ${shown.fix}`);
  if (shown.cause) {
    lines.push(...formatProblem(shown.cause).split("\n").map((line) => `    ${line}`));
  }
  return lines.join("\n");
}

/** Whether a warning stops a change unless the user passes `--confirm`. */
export function needsConfirmation({ code }: Problem): boolean {
  return [
    "PLAN_DATA_EMPTY",
    "PLAN_DATA_KEPT",
    "PLAN_DATA_UNCOPIED",
    "PLAN_SECRET_REPLACED",
    "PLAN_SITE_PUBLIC",
    "AGENT_SERVICE_USED",
    "CLI_PRUNE_MANY",
  ].includes(code);
}
