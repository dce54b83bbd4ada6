/** A structural token at the start of a YAML block line: a list dash or a key. */
export interface LineElement {
  readonly kind: "dash" | "key";
  /** The name of a key; empty for a dash. */
  readonly name: string;
  readonly start: number;
  readonly end: number;
  /** The offset of the content after the dash or colon. */
  readonly contentStart: number;
}

export interface Line {
  /** The offset of the line's first non-blank character. */
  readonly start: number;
  readonly elements: readonly LineElement[];
}

const keyPattern =
  /(?:"((?:[^"\\\n]|\\.)*)"|'((?:[^'\n]|'')*)'|([^\s?#&*!|>'"%@`{}[\],-][^\n]*?|-[^\s][^\n]*?))[ \t]*:(?=[ \t\r\n]|$)/y;

/** Parses the leading dashes and the key of a line. */
export function elementsOf(text: string, start: number, end: number): Line {
  const elements: LineElement[] = [];
  let at = skipBlanks(text, start, end);
  const first = at;
  while (text[at] === "-" && (at + 1 >= end || /\s/.test(text[at + 1]))) {
    const contentStart = skipBlanks(text, at + 1, end);
    elements.push({ kind: "dash", name: "", start: at, end: at + 1, contentStart });
    at = contentStart;
  }
  keyPattern.lastIndex = at;
  const found = keyPattern.exec(text);
  if (found && found.index + found[0].length <= end) {
    const name = found[1] ?? found[2]?.replaceAll("''", "'") ?? found[3];
    const colon = at + found[0].length;
    elements.push({
      kind: "key",
      name,
      start: at,
      end: at + found[0].slice(0, -1).trimEnd().length,
      contentStart: skipBlanks(text, colon, end),
    });
  }
  return { start: first, elements };
}

function skipBlanks(text: string, from: number, end: number): number {
  let at = from;
  while (at < end && (text[at] === " " || text[at] === "\t")) at++;
  return at;
}

export function lineStart(text: string, offset: number): number {
  return offset <= 0 ? 0 : text.lastIndexOf("\n", offset - 1) + 1;
}

/** Returns the offset of the end of a line, excluding the line terminator. */
export function lineEnd(text: string, offset: number): number {
  const at = text.indexOf("\n", offset);
  const end = at < 0 ? text.length : at;
  return end > 0 && end > offset && text[end - 1] === "\r" ? end - 1 : end;
}

export function isBlankLine(text: string, start: number): boolean {
  return text.slice(start, lineEnd(text, start)).trim() === "";
}

/** One step of a YAML path: a map key or a list index. */
export type PathPart = string | number;
