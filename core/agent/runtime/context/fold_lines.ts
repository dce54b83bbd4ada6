/** A log line with its duplicates collapsed. */
export interface FoldedLine {
  readonly text: string;
  /** The text with its repeat count. */
  readonly told: string;
}

/**
 * Returns the last distinct log lines with repeat counts, ordered by last occurrence. A crash loop repeats the same
 * lines.
 */
export function foldLines(lines: readonly string[], linesMax: number): FoldedLine[] {
  const counts = new Map<string, number>();
  for (const line of lines) {
    const count = counts.get(line) ?? 0;
    counts.delete(line); // move the line to the end
    counts.set(line, count + 1);
  }
  return [...counts].slice(-linesMax).map(([text, count]) => ({
    text,
    told: count === 1 ? text : `${text} (${count} times)`,
  }));
}

/** Removes repeat counts, so that two reports of the same error compare equal. */
export function withoutCounts(text: string): string {
  return text.replaceAll(/\b\d+ times\b/g, "… times").replaceAll(" (… times)", "");
}
