import type { SourcePosition } from "../../base/mod.ts";
import { lineStart } from "./lines.ts";
import { blockAt, type NodeBlock, type NodeBlocks } from "./node_blocks.ts";

/** A reduced version of a document that can be analysed on its own. */
export interface Excerpt {
  readonly text: string;
  /** The cursor offset within the excerpt. */
  readonly offset: number;
  /** Maps a position in the excerpt to the position in the full document. */
  toDocumentPosition(position: SourcePosition): SourcePosition;
  /** The one-based line range of the full document for which the excerpt is sufficient to find all static problems. */
  readonly firstLine: number;
  readonly lastLine: number;
}

/** Documents up to this length are analysed in full, which takes only milliseconds. */
const wholeLengthMax = 50_000;

/** The maximum number of node templates in an excerpt. */
const othersMax = 500;

/**
 * Builds the excerpt for an offset. Of the node templates, the excerpt keeps only the template at the offset and the
 * templates it mentions. Editor requests therefore take about as long with 10,000 nodes as with ten.
 */
export function excerptAt(text: string, blocks: NodeBlocks, offset: number): Excerpt {
  const lineCount = () => countLines(text, 0, text.length) + 1;
  if (text.length <= wholeLengthMax || blocks.size === 0) {
    return {
      text,
      offset,
      toDocumentPosition: (each) => each,
      firstLine: 1,
      lastLine: lineCount(),
    };
  }
  const all = [...blocks.values()];
  const [from, to] = [all[0].start, all.at(-1)!.end];
  const own = blockAt(blocks, offset);
  const words = own ? text.slice(own.start, own.end) : text.slice(0, from) + text.slice(to);
  const wanted = new Set<NodeBlock>(own ? [own] : [all[0]]);
  for (const [word] of words.matchAll(/[^\s"',:{}[\]]+/g)) {
    const found = wanted.size < othersMax ? blocks.get(word) : undefined;
    if (found) wanted.add(found);
  }
  const parts = [
    { start: 0, end: from },
    ...[...wanted].sort((a, b) => a.start - b.start),
    { start: to, end: text.length },
  ];
  const pieces: { readonly line: number; readonly documentLine: number }[] = [];
  let line = 1;
  let documentLine = 1;
  let done = 0;
  let result = "";
  let madeOffset = 0;
  for (const { start, end } of parts) {
    documentLine += countLines(text, done, start);
    pieces.push({ line, documentLine });
    const count = countLines(text, start, end);
    line += count;
    documentLine += count;
    done = end;
    if (start <= offset && offset <= end) madeOffset = result.length + offset - start;
    result += text.slice(start, end);
  }
  const shiftAt = (wanted: number) => {
    const piece = pieces.findLast((each) => each.line <= wanted)!;
    return piece.documentLine - piece.line;
  };
  const firstLine = own ? countLines(text, 0, own.start) + 1 : 1;
  return {
    text: result,
    offset: madeOffset,
    toDocumentPosition: (position) => {
      const shift = shiftAt(position.line);
      return {
        ...position,
        line: position.line + shift,
        ...(position.endLine !== undefined && { endLine: position.endLine + shift }),
      };
    },
    firstLine,
    lastLine: own ? firstLine + countLines(text, own.start, own.end) - 1 : lineCount(),
  };
}

function countLines(text: string, from: number, to: number): number {
  let count = 0;
  for (let at = text.indexOf("\n", from); at >= 0 && at < to; at = text.indexOf("\n", at + 1)) {
    count++;
  }
  return count;
}

/** Blanks the line at an offset, because the line being edited is the most likely to have a syntax error. */
export function withoutLine(text: string, offset: number): string {
  const start = lineStart(text, offset);
  const end = text.indexOf("\n", offset);
  return text.slice(0, start) + (end < 0 ? "" : text.slice(end));
}
