import { type Problem, ProblemError, toProblem } from "../base/mod.ts";

/** An error with several problems, as in an API response. */
export class ProblemsError extends Error {
  override readonly name = "ProblemsError";

  constructor(readonly problems: readonly Problem[]) {
    super(problems.map((each) => `${each.code}: ${each.what}`).join("\n"));
  }
}

/** Returns an error's problems. Converts any other error with `toProblem`. */
export function toProblems(error: unknown, doing: string): readonly Problem[] {
  if (error instanceof ProblemsError) return error.problems;
  if (error instanceof ProblemError) return [error.problem];
  return [toProblem(error, doing)];
}
