/** The limits and the normalization that apply to a text before any parser reads the text. */
import { SourceText } from "./source_text.ts";

/** Size limits for YAML documents. Exceeding a limit is reported as a problem instead of exhausting memory or time. */
export const yamlLimits = {
  /** The maximum document length, in UTF-16 code units. */
  textLengthMax: 32 * 1024 * 1024,
  /** The maximum nesting depth of maps and lists. */
  depthMax: 200,
  /** The maximum number of nodes after expanding aliases. */
  nodesMax: 4_000_000,
} as const;

export function normalizedSource(file: string, text: string): SourceText {
  return new SourceText(file, withLineFeeds(text.startsWith("\uFEFF") ? text.slice(1) : text));
}

/**
 * Replaces each lone carriage return, which also ends a line (YAML 1.2.2, section 5.4), with a line feed. Offsets are
 * preserved.
 */
function withLineFeeds(text: string): string {
  return /\r(?!\n)/.test(text) ? text.replaceAll(/\r(?!\n)/g, "\n") : text;
}
