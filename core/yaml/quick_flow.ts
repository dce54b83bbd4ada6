import { readPlain } from "./core_schema.ts";
import { readDoubleQuoted, readSingleQuoted } from "./quick_quoted.ts";
import type { SourceText } from "./source_text.ts";
import { type YamlEntry, YamlList, YamlMap, type YamlNode, YamlScalar } from "./tree.ts";

/** Thrown to abandon the fast-path parser if the text is outside the supported subset. */
export const bail = Symbol("not of the usual kind");

/** The maximum nesting depth of collections in the fast-path parser. */
export const depthMax = 150;

/** Whether a string starts with a character that is valid at the start of a plain scalar. */
export function isPlainStart(text: string): boolean {
  const first = text[0];
  if (",[]{}#&*!|>'\"%@`".includes(first)) return false;
  return !("-?:".includes(first) && (text.length === 1 || text[1] === " "));
}

/** Returns the offset after the closing quote of a quoted scalar. */
export function quotedEnd(text: string, start: number, lineEnd: number): number {
  const quote = text.charCodeAt(start);
  for (let at = start + 1; at < lineEnd; at++) {
    const code = text.charCodeAt(at);
    if (code === 0x5c && quote === 0x22) at++;
    else if (code === quote) {
      if (quote === 0x27 && text.charCodeAt(at + 1) === 0x27) at++;
      else return at + 1;
    }
  }
  throw bail;
}

/** Parses a quoted scalar. The range from `start` to `end` includes both quotes. */
export function quoted(text: string, source: SourceText, start: number, end: number): YamlScalar {
  const inner = text.slice(start + 1, end - 1);
  const value = text.charCodeAt(start) === 0x27 ? readSingleQuoted(inner) : readDoubleQuoted(inner);
  if (value === undefined) throw bail;
  return new YamlScalar(value, source, start, end);
}

/** Parses flow collections such as `[ a, { b: c } ]`, which may span several indented lines. */
export class FlowReader {
  at = 0;
  /** The number of unclosed collections. */
  #open = 0;

  constructor(
    readonly text: string,
    readonly source: SourceText,
    /** The indentation of the parent block. Continuation lines must be indented further. */
    readonly indent: number,
  ) {}

  read(at: number, depth: number): YamlNode {
    this.at = at;
    return this.#collection(depth);
  }

  #collection(depth: number): YamlNode {
    if (depth > depthMax) throw bail;
    this.#open++;
    const result = this.text.charCodeAt(this.at) === 0x5b ? this.#list(depth) : this.#map(depth);
    this.#open--;
    return result;
  }

  #list(depth: number): YamlNode {
    const start = this.at++;
    const items: YamlNode[] = [];
    for (;;) {
      this.#skip();
      if (this.#take(0x5d)) break;
      items.push(this.#listItem(depth));
      this.#skip();
      if (this.#take(0x2c)) continue;
      if (!this.#take(0x5d)) throw bail;
      break;
    }
    return new YamlList(items, this.source, start, this.at);
  }

  /** Parses a flow list item. `[ a: b ]` is a list that contains a single-key map. */
  #listItem(depth: number): YamlNode {
    const key = this.#node(depth);
    const at = this.at;
    this.#skip();
    if (this.text.charCodeAt(this.at) !== 0x3a) {
      this.at = at;
      return key;
    }
    if (key.kind !== "scalar" || key.value === "<<" || this.#crossesLine(at)) throw bail;
    const value = this.#afterColon(key, depth);
    return new YamlMap([{ key, value }], this.source, key.start, Math.max(value.end, this.at));
  }

  #crossesLine(from: number): boolean {
    return this.text.slice(from, this.at).includes("\n");
  }

  #map(depth: number): YamlNode {
    const start = this.at++;
    const entries: YamlEntry[] = [];
    const names = new Set<unknown>();
    for (;;) {
      this.#skip();
      if (this.#take(0x7d)) break;
      const key = this.#node(depth);
      if (key.kind !== "scalar" || key.value === "<<" || names.has(key.value)) throw bail;
      names.add(key.value);
      const at = this.at;
      this.#skip();
      if (this.text.charCodeAt(this.at) !== 0x3a || this.#crossesLine(at)) throw bail;
      entries.push({ key, value: this.#afterColon(key, depth) });
      this.#skip();
      if (this.#take(0x2c)) continue;
      if (!this.#take(0x7d)) throw bail;
      break;
    }
    return new YamlMap(entries, this.source, start, this.at);
  }

  #afterColon(key: YamlScalar, depth: number): YamlNode {
    const colon = this.at++;
    const next = this.text.charCodeAt(this.at);
    if (next !== 0x20 && next !== 0x0a) throw bail;
    this.#skip();
    const code = this.text.charCodeAt(this.at);
    const isEmpty = code === 0x2c || code === 0x5d || code === 0x7d;
    const value = isEmpty ? new YamlScalar(null, this.source, colon, colon) : this.#node(depth);
    value.site = key;
    return value;
  }

  #node(depth: number): YamlNode {
    const code = this.text.charCodeAt(this.at);
    if (code === 0x5b || code === 0x7b) return this.#collection(depth + 1);
    const start = this.at;
    if (code === 0x22 || code === 0x27) {
      let lineEnd = this.text.indexOf("\n", start);
      if (lineEnd < 0) lineEnd = this.text.length;
      this.at = quotedEnd(this.text, start, lineEnd);
      return quoted(this.text, this.source, start, this.at);
    }
    return this.#plain(start);
  }

  #plain(start: number): YamlNode {
    const { text } = this;
    let at = start;
    for (; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (
        code === 0x2c || code === 0x5b || code === 0x5d || code === 0x7b || code === 0x7d ||
        code === 0x0a
      ) break;
      if (code === 0x23) throw bail;
      if (code !== 0x3a) continue;
      const next = text.charCodeAt(at + 1);
      if (next === 0x20 || next === 0x0a) break;
      if (next === 0x2c || next === 0x5d || next === 0x7d || next === 0x5b || next === 0x7b) {
        throw bail;
      }
    }
    this.at = at;
    let end = at;
    while (end > start && text.charCodeAt(end - 1) === 0x20) end--;
    const content = text.slice(start, end);
    if (content === "" || !isPlainStart(content)) throw bail;
    if (text.charCodeAt(at) === 0x0a) {
      // Bail out if the plain scalar continues on the next line.
      this.#skip();
      const code = text.charCodeAt(this.at);
      if (code !== 0x2c && code !== 0x5d && code !== 0x7d) throw bail;
    }
    return new YamlScalar(readPlain(content), this.source, start, end);
  }

  #take(code: number): boolean {
    if (this.text.charCodeAt(this.at) !== code) return false;
    this.at++;
    return true;
  }

  /**
   * Whether an under-indented line is allowed: an empty line, or the outermost closing bracket aligned with its key.
   */
  #mayBeUnderIndented(start: number): boolean {
    const code = this.text.charCodeAt(start);
    const isClosing = code === 0x5d || code === 0x7d;
    const isOutermost = this.#open === 1;
    return code === 0x0a || isClosing && isOutermost && start - this.at - 1 === this.indent;
  }

  /** Skips spaces and newlines. Bails out if a continuation line is not indented further than the key. */
  #skip(): void {
    for (;;) {
      const code = this.text.charCodeAt(this.at);
      if (code === 0x20) this.at++;
      else if (code === 0x0a) {
        let start = this.at + 1;
        while (this.text.charCodeAt(start) === 0x20) start++;
        if (start - this.at - 1 <= this.indent && !this.#mayBeUnderIndented(start)) throw bail;
        this.at = start;
      } else if (code === 0x23 || Number.isNaN(code)) throw bail;
      else return;
    }
  }
}
