import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { findCommandLines, whyInvalid } from "../docs/command_lines.ts";
import { walkFiles } from "../lib/walk_files.ts";

const root = new URL("../..", import.meta.url).pathname;
const pages = ["README.md", "CONTRIBUTING.md", "docs", "plugins-wasm/README.md"];
/** Matches a repository path in backticks. */
const repositoryPath = /`((?:core|docs|plugins-wasm|profiles|scripts|tests)\/[\w./-]+)`/g;
/** Matches a relative Markdown link, `[text](path#heading)`. Links with a URL scheme are external and do not match. */
const link = /\]\((?!\w+:)([^)#\s]*)(?:#([^)\s]*))?\)/g;

Deno.test("the README and docs refer only to files and headings that exist", async () => {
  const wrong: string[] = [];
  const found = [...walkFiles(root, pages, ".md")];
  for (const page of found) {
    const text = await Deno.readTextFile(root + page);
    for (const [, path] of text.matchAll(repositoryPath)) {
      if (!await exists(path)) wrong.push(`${page}: ${path}`);
    }
    for (const [, path, heading] of text.matchAll(link)) {
      const target = path === "" ? page : join(dirname(page), path);
      const isGood = await exists(target) &&
        (!heading || headingsOf(await Deno.readTextFile(root + target)).has(heading));
      if (!isGood) wrong.push(`${page}: ${path}${heading ? `#${heading}` : ""}`);
    }
  }
  assert.deepEqual(wrong, []);
  assert.ok(found.length > 10, "the pages were found");
});

Deno.test("every khutulun command line in the README and docs parses", async () => {
  const wrong: string[] = [];
  let count = 0;
  for (const page of walkFiles(root, pages, ".md")) {
    for (const { line, words } of findCommandLines(await Deno.readTextFile(root + page))) {
      const why = await whyInvalid(words);
      if (why) wrong.push(`${page}:${line}: khutulun ${words.join(" ")}\n  ${why}`);
      count++;
    }
  }
  assert.ok(wrong.length === 0, `These command lines do not parse:\n${wrong.join("\n")}`);
  assert.ok(count >= 3, "the command lines were found");
});

async function exists(path: string): Promise<boolean> {
  return await Deno.stat(root + path).then(() => true, () => false);
}

/** Returns the anchors of a Markdown page's headings, as GitHub and similar sites generate them. */
function headingsOf(text: string): Set<string> {
  return new Set(
    [...text.matchAll(/^#+ (.*)$/gm)].map(([, words]) =>
      words.toLowerCase().replaceAll(/[^\p{L}\p{N}\s_-]/gu, "").trim().replaceAll(/\s/g, "-")
    ),
  );
}
