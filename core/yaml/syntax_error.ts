import { isScalar, type Node, visit } from "yaml";
import type { ParsedDocument } from "./tolerant.ts";

/** A syntax error as reported by the `yaml` library. */
interface LibraryError {
  readonly code: string;
  readonly message: string;
  readonly pos: readonly [number, number];
}

/** The range, explanation and fix of a YAML syntax error. */
export interface SyntaxErrorInfo {
  readonly start: number;
  readonly end: number;
  readonly why: string;
  readonly fix: string;
}

const reasons: Readonly<Record<string, string>> = {
  MULTIPLE_DOCS: 'A second document begins here: "---" separates documents',
};

const fixes: Readonly<Record<string, string>> = {
  MULTIPLE_DOCS: "Remove the line, or put each document into a file of its own",
  TAB_AS_INDENT: "Indent with spaces",
  BAD_INDENT: "Align the line with its sibling lines, and close any brackets that are opened above",
  MISSING_CHAR:
    "Add the missing character; text with a colon, a hash or a bracket in it needs quotes",
  BLOCK_AS_IMPLICIT_KEY: "Begin a new line after the first colon, or put the text into quotes",
  MULTILINE_IMPLICIT_KEY: "Write each key on one line, followed by a colon and a space",
  UNEXPECTED_TOKEN: "Check the quotes, brackets and indentation here and on the line above",
};

/**
 * Explains a syntax error from the library. An unterminated string is reported at its opening quote, not at the end of
 * the file.
 */
export function explainSyntaxError(document: ParsedDocument, fault: LibraryError): SyntaxErrorInfo {
  const why = reasons[fault.code] ?? sentence(fault.message);
  const fix = fixes[fault.code] ?? "Check the quotes, brackets and indentation here";
  const [start, end] = fault.pos;
  const opened = /closing ["']/i.test(fault.message) ? lastQuoted(document) : undefined;
  return opened === undefined
    ? { start, end, why, fix }
    : { start: opened, end: opened + 1, why, fix: "Close the quote that is opened here" };
}

/**
 * Returns the start of the last quoted scalar. An unterminated scalar is always the last, because it consumes the rest
 * of the file.
 */
function lastQuoted(document: ParsedDocument): number | undefined {
  let found: number | undefined;
  visit(document.contents as Node, (_, node) => {
    if (!isScalar(node) || !node.type?.startsWith("QUOTE") || !node.range) return;
    found = Math.max(found ?? 0, node.range[0]);
  });
  return found;
}

/** Formats a library message like Khutulun's messages: capitalised and without a final full stop. */
export function sentence(text: string): string {
  const trimmed = text.replace(/[.\s]+$/, "");
  return trimmed.charAt(0).toUpperCase() + trimmed.slice(1);
}
