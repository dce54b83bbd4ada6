import { scanFlow } from "./flow.ts";
import {
  elementsOf,
  isBlankLine,
  type LineElement,
  lineEnd,
  lineStart,
  type PathPart,
} from "./lines.ts";

/** The syntactic context of a cursor position, determined even if the document has syntax errors. */
export interface Place {
  /** The path from the root to the value at the cursor, or to the enclosing map if the cursor is on a key. */
  readonly path: readonly PathPart[];
  /** `either` is a word alone on its line, which may be a value or a key whose colon is not typed yet. */
  readonly role: "key" | "value" | "either";
  /** The start of the word at the cursor. A completion replaces the range from `start` to `end`. */
  readonly start: number;
  readonly end: number;
  /** Whether the cursor is inside `{ … }` or `[ … ]`. */
  readonly isFlow: boolean;
  /** The preceding items of the same flow list, such as the earlier arguments of a call. */
  readonly before?: readonly string[];
  /** Whether a colon already follows the word. */
  readonly hasColon: boolean;
}

/** Lets the upward scan jump between two sibling lines, which have the same ancestors. */
export interface Shortcut {
  readonly from: number;
  readonly to: number;
}

/**
 * Returns the syntactic context at an offset, or `undefined` inside comments and block scalars.
 *
 * The scan goes upwards from the cursor's line and uses only indentation, so it works on invalid YAML and parses few
 * lines.
 */
export function placeAt(
  text: string,
  offset: number,
  shortcut?: Shortcut,
): Place | undefined {
  const start = lineStart(text, offset);
  const own = elementsOf(text, start, lineEnd(text, offset));
  const before = own.elements.filter((each) => each.contentStart <= offset);
  const word = { ...own, elements: before };
  const last = before.at(-1);
  const contentStart = last?.contentStart ?? own.start;
  if (hasComment(text, Math.min(contentStart, offset), offset)) return undefined;
  const key = own.elements.find((each) => each.kind === "key" && offset <= each.end);
  const column =
    (before[0]?.start ?? (isBlankLine(text, start) ? offset : Math.min(own.start, offset))) -
    start;
  const above = ancestorsOf(text, start, column, before[0]?.kind === "dash", shortcut);
  if (!above) return undefined;
  const chain = [...above.chain, ...indexed(word.elements, above.index)];
  const flowAt = chain.findIndex(({ element }) => opensFlow(text, element.contentStart, offset));
  if (flowAt >= 0) {
    const flow = scanFlow(text, chain[flowAt].element.contentStart, offset);
    if (!flow) return undefined;
    const path = [...pathOf(chain.slice(0, flowAt + 1)), ...flow.path];
    const end = Math.max(offset, wordEnd(text, offset));
    const hasColon = /^["']?[ \t]*:(?:\s|$)/.test(text.slice(end, end + 20));
    return {
      path,
      role: flow.role,
      start: flow.start,
      end,
      isFlow: true,
      hasColon,
      before: flow.before,
    };
  }
  if (chain.some(({ element }) => /^[|>][-+\d]*[ \t]*(#.*)?$/m.test(restOf(text, element)))) return;
  const path = pathOf(chain);
  if (key) {
    return { path, role: "key", start: key.start, end: key.end, isFlow: false, hasColon: true };
  }
  const from = Math.min(Math.max(contentStart, before.length > 0 ? 0 : own.start), offset);
  const isOwnLine = last?.kind !== "key";
  const end = Math.max(offset, wordEnd(text, offset));
  return {
    path,
    role: isOwnLine ? "either" : "value",
    start: from,
    end,
    isFlow: false,
    hasColon: false,
  };
}

/** An ancestor key or list item of the cursor, with its index if it is a list item. */
interface Link {
  readonly element: LineElement;
  readonly index: number;
}

/**
 * Adds list indexes: the first dash of a line has the index `first`, and each further dash starts a nested list at
 * index 0.
 */
function indexed(elements: readonly LineElement[], first: number): Link[] {
  return elements.map((element, at) => ({ element, index: at === 0 ? first : 0 }));
}

function pathOf(chain: readonly Link[]): PathPart[] {
  return chain.map(({ element, index }) => element.kind === "dash" ? index : element.name);
}

/** Finds the ancestors of the content at a column, and the content's index in its list. */
function ancestorsOf(
  text: string,
  from: number,
  column: number,
  isItem: boolean,
  shortcut?: Shortcut,
): { readonly chain: readonly Link[]; readonly index: number } {
  const chain: Link[] = [];
  let index = 0;
  let ownIndex: number | undefined;
  let limit = column;
  let isDash = isItem;
  for (let start = from; start > 0 && (limit > 0 || isDash);) {
    start = lineStart(text, (start === shortcut?.from ? shortcut.to : start) - 1);
    const indent = indentOf(text, start);
    if (indent === undefined || indent > limit || indent === limit && !isDash) continue;
    const { elements } = elementsOf(text, start, lineEnd(text, start));
    const [first] = elements;
    if (!first) continue;
    if (indent === limit && first.kind === "dash") {
      index++;
      continue;
    }
    // Elements to the left of the column are ancestors, and the rightmost of them is the parent.
    const parents = elements.filter((each) =>
      each.start - start < limit || isDash && each.kind === "key" && each.start - start === limit
    );
    if (ownIndex === undefined) ownIndex = index;
    else if (chain[0]) chain[0] = { ...chain[0], index };
    chain.unshift(...indexed(parents, 0));
    index = 0;
    limit = first.start - start;
    isDash = first.kind === "dash";
  }
  if (ownIndex === undefined) ownIndex = index;
  else if (chain[0]) chain[0] = { ...chain[0], index };
  return { chain, index: ownIndex };
}

/** Returns a line's indentation, or `undefined` for a blank line or a comment. */
function indentOf(text: string, start: number): number | undefined {
  let at = start;
  while (text.charCodeAt(at) === 0x20) at++;
  const code = text.charCodeAt(at);
  return at >= text.length || code === 0x0a || code === 0x0d || code === 0x23
    ? undefined
    : at - start;
}

function restOf(text: string, { contentStart }: LineElement): string {
  return text.slice(contentStart, lineEnd(text, contentStart));
}

/** Whether a flow collection opens at `start` and is still open at `offset`. */
function opensFlow(text: string, start: number, offset: number): boolean {
  return /[[{]/.test(text[start] ?? "") && start < offset &&
    scanFlow(text, start, offset) !== undefined;
}

function hasComment(text: string, from: number, offset: number): boolean {
  const before = text.slice(lineStart(text, offset), offset);
  if (/^\s*#/.test(before)) return true;
  return /\s#/.test(text.slice(Math.max(0, from - 1), offset).replace(/"[^"]*"|'[^']*'/g, ""));
}

/** Returns the end of the word at an offset. A colon within the word, as in `ns:Type`, is part of the word. */
function wordEnd(text: string, offset: number): number {
  const rest = text.slice(offset, offset + 500);
  return offset + /^(?:[^\s,[\]{}#:"']|:(?=[^\s,[\]{}]))*/.exec(rest)![0].length;
}
