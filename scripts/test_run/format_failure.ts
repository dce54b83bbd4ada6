/** The number of output lines that are repeated for each failure. */
const linesMax = 20;

/**
 * Formats a failure for the summary at the end of a run: its first line and the last lines of its output. Logs are
 * often truncated to their end, so `.ci/run` also repeats these lines last.
 */
export function failureAgain(failure: string): string {
  const [title, ...details] = failure.trimEnd().split("\n");
  return [`failed: ${title}`, ...details.slice(-linesMax).map((line) => `    ${line}`)].join("\n");
}
