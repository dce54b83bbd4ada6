import { deepEqual, equal, ok } from "node:assert/strict";
import { formatProblem } from "../../core/base/mod.ts";
import { compile, memoryFiles } from "../../core/tosca/mod.ts";
import { mistakes, validTemplate } from "./mistakes/mod.ts";

async function problemsOf(text: string) {
  const files = memoryFiles(new Map([["shop.yaml", text]]));
  return (await compile({ files, entry: "shop.yaml", profiles: [] })).problems;
}

Deno.test("the base template for the mistake tests compiles without problems", async () => {
  deepEqual(await problemsOf(validTemplate), []);
});

for (const [title, right, wrong, finds] of mistakes) {
  Deno.test(`compile() reports exactly one problem, with a fix: ${title}`, async () => {
    ok(validTemplate.includes(right), "the mistake has a place in the template");
    const problems = await problemsOf(validTemplate.replace(right, () => wrong));
    const found = problems.map(({ code, where }) => `${code} ${where?.position?.line}`);
    deepEqual(found, [finds], problems.map(formatProblem).join("\n"));
    equal(problems[0].severity, "error");
    ok(problems[0].fix, formatProblem(problems[0]));
  });
}
