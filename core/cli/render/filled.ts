const listColumnsMax = 80;

/** Formats a sentence that ends with a comma-separated list, wrapped at 80 columns without breaking an item. */
export function wrapList(start: string, items: readonly string[]): string {
  const lines = [start];
  items.forEach((item, at) => {
    const word = at === items.length - 1 ? item : `${item},`;
    const isRoom = lines.at(-1)!.length + 1 + word.length <= listColumnsMax;
    if (isRoom) lines[lines.length - 1] += ` ${word}`;
    else lines.push(`  ${word}`);
  });
  return lines.map((line) => `${line}\n`).join("");
}
