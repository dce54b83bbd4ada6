/** The test runner must fail a batch for every kind of fault, and leave nothing behind. */
import assert from "node:assert/strict";
import { singleBatch } from "../../../scripts/test_run/batches.ts";
import { processesWith } from "../../../scripts/test_run/processes.ts";
import { formatSummary, hasPassed } from "../../../scripts/test_run/report.ts";
import { type BatchOptions, runBatch } from "../../../scripts/test_run/run_batch.ts";

async function run(source: string, options: BatchOptions = {}) {
  const path = await Deno.makeTempFile({ suffix: "_test.ts" });
  try {
    await Deno.writeTextFile(path, source);
    const result = await runBatch(singleBatch(path), { ...options, env: { TEST_MARK: path } });
    assert.deepEqual(processesWith(`TEST_MARK=${path}`), []);
    return { isPassed: hasPassed(result), summary: formatSummary([result]) };
  } finally {
    await Deno.remove(path);
  }
}

Deno.test("a batch passes if all its tests pass", async () => {
  const { isPassed, summary } = await run('Deno.test("a", () => {}); Deno.test("b", () => {});');
  assert.ok(isPassed, summary);
  assert.match(summary, /\n2 passed, 0 failed, 0 skipped$/);
});

const faults = {
  "a test fails": ['Deno.test("a", () => { throw new Error("wrong"); });', /: a\n.*wrong/],
  "a test is skipped": ['Deno.test.ignore("a", () => {});', /0 failed, 1 skipped$/],
  "a test is focused": ['Deno.test.only("a", () => {});', /exited with code 1/],
  "a module throws": ['throw new Error("wrong");', /exited with code 1[^]*wrong/],
  "there is no test": ["", /no test was registered/],
  "a test leaks a temporary file": [
    'Deno.test("a", () => void Deno.makeTempFileSync());',
    /temporary file/,
  ],
  "a test leaks a process": [
    'Deno.test("a", () => void new Deno.Command("sh", { args: ["-c", "sleep 60 >&- 2>&- &"] }).outputSync());',
    /process \d+: sleep 60/,
  ],
} as const;

for (const [fault, [source, expected]] of Object.entries(faults)) {
  Deno.test(`a batch fails if ${fault}`, async () => {
    const { isPassed, summary } = await run(source);
    assert.equal(isPassed, false);
    assert.match(summary, expected);
  });
}

Deno.test("a batch fails if it hangs or is interrupted", async () => {
  const source = 'Deno.test("a", () => new Promise((resolve) => setTimeout(resolve, 60_000)));';
  assert.match((await run(source, { timeoutMs: 100 })).summary, /timed out after/);
  assert.match((await run(source, { signal: AbortSignal.abort() })).summary, /interrupted/);
});

Deno.test("a batch that uses the browser sees none of the machine's network interfaces", async () => {
  const browser = import.meta.resolve("../dashboard/support/browser.ts");
  const machine = Deno.readLinkSync("/proc/self/ns/net");
  const { isPassed, summary } = await run([
    `import "${browser}";`,
    'import assert from "node:assert/strict";',
    'Deno.test("a", () => {',
    `  assert.notEqual(Deno.readLinkSync("/proc/self/ns/net"), "${machine}");`,
    '  assert.deepEqual([...new Set(Deno.networkInterfaces().map(({ name }) => name))], ["lo"]);',
    "});",
  ].join("\n"));
  assert.ok(isPassed, summary);
});
