/** Compares the loader's model with the output of Docker Compose. */
import assert from "node:assert/strict";
import { mapConcurrently } from "../../../core/base/mod.ts";
import { samplesIn } from "../../import/samples.ts";
import { invalidCases, validCases } from "../../support/compose/cases.ts";
import { generateProject } from "../../support/compose/generate.ts";
import { compareProject, type Comparison, type TestProject } from "../../support/compose/oracle.ts";
import { testWith } from "../../support/needs.ts";
import { testSize } from "../../support/test_size.ts";

type Named = readonly [name: string, project: TestProject];

/** Compares all projects, and fails with the list of those whose verdict is not allowed. */
async function compareAll(
  projects: readonly Named[],
  allowed: readonly Comparison["verdict"][],
): Promise<readonly Comparison[]> {
  const results = await mapConcurrently(projects, 3, ([, project]) => compareProject(project));
  const failures = results.flatMap(({ verdict, details }, index) =>
    allowed.includes(verdict) ? [] : [`${projects[index][0]}: ${verdict}`, ...details]
  );
  assert.equal(failures.length, 0, failures.join("\n"));
  return results;
}

testWith(["compose"], "the loader and Compose agree on hand-written projects", async () => {
  await compareAll(Object.entries(validCases), ["identical"]);
  const invalid = Object.entries(invalidCases).map(([name, [project]]): Named => [name, project]);
  await compareAll(invalid, ["rejected"]);
});

testWith(["compose"], "the loader and Compose agree on the projects from bug reports", async () => {
  const projects = [...samplesIn("reports")]
    .filter(([name, files]) => `${name}/compose.yaml` in files)
    .map(([name, files]): Named => {
      const inside = Object.entries(files).map((
        [path, text],
      ) => [path.slice(name.length + 1), text]);
      return [name, { files: Object.fromEntries(inside) }];
    });
  assert.ok(projects.length >= 15);
  await compareAll(projects, ["identical"]);
});

testWith(["compose"], "the loader and Compose agree on generated projects", async () => {
  const count = testSize({ sample: 200, full: 2000 });
  const projects = Array.from({ length: count }, (_, seed): Named => [
    `seed ${seed}`,
    generateProject(seed),
  ]);
  const results = await compareAll(projects, ["identical", "rejected"]);
  const rejected = results.filter(({ verdict }) => verdict === "rejected").length;
  console.log(`${count} projects: ${count - rejected} identical, ${rejected} rejected by both`);
  assert.ok(
    rejected > count * 0.1 && rejected < count * 0.5,
    "the generator must produce both kinds",
  );
});
