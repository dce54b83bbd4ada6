/** A line of a log that may stand for others. */
export interface FoldedLine {
  readonly text: string;
  /** The same with how often it was there. */
  readonly told: string;
}

/**
 * Returns the last different lines of a log, each once and where it came last, with how often it was there: what ends again and
 * again says the same each time.
 */
export function foldLines(lines: readonly string[], linesMax: number): FoldedLine[] {
  const counts = new Map<string, number>();
  for (const line of lines) {
    const count = counts.get(line) ?? 0;
    counts.delete(line); // so that it comes after those that were there since
    counts.set(line, count + 1);
  }
  return [...counts].slice(-linesMax).map(([text, count]) => ({
    text,
    told: count === 1 ? text : `${text} (${count} times)`,
  }));
}

/** Returns a text without the numbers that say how often something was there: what is left tells one error from another. */
export function withoutCounts(text: string): string {
  return text.replaceAll(/\b\d+ times\b/g, "… times").replaceAll(" (… times)", "");
}
