/**
 * Computes column widths that fit a table into `columnsMax`. The first row has the titles, which are never wrapped.
 * Returns `undefined` if a word would be broken, or if the table would be taller than one line per cell.
 */
export function fitWidths(
  rows: readonly (readonly string[])[],
  gap: number,
  columnsMax: number,
): number[] | undefined {
  const [titles, ...others] = rows;
  const widths = titles.map((_, at) => largest(rows, (row) => widthOf(row[at])));
  let excess = widths.reduce((sum, each) => sum + each + gap, -gap) - columnsMax;
  if (excess <= 0) return widths;
  const least = titles.map((title, at) =>
    Math.max(widthOf(title), largest(others, (row) => largest(row[at].split(" "), widthOf)))
  );
  for (; excess > 0; excess--) {
    let widest = -1;
    widths.forEach((width, at) => {
      if (width > least[at] && width > (widths[widest] ?? 0)) widest = at;
    });
    if (widest < 0) return undefined;
    widths[widest]--;
  }
  const heightOf = (row: readonly string[]) =>
    Math.max(...row.map((text, at) => wrapCell(text, widths[at]).length));
  const height = rows.reduce((sum, row) => sum + heightOf(row), 0);
  return height <= others.length * (titles.length + 1) ? widths : undefined;
}

/** Wraps a cell's text at spaces. A word longer than `width` is not broken. */
export function wrapCell(text: string, width: number): string[] {
  if (widthOf(text) <= width) return [text];
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const line = lines.at(-1);
    if (line !== undefined && widthOf(line) + 1 + widthOf(word) <= width) {
      lines[lines.length - 1] = `${line} ${word}`;
    } else lines.push(word);
  }
  return lines;
}

/** Returns the display width of text, counted in code points. */
export function widthOf(text: string): number {
  return [...text].length;
}

function largest<T>(list: readonly T[], of: (each: T) => number): number {
  return list.reduce((most, each) => Math.max(most, of(each)), 0);
}
