/** How much is kept of a log, for a look at many services. */
const linesMax = 2;
const lineCharactersMax = 500;

/** Returns the words of a text: those of a time, a process or a copy are the same for all. */
export function withoutNumbers(text: string): string {
  return text.replaceAll(/\d+/g, "0");
}

/** What runtimes write around an error: the frames of its stack, their own version, marks and brackets. */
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
 * Returns the last lines of a log that say something, oldest first: of a stack, what it is about, and of those that differ in numbers alone
 * the last.
 */
export function tellingLines(log: readonly string[]): string[] {
  const different = new Map<string, string>();
  for (const line of log) {
    if (isNoise.some((each) => each.test(line))) continue;
    const words = withoutNumbers(line);
    different.delete(words); // so that it stands where it came last
    different.set(words, line);
  }
  return [...different.values()].slice(-linesMax)
    .map((line) =>
      line.length > lineCharactersMax ? `${line.slice(0, lineCharactersMax - 1)}…` : line
    );
}
