import type { SourcePosition } from "../base/mod.ts";

/** A file's name and text. Converts offsets to lines and columns, using a line index that is built on first use. */
export class SourceText {
  #lineStarts: number[] | undefined;

  constructor(
    /** The file name as the user gave it, or the path within a package. */
    readonly file: string,
    readonly text: string,
  ) {}

  /** Returns the source range from offset `start` (inclusive) to offset `end` (exclusive). */
  position(start: number, end: number): SourcePosition {
    const [line, column] = this.#lineAndColumn(start);
    const [endLine, endColumn] = this.#lineAndColumn(Math.max(start, end));
    return { file: this.file, line, column, endLine, endColumn };
  }

  #lineAndColumn(offset: number): [number, number] {
    const starts = this.#lineStarts ??= findLineStarts(this.text);
    let low = 0;
    let high = starts.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (starts[middle] <= offset) low = middle;
      else high = middle - 1;
    }
    return [low + 1, offset - starts[low] + 1];
  }
}

function findLineStarts(text: string): number[] {
  const starts = [0];
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) starts.push(at + 1);
  return starts;
}
