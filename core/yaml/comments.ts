import { Lexer } from "yaml";

/** A comment in a YAML document. */
export interface Comment {
  /** The one-based line number. */
  readonly line: number;
  /** The comment text, without the `#` and surrounding whitespace. */
  readonly text: string;
  /** Whether the comment is the only content of its line. */
  readonly isAlone: boolean;
}

/**
 * Control tokens that the library's lexer emits at the start of a document, at the end of a flow collection, and before
 * a scalar.
 */
const documentMark = "\u0002";
const flowEndMark = "\u0018";
const scalarMark = "\u001f";

/** Returns all comments of a well-formed YAML document, in order. */
export function commentsOf(text: string): readonly Comment[] {
  const found: Comment[] = [];
  let line = 1;
  let isLineEmpty = true;
  let isScalar = false;
  for (const token of new Lexer().lex(text)) {
    if (token === documentMark || token === flowEndMark) continue;
    if (token === scalarMark) {
      isScalar = true;
      continue;
    }
    if (token.startsWith("#") && !isScalar) {
      found.push({ line, text: token.replace(/^#+/, "").trim(), isAlone: isLineEmpty });
    }
    isScalar = false;
    line += token.split("\n").length - 1;
    const last = token.slice(token.lastIndexOf("\n") + 1);
    isLineEmpty = /^[\s\uFEFF]*$/.test(last) && (isLineEmpty || token.includes("\n"));
  }
  return found;
}
