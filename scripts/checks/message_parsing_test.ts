import assert from "node:assert/strict";
import { walkFiles } from "../walk.ts";

const root = new URL("../..", import.meta.url).pathname;

/** A search in what is written for people: `/is lost/.test(why)`, `fix.match(/…/)`, `what.includes(id)`. */
const overSentence =
  /\/[a-z]*\.(?:test|exec)\([^)]*\b(?:why|what|fix|reason|sentence)\b|\b(?:why|what|fix|reason|sentence)\)?\??\.(?:match|matchAll|search|includes|startsWith|endsWith)\(/;

Deno.test("no decision is made by what a sentence of ours says: problems and observations have codes", () => {
  const found: string[] = [];
  for (const path of walkFiles(root, ["core", "dashboard", "main.ts"], ".ts")) {
    if (path.endsWith("_test.ts")) continue;
    const lines = Deno.readTextFileSync(root + path).split("\n");
    lines.forEach((line, at) => {
      if (overSentence.test(line)) found.push(`${path}:${at + 1}: ${line.trim()}`);
    });
  }
  assert.deepEqual(found, []);
});

Deno.test("a regular expression over a sentence is found", () => {
  for (
    const line of [
      '/is lost/.test(why ?? "")',
      "fix?.match(/^Write/)",
      "what.search(/x/)",
      "what.includes(`x`)",
    ]
  ) {
    assert.match(line, overSentence);
  }
  for (const line of ["/x/.test(path)", "error.message.match(/x/)"]) {
    assert.doesNotMatch(line, overSentence);
  }
});
