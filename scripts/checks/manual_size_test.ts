/** Keeps the manual short, and complete in its table of contents. */
import { deepEqual, ok } from "node:assert/strict";
import { walkFiles } from "../lib/walk_files.ts";

const root = new URL("../..", import.meta.url).pathname;
const read = (path) => Deno.readTextFileSync(root + path);
const guideFolders = ["docs/start", "docs/concepts", "docs/deploy", "docs/operate"];

/** Counts prose and code, but not the borders of tables. */
function countWords(text) {
  return text.replaceAll(/^ *\|[-| :]+\|$/gm, "").match(/[^\s|]+/g).length;
}

Deno.test("a guide has at most 1,200 words, and all guides have at most 40,000", () => {
  const pages = [...walkFiles(root, guideFolders, ".md")].map((
    page,
  ) => [page, countWords(read(page))]);
  deepEqual(pages.filter(([, words]) => words > 1_200), [], "Move special cases to docs/reference");
  const total = pages.reduce((sum, [, words]) => sum + words, 0);
  ok(total > 10_000 && total <= 40_000, `The guides have ${total} words`);
});

Deno.test("the README has at most 140 lines", () => {
  const { length } = read("README.md").trimEnd().split("\n");
  ok(length <= 140, `The README has ${length} lines`);
});

Deno.test("the table of contents lists every guide and reference page", () => {
  const contents = read("docs/README.md");
  const pages = [...walkFiles(root, [...guideFolders, "docs/reference"], ".md")];
  deepEqual(pages.filter((page) => !contents.includes(`](${page.slice("docs/".length)})`)), []);
});

Deno.test("only the page of limits has a Limits heading", () => {
  const pages = walkFiles(root, ["README.md", ...guideFolders, "docs/reference"], ".md");
  deepEqual(
    [...pages].filter((page) => /^#+ .*\bLimits\b/m.test(read(page))),
    ["docs/reference/limits.md"],
    "Move limits to docs/reference/limits.md, and link to their heading",
  );
});
