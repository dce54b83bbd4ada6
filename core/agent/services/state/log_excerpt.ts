/** Limits for a log excerpt in the cluster overview. */
const linesMax = 2;
const lineCharactersMax = 500;

/** Replaces numbers with 0, so that messages that differ only in times, pids or replica indexes are equal. */
export function withoutNumbers(text: string): string {
  return text.replaceAll(/\d+/g, "0");
}

/** Lines that runtimes print around an error: stack frames, version banners and punctuation. */
const isNoise = [
  /^\s*at /,
  /^Node\.js v/,
  /^\s*File ".*", line \d+/,
  /^\s*\.{3} \d+ (more|lines)/,
  /^goroutine \d+/,
  /^\s+\S+\.go:\d+/,
  /^\S+\(.*\)$/,
  /^exit status \d+$/,
  /^[\s^~{}()[\];,=*#-]*$/,
];

/**
 * Returns the last informative log lines, oldest first. Skips stack frames, and repeats that differ only in numbers.
 */
export function logExcerpt(log: readonly string[]): string[] {
  const different = new Map<string, string>();
  for (const line of log) {
    if (isNoise.some((each) => each.test(line))) continue;
    const words = withoutNumbers(line);
    different.delete(words);
    different.set(words, line);
  }
  return [...different.values()].slice(-linesMax)
    .map((line) =>
      line.length > lineCharactersMax ? `${line.slice(0, lineCharactersMax - 1)}…` : line
    );
}
