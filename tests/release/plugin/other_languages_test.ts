/** The examples that are built by hand, by the commands of their page. */
import assert from "node:assert/strict";
import { testWith } from "../../support/needs.ts";
import { playGolden, readOfKits } from "../../plugin/golden.ts";
import { kitExample } from "./kit_examples.ts";
import { documentedCommands } from "./toolchains.ts";

const page = "other-languages.md";
const names = { c: "C", cpp: "C++", java: "Java", zig: "Zig" } as const;

Deno.test("the page on other languages has the commands that build their examples", () => {
  const lines = readOfKits(page).split("\n").map((line) => line.trim());
  assert.deepEqual(
    Object.values(documentedCommands).flat().filter((line) => !lines.includes(line)),
    [],
  );
});

for (const language of ["c", "cpp", "java", "zig"] as const) {
  const name = names[language];
  testWith([`${language}Kit`], `the example in ${name} passes the golden cases`, async () => {
    await playGolden(page, name, kitExample(language));
  });
}
