/** Applies automatic fixes to a file, so that tests can verify them. */
import type { Problem } from "../../core/base/mod.ts";

/** Replaces a problem's range with the replacement text of its fix. */
export function withFix(file: string, { where, replacement }: Problem): string {
  const { line, column, endLine = line, endColumn = column } = where!.position!;
  return file.slice(0, offsetOf(file, line, column)) + replacement! +
    file.slice(offsetOf(file, endLine, endColumn));
}

/** Applies the fixes of several problems, whose ranges must not overlap. */
export function withFixes(file: string, problems: readonly Problem[]): string {
  const startOf = ({ where }: Problem) =>
    offsetOf(file, where!.position!.line, where!.position!.column);
  return problems.toSorted((a, b) => startOf(b) - startOf(a)).reduce(withFix, file);
}

/** Converts a one-based line and column to an offset. */
export function offsetOf(text: string, line: number, column: number): number {
  let start = 0;
  for (let at = 1; at < line; at++) start = text.indexOf("\n", start) + 1;
  return start + column - 1;
}
