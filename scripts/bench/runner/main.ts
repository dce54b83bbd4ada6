/**
 * Runs the benchmarks in `scripts/bench/`, and prints each median with its baseline (the "floor") and its target.
 *
 *     deno task bench [--json] [--short] [FILTER…]
 *
 * - Each FILTER must be a substring of a benchmark's name. Benchmarks that take minutes run only if a filter selects
 *   them.
 * - `--short` takes fewer samples and uses smaller cases.
 * - The exit code is 1 if a benchmark could not be measured; the other benchmarks still run. A missed target is only
 *   reported.
 * - On SIGINT or SIGTERM the run cleans up, prints the results so far, and exits with code 130.
 */
import { BenchRun, loadBenchRun } from "./run.ts";

const about =
  `Runs the benchmarks, and prints each median with its baseline (floor) and target. A run without a FILTER
takes minutes. The slowest benchmarks run only if a FILTER selects them.`;

if (import.meta.main) {
  // Load the benchmarks before installing the error handlers, so that a load error is not attributed to a benchmark.
  const { wishes, modules } = await loadBenchRun({ task: "deno task bench", about });
  const run = new BenchRun(wishes);
  run.installHandlers();
  for (const module of modules) await run.measure(module);
  await run.end();
}
