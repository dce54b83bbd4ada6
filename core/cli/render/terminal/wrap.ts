/** If fewer columns than this remain beside the first column, the second column starts on the next line. */
const besideMin = 24;
const indentBelow = 6;

/**
 * Wraps text at spaces, with a hanging indent. A line with columns (separated by two spaces) continues under its second
 * column, a command continues four spaces further in, and other lines keep their indent.
 */
export function wrapText(text: string, columns: number): string {
  return text.split("\n").flatMap((line) => wrapLine(line, columns)).join("\n");
}

/** Indents each line after the first, so that a text of several lines stays below its label. */
export function hangingIndent(text: string, columns: number): string {
  return text.replaceAll("\n", `\n${" ".repeat(columns)}`);
}

function wrapLine(line: string, columns: number): string[] {
  if (line.length <= columns) return [line];
  const indent = /^ */.exec(line)![0].length;
  const [row, first] = /^( *\S.*?  +)(?=\S)/.exec(line) ?? [];
  if (row === undefined) {
    const text = line.slice(indent);
    // Do not break inside square brackets.
    return /^(khutulun|\$) /.test(text)
      ? fillLines(text.match(/\[[^\]]*\]\S*|\S+/g)!, indent, indent + 4, columns)
      : fillLines(text.split(" "), indent, indent, columns);
  }
  const rest = line.slice(row.length).split(" ");
  if (columns - row.length >= besideMin) {
    const [head, ...tail] = fillLines(rest, row.length, row.length, columns);
    return [row + head.slice(row.length), ...tail];
  }
  const below = indent + indentBelow;
  return [first.trimEnd(), ...fillLines(rest, below, below, columns)];
}

/** Wraps words into lines, indenting the first line by `first` and the others by `next`. Words are never broken. */
function fillLines(
  words: readonly string[],
  first: number,
  next: number,
  columns: number,
): string[] {
  const lines: string[] = [];
  let line = " ".repeat(first);
  let isEmpty = true;
  for (const word of words) {
    if (!isEmpty && line.length + 1 + word.length > columns) {
      lines.push(line);
      line = " ".repeat(next);
      isEmpty = true;
    }
    line += isEmpty ? word : ` ${word}`;
    isEmpty = false;
  }
  return [...lines, line];
}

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
