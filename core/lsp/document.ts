import { changeNodeBlocks, findNodeBlocks, type NodeBlocks } from "../tosca/mod.ts";
import type { ContentChange, Position, Range } from "./protocol.ts";

/** The zero-based range of lines that an edit replaced. */
export interface ChangedLines {
  readonly first: number;
  readonly last: number;
  /** The change in the document's line count; negative if lines were removed. */
  readonly added: number;
}

/**
 * A document that is open in the editor. Line endings are normalised to LF, which preserves line and character
 * positions and lets the fast YAML parser read the text.
 */
export class OpenDocument {
  #text: string;
  #starts: number[] | undefined;
  #blocks: NodeBlocks | undefined;

  constructor(readonly uri: string, text: string, public version: number | null) {
    this.#text = withLineFeeds(text);
  }

  get text(): string {
    return this.#text;
  }

  get blocks(): NodeBlocks {
    return this.#blocks ??= findNodeBlocks(this.#text);
  }

  /** Whether the document looks like a TOSCA file, even an unfinished one. Editors also send unrelated YAML files. */
  get isTosca(): boolean {
    return /^(?:tosca_|service_template|topology_template|(?:node|data|capability|relationship|policy|group|interface|artifact)_types)\w*[ \t]*:/m
      .test(this.#text);
  }

  /** Applies an edit and returns the range of changed lines. */
  change({ range, text }: ContentChange): ChangedLines {
    const put = withLineFeeds(text);
    const before = this.#lineStarts().length;
    const [start, end] = range
      ? [this.offsetAt(range.start), this.offsetAt(range.end)]
      : [0, this.#text.length];
    this.#text = this.#text.slice(0, start) + put + this.#text.slice(end);
    this.#starts = undefined;
    const added = put.length - (end - start);
    this.#blocks &&= changeNodeBlocks(this.#blocks, this.#text, { start, end, added });
    return {
      first: range?.start.line ?? 0,
      last: range?.end.line ?? before - 1,
      added: this.#lineStarts().length - before,
    };
  }

  /** Converts a position to an offset. A position past the end of its line is clamped to the end of the line. */
  offsetAt({ line, character }: Position): number {
    const starts = this.#lineStarts();
    if (line < 0) return 0;
    if (line >= starts.length) return this.#text.length;
    const end = line + 1 < starts.length ? starts[line + 1] - 1 : this.#text.length;
    return Math.min(starts[line] + Math.max(0, character), end);
  }

  positionAt(offset: number): Position {
    const starts = this.#lineStarts();
    let low = 0;
    let high = starts.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (starts[middle] <= offset) low = middle;
      else high = middle - 1;
    }
    return { line: low, character: offset - starts[low] };
  }

  rangeOf(start: number, end: number): Range {
    return { start: this.positionAt(start), end: this.positionAt(end) };
  }

  #lineStarts(): number[] {
    if (this.#starts) return this.#starts;
    const starts = [0];
    for (let at = this.#text.indexOf("\n"); at >= 0; at = this.#text.indexOf("\n", at + 1)) {
      starts.push(at + 1);
    }
    return this.#starts = starts;
  }
}

function withLineFeeds(text: string): string {
  return text.includes("\r") ? text.replaceAll(/\r\n?/g, "\n") : text;
}
