/** Entry point of `deno task laws`. */
import { buildPlugins } from "../../scripts/build/plugins.ts";
import { readArguments } from "../../scripts/lib/read_arguments.ts";
import { releasedCommits, releaseName } from "../lab/released.ts";
import { lanesMax } from "../lab/run.ts";
import { directedCases } from "./directed/mod.ts";
import { labPlayers } from "./lab/lab_player.ts";
import { type CaseId, type Player, runCases, type RunSummary } from "./run_cases.ts";
import { SimPlayer } from "./sim/sim_player.ts";

const uncoveredShownMax = 200;

const { values, words } = readArguments({
  task: "deno task laws",
  about: "Generates services, edits and operations, and checks the laws that hold for all of them.",
  options: {
    seed: {
      value: "S",
      range: [0, 2 ** 32],
      about: "the seed of the first case; each further case has the next seed (default: 1)",
    },
    cases: { value: "N", range: [1, 100_000], about: "the number of cases (default: 1)" },
    law: {
      value: "NAME",
      oneOf: ["surprises"] as const,
      conflictsWith: ["directed"],
      about: "checks this law, on cases of several services (default: the other laws)",
    },
    directed: { about: "also runs the directed cases" },
    lab: { about: "runs the cases on lab hosts, as root, instead of in the simulator" },
    release: {
      value: "COMMIT",
      requires: "lab",
      // Earlier releases lack parts of the profile that the cases use.
      oneOf: releasedCommits.map(releaseName).slice(3),
      about: "tests the executable of a released commit",
    },
    keep: { requires: "lab", about: "leaves the hosts running, and prints how to enter them" },
    parallel: {
      value: "N",
      range: [1, 8],
      about: `runs this many cases at a time (default: one for each core; ${lanesMax} in the lab)`,
    },
    shrink: {
      value: "N",
      range: [0, 10_000],
      about: "tries at most this many smaller cases for a failure (default: 100; 10 in the lab)",
    },
    verbose: { about: "prints the files and commands of every case" },
  },
  words: { name: "CASE", about: "runs these seeds or directed cases, instead of a range" },
});
const { seed = 1, cases = 1, law, directed, lab, release, keep, verbose } = values;
const ids: readonly CaseId[] = [
  ...words.length > 0 ? words.map(parseId) : Array.from({ length: cases }, (_, at) => seed + at),
  ...directed ? Object.keys(directedCases) : [],
];
const count = Math.min(
  ids.length,
  values.parallel ?? (lab ? lanesMax : navigator.hardwareConcurrency),
);

await buildPlugins();
const players: readonly Player[] = lab
  ? await labPlayers({ clusters: count, release, keep })
  : Array.from({ length: count }, () => new SimPlayer());
const options = { law, shrinksMax: values.shrink ?? (lab ? 10 : 100), isVerbose: verbose };
const summary = await runCases(players, ids, options);
const { counts } = summary;

if (law) printSteps(summary);
else printCoverage(summary);
console.log(`${counts.passed} passed, ${counts.failed} failed, 0 skipped`);
Deno.exit(counts.failed === 0 ? 0 : 1);

function printCoverage({ counts, coverage }: RunSummary): void {
  const uncovered = coverage.uncovered();
  const more = uncovered.length > uncoveredShownMax
    ? `, and ${uncovered.length - uncoveredShownMax} more`
    : "";
  console.log(
    `The cases that passed cover ${coverage.percent.toFixed(1)} % of the pairs of features.`,
  );
  if (uncovered.length > 0) {
    console.log(`Not covered: ${uncovered.slice(0, uncoveredShownMax).join(" ")}${more}`);
  }
  console.log(`${counts.refused} services fit on no host, and were refused without a change.`);
}

function printSteps({ frequencies }: RunSummary): void {
  const steps = [...frequencies].map(([feature, count]) => `${feature} ${count}`).sort();
  console.log(`The steps of the cases that passed, by harm: ${steps.join(", ")}`);
}

function parseId(word: string): CaseId {
  if (/^\d+$/.test(word)) return Number(word);
  if (!law && Object.hasOwn(directedCases, word)) return word;
  console.error(`"${word}" is neither a seed nor the name of a case in tests/laws/directed/`);
  Deno.exit(2);
}
