import assert from "node:assert/strict";
import { stringLiterals } from "./string_literals.ts";
import { walkFiles } from "./walk.ts";

const root = new URL("..", import.meta.url).pathname;

/** Words that hide who or what is meant. A sentence for users names the thing: a host, an instance, an agent. */
const hiding = /\b(?:nobody|somebody|anew|by itself|by themselves|goes on|go on|mend)\b/gi;

/** How many of them the sentences of each room have. The numbers may only fall; a room without any is not listed. */
const most: Readonly<Record<string, number>> = {
  "core/sim": 1,
  "plugins-wasm": 2,
};

Deno.test("sentences for users name the thing: no room has more words that hide it than before", () => {
  const found: Record<string, string[]> = {};
  const rooms = ["core", "dashboard", "plugins-wasm"];
  for (const path of [...walkFiles(root, rooms, ".ts"), ...walkFiles(root, rooms, ".tsx")]) {
    if (path.endsWith("_test.ts")) continue;
    const room = path.split("/").slice(0, path.startsWith("core/") ? 2 : 1).join("/");
    const source = Deno.readTextFileSync(root + path);
    for (const [word, line] of path.endsWith(".tsx") ? inMarkup(source) : hidingWords(source)) {
      (found[room] ??= []).push(`${path}:${line}: "${word}"`);
    }
  }
  const wrong = [...new Set([...Object.keys(found), ...Object.keys(most)])].flatMap((room) => {
    const [now, before] = [found[room] ?? [], most[room] ?? 0];
    if (now.length > before) {
      const places = now.join("\n  ");
      return `${room} has ${now.length}, not ${before}: name the thing instead\n  ${places}`;
    }
    return now.length < before ? `${room} has only ${now.length}: lower its number in "most"` : [];
  });
  assert.equal(wrong.join("\n"), "");
});

Deno.test("words are counted in sentences, not in comments, patterns, names or values", () => {
  const source = [
    "// goes on",
    "/** Begun anew. */",
    'const who = "nobody";',
    "const found = /it goes on/.test(mend(who)) ? 1 / 2 : `Start ${`it ${who} anew`} by itself`;",
    'say("It\\"s so: \\\\", "Mend it");',
  ].join("\n");
  assert.deepEqual(hidingWords(source), [["anew", 4], ["by itself", 4], ["Mend", 5]]);
});

Deno.test("words are counted between the elements of a page, and not in its comments", () => {
  const source = "/** Nobody\n * sees it. */\n<p>\n  It goes on. // anew\n</p>";
  assert.deepEqual(inMarkup(source), [["goes on", 4]]);
});

/** The same for a page, where sentences stand between elements: whatever is no comment counts. */
function inMarkup(source: string): [word: string, line: number][] {
  const lines = source.replaceAll(/\/\*[^]*?\*\//g, (text) => text.replaceAll(/[^\n]/g, ""))
    .split("\n").map((line) => line.replace(/\/\/ .*/, ""));
  return lines.flatMap((line, at) =>
    [...line.matchAll(hiding)].map(([word]): [string, number] => [word, at + 1])
  );
}

/** Returns the words with their lines. A text without a blank is a value, not a sentence. */
function hidingWords(source: string): [word: string, line: number][] {
  return [...stringLiterals(source)].filter(({ text }) => text.includes(" ")).flatMap((
    { text, line },
  ) => [...text.matchAll(hiding)].map(([word]): [string, number] => [word, line]));
}
