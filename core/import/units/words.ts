const escapes: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  s: " ",
  t: "\t",
  v: "\v",
};

/** Splits a line into words as systemd does, with its quotes and escapes (systemd.syntax(7), "Quoting"). */
export function unitWords(text: string): readonly string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote = "";
  for (let at = 0; at < text.length; at++) {
    const letter = text[at];
    if (letter === "\\" && at + 1 < text.length) {
      const [value, length] = escapeAt(text, at + 1);
      word = (word ?? "") + value;
      at += length;
    } else if (quote !== "" && letter === quote) quote = "";
    else if (quote === "" && word === undefined && /["']/.test(letter)) {
      quote = letter;
      word = "";
    } else if (quote === "" && /\s/.test(letter)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (quote === "" && /["']/.test(letter) && /=$/.test(word ?? "")) quote = letter;
    else word = (word ?? "") + letter;
  }
  return word === undefined ? words : [...words, word];
}

/** Decodes an escape sequence, and returns its value and its length after the backslash. */
function escapeAt(text: string, at: number): readonly [string, number] {
  const code = /^(?:x([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|([0-7]{3}))/.exec(text.slice(at, at + 5));
  if (code) {
    const number = code[3] ? parseInt(code[3], 8) : parseInt(code[1] ?? code[2], 16);
    return [String.fromCharCode(number), code[0].length];
  }
  return [escapes[text[at]] ?? text[at], 1];
}

const units: readonly (readonly [RegExp, string])[] = [
  [/(\d)\s*(?:seconds?|secs?)\b/g, "$1s"],
  [/(\d)\s*(?:minutes?|min)\b/g, "$1m"],
  [/(\d)\s*(?:hours?|hr)\b/g, "$1h"],
  [/(\d)\s*days?\b/g, "$1d"],
  [/(\d)\s*(?:msec|milliseconds?)\b/g, "$1ms"],
];

/** Converts a systemd time span to compose syntax: `5min 20s` becomes `5m20s`. */
export function toComposeDuration(text: string): string {
  const plain = units.reduce((all, [unit, short]) => all.replaceAll(unit, short), text.trim());
  return plain.replaceAll(/\s+/g, "").replace(/^(\d+)w$/, (_, weeks) => `${Number(weeks) * 7}d`);
}
