import type { SourcePosition } from "../../base/mod.ts";
import { fileShape } from "../read/file.ts";
import type { Candidate } from "./candidate.ts";
import { type EditedFile, type EditorContext, openContext } from "./context.ts";
import { definedKeys, keynamesOf } from "./keys.ts";
import { lineStart } from "./lines.ts";
import { placeIn } from "./node_blocks.ts";
import type { Place } from "./place.ts";
import { grammarContextAt } from "./grammar_context.ts";
import { valueCandidatesAt } from "./values.ts";
import { namesAt } from "./name_candidates.ts";

/** A completion candidate with the text that replaces the typed prefix. */
export interface CompletionItem extends Candidate {
  readonly text: string;
}

export interface Completion {
  readonly start: number;
  readonly end: number;
  readonly items: readonly CompletionItem[];
  /** Whether the list was truncated, so that typing more characters may find other candidates. */
  readonly isPartial: boolean;
}

/** The meaning of the word at a cursor position, for hover and go-to-definition. */
export interface HoverInfo {
  readonly start: number;
  readonly end: number;
  readonly candidate: Candidate;
  /** The position of the word's definition. */
  readonly at?: SourcePosition;
}

/** The map keys and scalar values that are valid at a cursor position. */
interface Candidates {
  readonly keys: readonly Candidate[];
  readonly words: readonly Candidate[];
  /** Whether the grammar expects a list here, so that a candidate is inserted as a list item. */
  readonly isList?: boolean;
  readonly context?: EditorContext;
}

/** The maximum number of completions per request. */
const completionsMax = 200;

/**
 * Provides completion and hover for one document. Falls back to the last successful analysis while the document does
 * not parse.
 */
export class LanguageService {
  #last: EditorContext | undefined;

  /** Returns the completions at an offset. */
  async complete(file: EditedFile, offset: number): Promise<Completion | undefined> {
    const place = placeIn(file, offset);
    if (!place) return undefined;
    const typed = file.text.slice(place.start, offset).replace(/^["']/, "").toLowerCase();
    const { keys, words, isList } = await this.#candidatesAt(file, offset, place);
    const written = place.role === "value"
      ? new Set<string>()
      : siblingsOf(file.text, place, offset);
    const fitting = [
      ...keys.filter(({ name }) => !written.has(name)).map((each) => keyCompletion(each, place)),
      ...words.map((each) => valueCompletion(each)),
    ].filter((each) => each.name.toLowerCase().includes(typed) && isWanted(each, place, typed));
    const sorted = fitting.toSorted((a, b) => rankOf(a, typed) - rankOf(b, typed));
    return {
      start: place.start,
      end: place.hasColon ? place.end : Math.max(offset, place.end),
      items: sorted.slice(0, completionsMax).map((each) => isList ? asItem(each, place) : each),
      isPartial: sorted.length > completionsMax,
    };
  }

  /** Returns the meaning and the definition of the word at an offset. */
  async explain(file: EditedFile, offset: number): Promise<HoverInfo | undefined> {
    const place = placeIn(file, offset);
    if (!place || place.start === place.end) return undefined;
    const word = file.text.slice(place.start, place.end).replace(/^(["'])(.*)\1?$/, "$2")
      .replace(/["']$/, "");
    const { keys, words, context } = await this.#candidatesAt(file, offset, place);
    const candidate = [...keys, ...words].find(({ name }) => name === word);
    if (!candidate) return undefined;
    const { at } = candidate;
    return {
      start: place.start,
      end: place.end,
      candidate,
      ...(at !== undefined && context && {
        at: typeof at === "number" ? context.placeOf(at) : context.positionOf(at),
      }),
    };
  }

  async #candidatesAt(
    file: EditedFile,
    offset: number,
    place: Place,
  ): Promise<Candidates> {
    const site = grammarContextAt(fileShape, place.path);
    if (!site) return { keys: [], words: [] };
    const keynames = site.shape?.kind === "entity" ? keynamesOf(site.shape) : [];
    const context = await openContext(file, offset) ?? this.#last;
    if (!context) return { keys: place.role === "value" ? [] : keynames, words: [] };
    this.#last = context;
    const inside = site.isValue ? valueCandidatesAt(context, site, place) : { keys: [], words: [] };
    return {
      keys: place.role === "value"
        ? []
        : [...definedKeys(context, site), ...keynames, ...inside.keys],
      words: place.role === "key" ? [] : [...namesAt(context, site), ...inside.words],
      isList: /list$/.test(site.shape?.kind ?? "") && typeof place.path.at(-1) === "string",
      context,
    };
  }
}

/** Returns a candidate's sort rank: prefix matches first, then required keys. */
function rankOf(candidate: Candidate, typed: string): number {
  const isPrefix = candidate.name.toLowerCase().startsWith(typed);
  return (isPrefix ? 0 : 2) + (candidate.isRequired ? 0 : 1);
}

/** Function names are offered only in key position or after the user has typed `$`. */
function isWanted({ kind }: Candidate, { role }: Place, typed: string): boolean {
  return kind !== "function" || role === "key" || typed.startsWith("$");
}

function keyCompletion(candidate: Candidate, place: Place): CompletionItem {
  const text = quoted(candidate.name);
  if (place.hasColon) return { ...candidate, text };
  return {
    ...candidate,
    text: candidate.holds === "lines" && !place.isFlow ? `${text}:` : `${text}: `,
  };
}

/** Wraps a completion as the first item of a new list. */
function asItem(offered: CompletionItem, { role }: Place): CompletionItem {
  const { text } = offered;
  return { ...offered, text: role === "value" ? `[ ${text} ]` : `- ${text}` };
}

/** Builds the completion for a value. A function is inserted as an opening map, ready for its argument. */
function valueCompletion(candidate: Candidate): CompletionItem {
  const text = candidate.written ?? quoted(candidate.name);
  return { ...candidate, text: candidate.kind === "function" ? `{ ${text}: ` : text };
}

/** Quotes a name unless YAML reads it as a plain string. */
function quoted(name: string): string {
  return /^[A-Za-z_$/][\w.$/-]*(:[\w.$-]+)*$/.test(name) ? name : JSON.stringify(name);
}

/** Returns the other keys of the same block map, so that completion does not offer duplicates. */
function siblingsOf(text: string, place: Place, offset: number): ReadonlySet<string> {
  const names = new Set<string>();
  if (place.isFlow) return names;
  const column = place.start - lineStart(text, place.start);
  const visit = (step: (at: number) => number | undefined) => {
    for (let at = step(lineStart(text, offset)); at !== undefined; at = step(at)) {
      const line = text.slice(at, (text.indexOf("\n", at) + 1 || text.length + 1) - 1);
      if (/^\s*(#|$)/.test(line)) continue;
      const indent = line.search(/[^ ]/);
      if (indent < column) return;
      const key = indent === column && /^\s*["']?([^\s"':]+)["']?:(\s|$)/.exec(line)?.[1];
      if (key) names.add(key);
    }
  };
  visit((at) => at === 0 ? undefined : lineStart(text, at - 1));
  visit((at) => {
    const next = text.indexOf("\n", at) + 1;
    return next === 0 || next >= text.length ? undefined : next;
  });
  return names;
}
