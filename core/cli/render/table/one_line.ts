/** Two ways to fit a text with line breaks into one line. */

/** Returns the first line of a text, with a mark if more lines follow, such as the end of a log. `why` and `-o json` show those lines. */
export function firstLine(text: string): string {
  const [first, next] = text.trim().split(/\s*\n/, 2);
  return next === undefined ? first : `${first} …`;
}

/** Joins the lines of prose, such as a description, whose line breaks have no meaning. */
export function joinLines(text: string): string {
  return text.trim().replaceAll(/\s*\n\s*/g, " ");
}
