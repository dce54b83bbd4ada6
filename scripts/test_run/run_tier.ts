/** The command line that `task test`, `task test:sim` and `task test:system` share. */
import { relative, resolve } from "node:path";
import { ensureBuilt } from "../build/build.ts";
import { exitWithUsageError, readArguments } from "../lib/read_arguments.ts";
import { batchesOf, singleBatch } from "./batches.ts";
import { formatSummary, hasPassed } from "./report.ts";
import { runBatches } from "./run_batches.ts";
import { root, smokeTest, testFilesIn, testFilesOf, type Tier } from "./tiers.ts";

export interface TierCommand {
  readonly tier: Tier;
  readonly task: string;
  readonly about: string;
  /** How many batches run at a time. */
  readonly concurrency: number;
}

/** Builds the product once, runs the tier or the paths on the command line, and sets the exit code. */
export async function runTier({ tier, task, about, concurrency }: TierCommand): Promise<void> {
  const { values, words: paths } = readArguments({
    task,
    about,
    options: {
      coverage: { value: "DIR", about: 'adds profiles for "deno coverage" to this directory' },
    },
    words: { name: "PATH", about: "runs the tests in this file or folder instead, of any tier" },
  });
  const files = paths.length > 0 ? filesAt(paths, task) : testFilesOf(tier);
  await ensureBuilt();
  const options = { concurrency, coverage: values.coverage && resolve(values.coverage) };
  const results = [
    ...await runBatches(
      batchesOf(files.filter((path) => path !== smokeTest), concurrency),
      options,
    ),
    ...await runBatches(files.filter((path) => path === smokeTest).map(singleBatch), options),
  ];
  console.log(formatSummary(results));
  Deno.exitCode = results.every(hasPassed) ? 0 : 1;
}

function filesAt(paths: readonly string[], task: string): string[] {
  const starts = paths.map((path) => relative(root, resolve(root, path)));
  const empty = starts.findIndex((start) => testFilesIn([start]).length === 0);
  if (empty >= 0) exitWithUsageError({ task }, `there is no test file at "${paths[empty]}"`);
  return testFilesIn(starts);
}
