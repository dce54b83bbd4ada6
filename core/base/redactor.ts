/**
 * Redaction: replaces known secret values in text. A value is recognised
 *
 * - as it is, or line by line;
 * - with any of its special characters escaped for a URL, JSON, XML, a shell or a systemd unit;
 * - in base64, at any offset;
 * - by its beginning, if a message has abbreviated the value with "…".
 */

import { StructuredMessage } from "./message.ts";

/** The replacement for a secret value. */
export const redactedText = "[redacted]";

/** Replaces a value that the caller's role may not read. */
export const hiddenValue = "(hidden)";

/** Shorter values and lines are not redacted, because they would match ordinary words and numbers. */
export const redactedCharactersMin = 6;

/** The shortest beginning of an abbreviated value that is recognised. */
const prefixCharactersMin = 4;

/** Limits the comparisons for one text. A text that needs more is replaced completely. */
const comparisonsMax = 2_000_000;

/** The line length of `base64` and of MIME. */
const base64Line = /.{1,76}/g;

/** Fields that identify an object or hold an enumeration. Clients depend on their values. */
const identityFields = new Set([
  ...["ref", "id", "item", "instance", "vertex", "node", "host", "source", "target", "where"],
  ...["code", "severity", "phase", "state", "want", "change", "kind", "type", "plugin", "digest"],
]);

/** Fields whose keys are chosen by users, so that no key inside them is an identity field. */
const freeFormFields = new Set(["attributes", "env", "inputs", "outputs", "waitingOutputs"]);

type Range = readonly [start: number, end: number];

export class Redactor {
  static readonly none: Redactor = /* @__PURE__ */ new Redactor([]);
  readonly #values: readonly (string | Uint8Array)[];
  #patterns?: readonly string[];

  constructor(values: Iterable<string | Uint8Array>) {
    this.#values = [...values];
  }

  text(text: string): string {
    if (this.#values.length === 0 || text.length < prefixCharactersMin) return text;
    const patterns = this.#patterns ??= [...new Set(this.#values.flatMap(patternsOf))];
    // Existing replacements are skipped, so that redaction is idempotent.
    return text.split(redactedText).map((part) => redact(part, patterns)).join(redactedText);
  }

  /** Redacts the strings of a plain value, such as a problem or an API view, except its identity fields. */
  view<View>(view: View): View {
    return this.#values.length === 0 ? view : this.#walk(view, false) as View;
  }

  /** Redacts every string of a plain value. */
  json<Value>(value: Value): Value {
    return this.#values.length === 0 ? value : this.#walk(value, true) as Value;
  }

  #walk(value: unknown, isFreeForm: boolean): unknown {
    if (typeof value === "string") return this.text(value);
    if (Array.isArray(value)) return value.map((each) => this.#walk(each, isFreeForm));
    if (value instanceof StructuredMessage) return new StructuredMessage(this.json(value.parts));
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, each]) => [
        key,
        !isFreeForm && identityFields.has(key)
          ? each
          : this.#walk(each, isFreeForm || freeFormFields.has(key)),
      ]),
    );
  }
}

/** Returns the texts that reveal a value. */
function patternsOf(value: string | Uint8Array): string[] {
  const bytes = typeof value === "string" ? new TextEncoder().encode(value) : value;
  const text = typeof value === "string" ? value : new TextDecoder().decode(value);
  if (text.length < redactedCharactersMin) return [];
  const trimmed = text.trim();
  const encoded = [bytes, new TextEncoder().encode(trimmed)].flatMap(base64Patterns);
  return [
    trimmed.length < redactedCharactersMin ? text : trimmed,
    ...text.split(/[\r\n]/).map((line) => line.trim()),
    ...encoded,
    ...encoded.map((each) => each.replaceAll("+", "-").replaceAll("/", "_")),
  ].filter((each) => each.length >= redactedCharactersMin && each.trim() !== "");
}

/** Returns a value's base64 form, its wrapped lines, and the parts that are independent of surrounding bytes. */
function base64Patterns(bytes: Uint8Array): string[] {
  const whole = bytes.toBase64();
  const embedded = [0, 1, 2].map((offset) => {
    const shifted = new Uint8Array(offset + bytes.length);
    shifted.set(bytes, offset);
    return shifted.toBase64().slice(Math.ceil(offset * 4 / 3), Math.floor(shifted.length * 4 / 3));
  });
  return [whole, whole.replace(/=+$/, ""), ...whole.match(base64Line) ?? [], ...embedded];
}

function redact(text: string, patterns: readonly string[]): string {
  const ranges = findRanges(text, patterns);
  if (ranges === undefined) return redactedText;
  let result = "";
  let copied = -1;
  for (const [start, end] of ranges.sort((a, b) => a[0] - b[0])) {
    if (start > copied) result += text.slice(Math.max(copied, 0), start) + redactedText;
    copied = Math.max(copied, end);
  }
  return result + text.slice(Math.max(copied, 0));
}

/** Returns all matches, which may overlap, or `undefined` if the search exceeds `comparisonsMax`. */
function findRanges(text: string, patterns: readonly string[]): Range[] | undefined {
  const ranges: Range[] = [];
  const budget = { left: comparisonsMax };
  for (const pattern of patterns) {
    const plain = /^[A-Za-z0-9]+/.exec(pattern.slice(0, prefixCharactersMin));
    for (const anchor of plain ?? spellingsOf(String.fromCodePoint(pattern.codePointAt(0)!))) {
      for (let at = text.indexOf(anchor); at >= 0; at = text.indexOf(anchor, at + 1)) {
        const end = matchEnd(text, at, pattern, budget);
        if (budget.left <= 0) return undefined;
        if (end !== undefined) ranges.push([at, end]);
      }
    }
  }
  return ranges;
}

/** Tracks all possible positions at once, because backtracking over escaped backslashes takes exponential time. */
function matchEnd(
  text: string,
  start: number,
  pattern: string,
  budget: { left: number },
): number | undefined {
  let positions = [start];
  let matched = 0;
  let abbreviated: number | undefined;
  for (const character of pattern) {
    const next = new Set<number>();
    const spellings = spellingsOf(character);
    for (const at of positions) {
      for (const each of spellings) if (text.startsWith(each, at)) next.add(at + each.length);
      if (matched >= prefixCharactersMin && text[at] === "…") abbreviated = at;
    }
    budget.left -= positions.length;
    if (next.size === 0 || budget.left <= 0) return abbreviated;
    positions = [...next];
    matched++;
  }
  return Math.max(...positions);
}

const namedEscapes: Readonly<Record<string, readonly string[]>> = {
  "\n": ["\\n", "\r\n"],
  "\r": ["\\r"],
  "\t": ["\\t"],
  " ": ["+"],
  "%": ["%%"],
  "$": ["$$"],
  "'": ["''", "'\\''", "'\\\\''", `'"'"'`, "&apos;"],
  '"': ["&quot;"],
  "&": ["&amp;"],
  "<": ["&lt;"],
  ">": ["&gt;"],
};

const asciiSpellings = new Map<string, readonly string[]>();

/** Returns the ways in which a character can be written. Up to three added backslashes cover two levels of quoting. */
function spellingsOf(character: string): readonly string[] {
  if (/^[A-Za-z0-9]$/.test(character)) return [character];
  const cached = asciiSpellings.get(character);
  if (cached) return cached;
  const bytes = new TextEncoder().encode(character);
  const hex = (prefix: string, numbers: readonly number[], digits: number): string[] => {
    const lower = numbers.map((each) => each.toString(16).padStart(digits, "0"));
    const upper = lower.map((each) => each.toUpperCase());
    return [lower, upper].map((all) => prefix + all.join(prefix));
  };
  const quoted = [
    character,
    ...namedEscapes[character] ?? [],
    ...hex("\\x", [...bytes], 2),
    ...hex("\\u", character.split("").map((unit) => unit.charCodeAt(0)), 4),
  ];
  const spellings = [
    ...new Set([
      ...quoted.flatMap((each) => [0, 1, 2, 3].map((count) => "\\".repeat(count) + each)),
      ...hex("%", [...bytes], 2),
      ...hex("%%", [...bytes], 2),
      `&#${character.codePointAt(0)};`,
    ]),
  ];
  if (bytes.length === 1) asciiSpellings.set(character, spellings);
  return spellings;
}
