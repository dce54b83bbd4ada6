/** Formats the results of a test run. */
import { failureAgain } from "./format_failure.ts";
import type { TestResult } from "./junit.ts";
import type { BatchResult } from "./run_batch.ts";

const slowestFileCount = 10;
const outputLinesMax = 200;

/** A skipped test fails the run: a tier runs completely or fails. */
export function hasPassed({ tests }: BatchResult): boolean {
  return tests.every(({ outcome }) => outcome === "passed");
}

/** Returns one line. If the batch has failed, adds the end of its output without the tests that passed. */
export function formatBatch(result: BatchResult): string {
  const { batch, tests, seconds, output } = result;
  const verdict = hasPassed(result) ? "ok    " : "FAILED";
  const files = batch.files.length > 1 ? ` in ${batch.files.length} files` : "";
  const noun = tests.length === 1 ? "test" : "tests";
  const line = `${verdict} ${batch.name}: ${tests.length} ${noun}${files}, ${seconds.toFixed(0)} s`;
  if (hasPassed(result)) return line;
  const details = output.trimEnd().split("\n").filter((each) => !/ \.\.\. ok \(/.test(each));
  return [line, ...details.slice(-outputLinesMax).map((each) => `    ${each}`)].join("\n");
}

/** Returns the slowest files, the failures, and as the last line `N passed, N failed, N skipped`. */
export function formatSummary(results: readonly BatchResult[]): string {
  const tests = results.flatMap((result) => result.tests);
  const { passed = [], failed = [], skipped = [] } = Object.groupBy(tests, (test) => test.outcome);
  return [
    `\nSlowest files:\n${formatSlowestFiles(tests)}\n`,
    ...failed.map(({ name, file, message }) => failureAgain(`${file}: ${name}\n${message}`)),
    ...skipped.map(({ name, file }) => `failed: ${file}: ${name}\n    A test must not be skipped.`),
    `${passed.length} passed, ${failed.length} failed, ${skipped.length} skipped`,
  ].join("\n");
}

function formatSlowestFiles(tests: readonly TestResult[]): string {
  return [...Map.groupBy(tests, ({ file }) => file)]
    .map(([file, all]) => ({ file, seconds: all.reduce((sum, each) => sum + each.seconds, 0) }))
    .sort((a, b) => b.seconds - a.seconds)
    .slice(0, slowestFileCount)
    .map(({ file, seconds }) => `${seconds.toFixed(1).padStart(7)} s  ${file}`)
    .join("\n");
}
