import { Composer, type CST, type DocumentOptions, Lexer, Parser, type YAMLParseError } from "yaml";
import type { ParseOptions, SchemaOptions } from "yaml";

/** The fields of the library's document that the parser uses. */
export interface ParsedDocument {
  readonly errors: readonly YAMLParseError[];
  readonly contents: unknown;
}

type ReadOptions = ParseOptions & DocumentOptions & SchemaOptions;

/**
 * Parses a document in which multi-line quoted scalars continue without indentation. Returns `undefined` if the
 * document has other errors.
 *
 * YAML requires continuation lines to be indented (YAML 1.2.2, section 7.3.1), but most parsers do not enforce this and
 * real templates rely on that. The caller retries with this function after a "missing quote" error.
 */
export function parseTolerantly(
  text: string,
  options: ReadOptions,
): ParsedDocument | undefined {
  const parser = new Parser();
  Object.assign(parser, { lexer: tolerantLexer() });
  const [document, ...more] = new Composer(options).compose(parser.parse(text));
  if (!document || more.length > 0 || document.errors.length > 0) return undefined;
  return document;
}

/**
 * Parses all documents of a text in which quoted scalars, `[…]` and `{…}` may continue without indentation, as libyaml
 * allows. Returns `undefined` if the text has other errors.
 */
export function parseUnindented(text: string, options: ReadOptions): ParsedDocument[] | undefined {
  const lexer = tolerantLexer() as unknown as LexerParts;
  const flow = lexer.parseFlowCollection.bind(lexer);
  lexer.parseFlowCollection = function* () {
    const indent = lexer.indentNext;
    lexer.indentNext = 0;
    const result = yield* flow();
    lexer.indentNext = indent;
    return result;
  };
  const parser = Object.assign(new Parser(), { lexer }) as unknown as Parser;
  const documents = [...new Composer(options).compose(parser.parse(text))];
  return documents.some(({ errors }) => errors.length > 0) ? undefined : documents;
}

/**
 * Parses a document with consecutive keys that are lists or maps (`[ a, b ]: c`).
 *
 * Such keys are valid YAML (1.2.2, section 8.2.2), and substitution mappings need them. The library's parser (2.9.1)
 * treats the indentation before such a key as a separate entry, and its composer then rejects the key. This workaround
 * merges the indentation back into the key's entry.
 */
export function parseCollectionKeys(
  text: string,
  options: ReadOptions,
): ParsedDocument | undefined {
  const tokens = [...new Parser().parse(text)];
  for (const token of tokens) {
    if (token.type === "document" && token.value) joinIndentations(token.value);
  }
  const [document] = new Composer(options).compose(tokens);
  return document;
}

function joinIndentations(token: CST.Token): void {
  if (token.type === "block-map") token.items = joined(token.items);
  if (!("items" in token)) return;
  for (const { key, value } of token.items) {
    if (key) joinIndentations(key);
    if (value) joinIndentations(value);
  }
}

/** Merges each entry that has only whitespace and comments into the next entry. */
function joined(items: CST.BlockMap["items"]): CST.BlockMap["items"] {
  const kept: CST.BlockMap["items"] = [];
  for (const item of items) {
    const last = kept.at(-1);
    if (last && !last.key && !last.sep && !last.value) {
      kept[kept.length - 1] = { ...item, start: [...last.start, ...item.start] } as typeof item;
    } else kept.push(item);
  }
  return kept;
}

/** The private members of the library's lexer that this file patches. */
interface LexerParts {
  readonly buffer: string;
  /** The least indentation of a continuation line. */
  indentNext: number;
  /** Lexes the next token of a flow collection. */
  parseFlowCollection(): Generator<string, unknown, unknown>;
  /** Lexes a quoted scalar, calling `continueScalar` for each line. */
  parseQuotedScalar(): Generator<string, unknown, unknown>;
  /** Returns the offset of a line's content, or -1 if the line does not continue the scalar. */
  continueScalar(offset: number): number;
}

/** Returns a patched lexer that lets a quoted scalar continue on any line, regardless of indentation. */
function tolerantLexer(): Lexer {
  const lexer = new Lexer() as unknown as LexerParts;
  const quoted = lexer.parseQuotedScalar.bind(lexer);
  const strict = lexer.continueScalar.bind(lexer);
  let isQuoted = false;
  lexer.continueScalar = (offset) => {
    if (!isQuoted) return strict(offset);
    return offset < lexer.buffer.length ? offset : -1;
  };
  lexer.parseQuotedScalar = function* () {
    isQuoted = true;
    const result = yield* quoted();
    isQuoted = false;
    return result;
  };
  return lexer as unknown as Lexer;
}
