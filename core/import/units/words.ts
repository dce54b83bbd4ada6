/** The syntax of values in unit files: words with quotes and escapes, booleans and time spans. */

const escapes: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  s: " ",
  t: "\t",
  v: "\v",
  "\\": "\\",
  '"': '"',
  "'": "'",
};

/** The meaning of a backslash: it starts a C escape, quotes the next character, or is an ordinary character. */
export type Backslash = "escape" | "quote" | "plain";

export interface Word {
  readonly text: string;
  /** The word's first invalid escape sequence, which `text` contains unchanged. */
  readonly invalidEscape?: string;
  readonly hasOpenQuote: boolean;
}

/** Splits a value at whitespace outside quotes, and removes the quotes (systemd.syntax(7), "Quoting"). */
export function splitWords(value: string, backslash: Backslash): readonly Word[] {
  const words: Word[] = [];
  const isSpace = (at: number) => " \t\n\r".includes(value[at]);
  for (let at = 0; at < value.length; at++) {
    if (isSpace(at)) continue;
    let text = "";
    let quote = "";
    let invalidEscape: string | undefined;
    for (; at < value.length && (quote !== "" || !isSpace(at)); at++) {
      const letter = value[at];
      if (letter === "\\" && backslash !== "plain") {
        const next = value[at + 1] ?? "";
        const found = backslash === "quote" || next === "" ? undefined : escapeAt(value, at + 1);
        const isInvalid = !found && backslash === "escape" && next !== "";
        if (isInvalid) invalidEscape ??= letter + next;
        text += found?.text ?? (isInvalid ? letter + next : next);
        at += found?.length ?? 1;
      } else if (letter === quote) quote = "";
      else if (quote === "" && (letter === '"' || letter === "'")) quote = letter;
      else text += letter;
    }
    words.push({ text, invalidEscape, hasOpenQuote: quote !== "" });
  }
  return words;
}

/** Splits a value as systemd does for `ExecStart=` and `Environment=`. */
export function unitWords(value: string): readonly string[] {
  return splitWords(value, "escape").map(({ text }) => text === "\\;" ? ";" : text);
}

const numericEscape = /^(?:x([\da-fA-F]{2})|u([\da-fA-F]{4})|U([\da-fA-F]{8})|([0-3][0-7]{2}))/;

/** Decodes the escape sequence after a backslash. Returns `undefined` if the sequence is invalid. */
function escapeAt(value: string, at: number): { text: string; length: number } | undefined {
  if (value[at] in escapes) return { text: escapes[value[at]], length: 1 };
  const found = numericEscape.exec(value.slice(at, at + 9));
  if (!found) return undefined;
  const code = found[4] ? parseInt(found[4], 8) : parseInt(found[1] ?? found[2] ?? found[3], 16);
  if (code === 0 || code > 0x10ffff) return undefined;
  return { text: String.fromCodePoint(code).toWellFormed(), length: found[0].length };
}

/** Whether systemd reads a value as true. */
export function isYes(value: string | undefined): boolean {
  return /^(1|y|yes|t|true|on)$/i.test(value ?? "");
}

const timeUnits: readonly (readonly [RegExp, number])[] = [
  [/^(us|usec)$/, 0.001],
  [/^(ms|msec)$/, 1],
  [/^(s|sec|seconds?|)$/, 1000],
  [/^(m|min|minutes?)$/, 60_000],
  [/^(h|hr|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
  [/^(w|weeks?)$/, 604_800_000],
];

/** Parses a time span such as `5min 20s` (systemd.time(7)). Returns `undefined` for `infinity` and invalid text. */
export function timeSpanMs(value: string): number | undefined {
  let total = 0;
  let length = 0;
  for (const [part, amount, unit] of value.matchAll(/(\d+(?:\.\d+)?)\s*([a-z]*)\s*/gy)) {
    total += Number(amount) * (timeUnits.find(([name]) => name.test(unit))?.[1] ?? NaN);
    length += part.length;
  }
  return length > 0 && length === value.length && Number.isFinite(total) ? total : undefined;
}
