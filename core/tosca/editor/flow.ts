import type { PathPart } from "./lines.ts";

/** A cursor position inside a YAML flow collection (`{ … }` or `[ … ]`). */
export interface FlowPlace {
  readonly path: readonly PathPart[];
  readonly role: "key" | "value" | "either";
  /** The start offset of the word at the cursor. */
  readonly start: number;
  /** The preceding items of the same list. An item that is not a scalar is an empty string. */
  readonly before: readonly string[];
}

interface Frame {
  readonly isMap: boolean;
  readonly words: string[];
  /** The key of the value that is being scanned. */
  key: string | undefined;
}

/**
 * Scans a flow collection from its opening bracket to an offset. Returns `undefined` if the collection closes earlier.
 */
export function scanFlow(text: string, from: number, offset: number): FlowPlace | undefined {
  const frames: Frame[] = [];
  let at = from;
  /** The most recent word, which becomes a key if a colon follows. */
  let word = "";
  while (at < offset) {
    const char = text[at];
    if (char === "{" || char === "[") {
      frames.push({ isMap: char === "{", words: [], key: undefined });
      word = "";
      at++;
    } else if (char === "}" || char === "]") {
      frames.pop();
      if (frames.length === 0) return undefined;
      word = "";
      at++;
    } else if (char === ",") {
      const frame = frames.at(-1)!;
      frame.words.push(frame.key === undefined ? word : "");
      frame.key = undefined;
      word = "";
      at++;
    } else if (char === ":") {
      frames.at(-1)!.key = word;
      at++;
    } else if (char === "#" && /\s/.test(text[at - 1])) {
      const end = text.indexOf("\n", at);
      if (end < 0 || end >= offset) return undefined;
      at = end;
    } else if (/\s/.test(char)) {
      at++;
    } else {
      const end = scalarEnd(text, at);
      if (end >= offset) return placeIn(frames, at);
      word = text.slice(at, end).trim().replace(/^(["'])(.*)\1$/s, "$2");
      at = end;
    }
  }
  return placeIn(frames, offset);
}

function placeIn(frames: readonly Frame[], start: number): FlowPlace {
  const path = frames.flatMap(({ isMap, words, key }) => [
    ...(isMap ? [] : [words.length]),
    ...(key === undefined ? [] : [key]),
  ]);
  const last = frames.at(-1)!;
  const role = last.key !== undefined ? "value" : last.isMap ? "key" : "either";
  return { path, role, start, before: last.words };
}

function scalarEnd(text: string, from: number): number {
  const quote = text[from];
  if (quote === '"' || quote === "'") {
    for (let at = from + 1; at < text.length; at++) {
      if (quote === '"' && text[at] === "\\") at++;
      else if (text[at] === quote) return at + 1;
    }
    return text.length;
  }
  let at = from;
  while (at < text.length) {
    const char = text[at];
    if (/[,[\]{}\n]/.test(char)) break;
    if (char === ":" && /[\s,[\]{}]/.test(text[at + 1] ?? " ")) break;
    if (char === "#" && /\s/.test(text[at - 1])) break;
    at++;
  }
  // Trailing whitespace is not part of the scalar.
  while (at > from + 1 && /[ \t\r]/.test(text[at - 1])) at--;
  return at;
}
