import type { Problem } from "../base/mod.ts";
import type { ChangedLines } from "./document.ts";

/** Adjusts problem positions after an edit. Problems on the edited line stay until the next validation. */
export function shiftProblems(
  problems: readonly Problem[],
  { first, last, added }: ChangedLines,
): readonly Problem[] {
  if (added === 0) return problems;
  return problems.flatMap((each) => {
    const position = each.where!.position!;
    const line = position.line - 1;
    if (line <= first && !(line === first && last === first && position.column === 1)) {
      return [each];
    }
    if (line < last) return [];
    const moved = {
      ...position,
      line: position.line + added,
      ...(position.endLine !== undefined && { endLine: position.endLine + added }),
    };
    return [{ ...each, where: { ...each.where, position: moved } }];
  });
}

/** Returns a predicate for problems that start within a one-based, inclusive range of lines. */
export function between(first: number, last: number): (problem: Problem) => boolean {
  return ({ where }) => {
    const line = where?.position?.line ?? 0;
    return first <= line && line <= last;
  };
}
