import assert from "node:assert/strict";
import { walkFiles } from "../lib/walk_files.ts";

const root = new URL("../..", import.meta.url).pathname;

/**
 * Matches code that searches a human-readable message: `/is lost/.test(why)`, `fix.match(/…/)`, `what.includes(id)`.
 */
const messageSearch =
  /\/[a-z]*\.(?:test|exec)\([^)]*\b(?:why|what|fix|reason|sentence)\b|\b(?:why|what|fix|reason|sentence)\)?\??\.(?:match|matchAll|search|includes|startsWith|endsWith)\(/;

Deno.test("product code never branches on the text of a message, because problems and observations have codes", () => {
  const found: string[] = [];
  for (const path of walkFiles(root, ["core", "dashboard", "main.ts"], ".ts")) {
    if (path.endsWith("_test.ts")) continue;
    const lines = Deno.readTextFileSync(root + path).split("\n");
    lines.forEach((line, at) => {
      if (messageSearch.test(line)) found.push(`${path}:${at + 1}: ${line.trim()}`);
    });
  }
  assert.deepEqual(found, []);
});

Deno.test("the message-parsing check detects a search in a message, and ignores searches in other strings", () => {
  for (
    const line of [
      '/is lost/.test(why ?? "")',
      "fix?.match(/^Write/)",
      "what.search(/x/)",
      "what.includes(`x`)",
    ]
  ) {
    assert.match(line, messageSearch);
  }
  for (const line of ["/x/.test(path)", "error.message.match(/x/)"]) {
    assert.doesNotMatch(line, messageSearch);
  }
});
