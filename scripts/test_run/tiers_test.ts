import assert from "node:assert/strict";
import { batchesOf } from "./batches.ts";
import { root, scalableTestFiles, smokeTest, testFilesIn, testFilesOf } from "./tiers.ts";
import { estimatedSeconds, slowFiles } from "./durations.ts";

const fastFiles = testFilesOf("fast");

Deno.test("every test file is in exactly one batch of one tier", () => {
  const tiers = [
    fastFiles,
    testFilesOf("simulation"),
    testFilesOf("system"),
    testFilesOf("release"),
  ];
  const batched = tiers.flatMap((files) => batchesOf(files, 3)).flatMap(({ files }) => files);
  assert.deepEqual(batched.sort(), testFilesIn([""]));
  assert.ok(fastFiles.includes(smokeTest));
});

Deno.test("the fast tier has tests in every module of core/", () => {
  const tested = new Set(fastFiles.map((path) => path.split("/")[1]));
  const modules = [...Deno.readDirSync(`${root}core`)].map(({ name }) => name);
  // The ports are interfaces. Their implementations are in core/platform/ and core/sim/.
  assert.deepEqual(modules.filter((name) => !tested.has(name)), ["ports"]);
});

Deno.test("no test of the fast or simulation tier needs a tool or a privilege", () => {
  const needy = [...fastFiles, ...testFilesOf("simulation")].filter((path) =>
    /^import .*\/support\/needs\.ts";$/m.test(Deno.readTextFileSync(`${root}${path}`))
  );
  assert.deepEqual(needy, []);
});

Deno.test("the release tier repeats the fault sweep at full size", () => {
  assert.ok(scalableTestFiles().includes("tests/sim/fault_sweep_test.ts"));
});

Deno.test("the batches of the fast tier have equal estimates, and each estimate names a test file", () => {
  const sums = batchesOf(fastFiles, 3).map(({ files }) =>
    files.reduce((sum, path) => sum + estimatedSeconds(path), 0)
  );
  assert.ok(sums.length === 3 && Math.max(...sums) - Math.min(...sums) < 1, String(sums));
  assert.deepEqual(testFilesIn(Object.keys(slowFiles)), Object.keys(slowFiles).sort());
});
