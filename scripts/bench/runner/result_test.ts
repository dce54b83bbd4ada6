import assert from "node:assert/strict";
import { formatFigure, formatResults, quantile, runBenchmark } from "./result.ts";
import type { Benchmark, BenchTarget } from "./benchmark.ts";
import { registerCleanup, runAllCleanups } from "./cleanup.ts";

function rowOf(target: BenchTarget | undefined, sample: number, floor?: number): Benchmark {
  return {
    name: "topic: thing",
    unit: "ms",
    floor: "nothing",
    rounds: 3,
    target,
    prepare: () =>
      Promise.resolve({
        sample: () => Promise.resolve(sample),
        floor: floor === undefined ? undefined : () => Promise.resolve(floor),
      }),
  };
}

Deno.test("runBenchmark() compares the median with each kind of target", async () => {
  const cases: [BenchTarget, number, number | undefined, string][] = [
    [{ atMost: 10 }, 10, undefined, "met"],
    [{ atMost: 10 }, 11, undefined, "missed"],
    [{ atLeast: 10 }, 9, undefined, "missed"],
    [{ overFloorAtMost: 5 }, 14, 10, "met"],
    [{ overFloorAtMost: 5 }, 16, 10, "missed"],
    [{ ratioAtMost: 1.5 }, 15, 10, "met"],
    [{ ratioAtMost: 1.5 }, 16, 10, "missed"],
    [{ ratioAtMost: 1.5 }, 16, undefined, "missed"],
  ];
  for (const [target, sample, floor, verdict] of cases) {
    assert.equal((await runBenchmark(rowOf(target, sample, floor))).verdict, verdict);
  }
});

Deno.test("runBenchmark() prefers the target from prepare() to the benchmark's default target", async () => {
  const row = rowOf({ atMost: 10 }, 11);
  const prepare = async () => ({ ...await row.prepare(false), target: { atMost: 12 } });
  const { verdict, target } = await runBenchmark({ ...row, prepare });
  assert.deepEqual([verdict, target], ["met", "≤ 12.0 ms"]);
});

Deno.test("runBenchmark() alternates between benchmark and baseline samples, and then closes the benchmark", async () => {
  const log: string[] = [];
  await runBenchmark({
    name: "topic: thing",
    unit: "ms",
    rounds: 2,
    prepare: () =>
      Promise.resolve({
        sample: () => Promise.resolve(log.push("sample")),
        floor: () => Promise.resolve(log.push("floor")),
        close: () => Promise.resolve(void log.push("close")),
      }),
  });
  assert.deepEqual(log, ["sample", "floor", "floor", "sample", "floor", "sample", "close"]);
});

Deno.test("runBenchmark() reports why a benchmark was skipped or failed", async () => {
  const skipped = await runBenchmark({ ...rowOf(undefined, 1), skipReason: () => "no systemd" });
  assert.deepEqual([skipped.verdict, skipped.reason], ["skipped", "no systemd"]);
  const failed = await runBenchmark({
    ...rowOf(undefined, 1),
    prepare: () => Promise.reject(new Error("disk full")),
  });
  assert.match(formatResults([skipped, failed]), /skipped: no systemd[^]*failed: disk full/);
  const bound = await runBenchmark({ ...rowOf(undefined, 1), remark: "an upper bound" });
  assert.match(formatResults([bound]), /1\.00 ms +1\.00 ms +an upper bound/);
});

Deno.test("formatFigure() prints the median, and the baseline if there is one", async () => {
  assert.equal(
    formatFigure(await runBenchmark(rowOf(undefined, 20, 4))),
    "20.0 ms vs. floor 4.00 ms",
  );
  assert.equal(formatFigure(await runBenchmark(rowOf(undefined, 200))), "200 ms");
  assert.equal(formatFigure({ name: "x", unit: "ms", verdict: "failed" }), "");
});

Deno.test("runBenchmark() times out a hanging benchmark, and runAllCleanups() releases its resources", async () => {
  let undone = 0;
  const undo = registerCleanup(() => Promise.resolve(void undone++));
  const never = { ...rowOf(undefined, 1), prepare: () => new Promise<never>(() => {}) };
  const { verdict, reason } = await runBenchmark(never, false, 6);
  assert.deepEqual([verdict, reason], ["failed", "benchmark timed out after 0.0001 minutes"]);
  assert.deepEqual(await runAllCleanups(), []);
  await undo();
  assert.equal(undone, 1);
});

Deno.test("runBenchmark() reports only the first line of an error", async () => {
  const failed = await runBenchmark({
    ...rowOf(undefined, 1),
    skipReason: () => Promise.reject(new Error("no such folder\nat a place")),
  });
  assert.deepEqual([failed.verdict, failed.reason], ["failed", "no such folder"]);
});

Deno.test("runAllCleanups() continues after a failure, and also runs cleanups that are registered meanwhile", async () => {
  const log: string[] = [];
  registerCleanup(() => Promise.reject(new Error("stuck")));
  registerCleanup(() => {
    registerCleanup(() => Promise.resolve(void log.push("second")));
    return Promise.resolve(void log.push("first"));
  });
  assert.deepEqual((await runAllCleanups()).map(String), ["Error: stuck"]);
  assert.deepEqual(log, ["first", "second"]);
  assert.deepEqual(await runAllCleanups(), []);
});

Deno.test("quantile() returns the mean of the two middle values as the median of an even count", () => {
  assert.equal(quantile([4, 1, 3, 2], 0.5), 2.5);
  assert.equal(quantile([7], 0.9), 7);
});
