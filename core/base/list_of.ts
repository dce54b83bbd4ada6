/** The maximum number of names in a list; the rest are counted. */
const namedMax = 3;

/** Joins names for a sentence: `a, b and c`. */
export function listOf(words: readonly string[]): string {
  if (words.length > namedMax) {
    return `${words.slice(0, namedMax).join(", ")} and ${words.length - namedMax} more`;
  }
  return words.length < 2 ? words.join("") : `${words.slice(0, -1).join(", ")} and ${words.at(-1)}`;
}
