/**
 * `deno task test:release`: runs the parts of the release tier that have not yet passed for the current commit. A part is one
 * test file, the fixed simulation seeds, or one lab scenario in one mode on one distribution.
 */
import { must } from "../../tests/lab/command.ts";
import { printResult } from "../../tests/lab/report.ts";
import { allScenarios, idOf, runScenarios, type Scenario } from "../../tests/lab/run.ts";
import { fullSizeVariable } from "../../tests/support/test_size.ts";
import { ensureBuilt } from "../build/build.ts";
import { tryEngine } from "../build/engine.ts";
import { exitWithUsageError, readArguments } from "../lib/read_arguments.ts";
import { Ledger, type PartStatus } from "./release_ledger.ts";
import { formatTable } from "../lib/table.ts";
import { releaseSimulations } from "../sim/regression_seeds.ts";
import { runSimulations } from "../sim/run_simulations.ts";
import { singleBatch } from "./batches.ts";
import { hasPassed } from "./report.ts";
import { runBatches } from "./run_batches.ts";
import { root, scalableTestFiles, testFilesOf } from "./tiers.ts";

const task = "deno task test:release";
const { values, words: filters } = readArguments({
  task,
  about:
    "Runs the release tier: tests/release/, the long tests at full size, simulations and the whole lab.\n" +
    "Results are recorded per commit, so a second run continues with the parts that have not passed.\n" +
    'Needs root and the tools that ".ci/install --release" installs.',
  options: { status: { about: "prints the state of each part for this commit, and runs nothing" } },
  words: { name: "FILTER", about: "runs only the parts whose name contains this text" },
});

const files = [...testFilesOf("release"), ...scalableTestFiles()];
const scenarios = await allScenarios();
const seedsPart = "sim: fixed seeds";
const parts = [...files, seedsPart, ...scenarios.map(partOf)];
const unknown = filters.find((filter) => !parts.some((part) => part.includes(filter)));
if (unknown !== undefined) exitWithUsageError({ task }, `no part has "${unknown}" in its name`);

const commit = await git("rev-parse", "HEAD");
const ledger = new Ledger(`${root}build/release/${commit}.jsonl`);
const leftovers = values.status ? [] : await runPendingParts();
const statuses = ledger.statusOf(parts);
console.log(formatReport(statuses));
for (const leftover of leftovers) console.log(`left behind: ${leftover}`);
const isComplete = statuses.every(({ state }) => state === "passed");
Deno.exit(isComplete && leftovers.length === 0 ? 0 : 1);

/** Returns the resources that the lab could not remove. */
async function runPendingParts(): Promise<readonly string[]> {
  if (await git("status", "--porcelain") !== "") {
    exitWithUsageError(
      { task },
      "results are recorded per commit, so commit or stash your changes first",
    );
  }
  const pending = new Set(
    ledger.statusOf(parts).filter(({ state }) => state !== "passed").map(({ part }) => part)
      .filter((part) => filters.length === 0 || filters.some((filter) => part.includes(filter))),
  );
  console.log(`Running ${pending.size} of ${parts.length} parts`);
  if (pending.size === 0) return [];
  await tryEngine();
  await ensureBuilt();
  await runBatches(files.filter((file) => pending.has(file)).map(singleBatch), {
    concurrency: navigator.hardwareConcurrency,
    env: { [fullSizeVariable]: "1" },
    onResult: (result) =>
      ledger.record({
        part: result.batch.name,
        hasPassed: hasPassed(result),
        seconds: result.seconds,
      }),
  });
  if (pending.has(seedsPart)) await runSeeds();
  const pendingScenarios = scenarios.filter((scenario) => pending.has(partOf(scenario)));
  if (pendingScenarios.length === 0) return [];
  const { leftovers } = await runScenarios(pendingScenarios, {
    onResult: (result) => {
      const { scenario, outcome, seconds } = result;
      ledger.record({ part: partOf(scenario), hasPassed: outcome === "passed", seconds });
      printResult(result);
    },
  });
  return leftovers;
}

async function runSeeds(): Promise<void> {
  const start = performance.now();
  const options = { jobs: navigator.hardwareConcurrency, isVerbose: false };
  const hasPassed = await runSimulations(releaseSimulations, options);
  ledger.record({ part: seedsPart, hasPassed, seconds: (performance.now() - start) / 1_000 });
}

function partOf(scenario: Scenario): string {
  return `lab: ${idOf(scenario)}`;
}

function formatReport(statuses: readonly PartStatus[]): string {
  const rows = statuses.map(({ part, state, seconds, failures }) => [
    part,
    state === "passed" && failures > 0 ? `passed on attempt ${failures + 1}` : state,
    seconds?.toFixed(0) ?? "",
  ]);
  const counts = (["passed", "failed", "not run"] as const)
    .map((state) => `${statuses.filter((each) => each.state === state).length} ${state}`);
  return `\n${formatTable(["part", "result", "seconds"], rows)}\n\n` +
    `Release tier at ${commit.slice(0, 8)}: ${counts.join(", ")}`;
}

async function git(...args: readonly string[]): Promise<string> {
  return (await must(["git", "-C", root, ...args])).trim();
}
