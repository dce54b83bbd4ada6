/** Tests the examples that are built without a kit, using the commands from their documentation page. */
import assert from "node:assert/strict";
import { testWith } from "../../support/needs.ts";
import { readKitFile, runGoldenCases } from "../../plugin/golden.ts";
import { kitExample } from "./kit_examples.ts";
import { documentedCommands } from "./toolchains.ts";

const page = "other-languages.md";
const names = { c: "C", cpp: "C++", java: "Java", zig: "Zig" } as const;

Deno.test("other-languages.md contains the exact commands that these tests build the examples with", () => {
  const lines = readKitFile(page).split("\n").map((line) => line.trim());
  assert.deepEqual(
    Object.values(documentedCommands).flat().filter((line) => !lines.includes(line)),
    [],
  );
});

for (const language of ["c", "cpp", "java", "zig"] as const) {
  const name = names[language];
  testWith([`${language}Kit`], `the example in ${name} passes the golden cases`, async () => {
    await runGoldenCases(page, name, kitExample(language));
  });
}
