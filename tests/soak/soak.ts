/** Entry point of `deno task soak`, which plays a generated scenario with the lab's runner. */
import { exitWithUsageError, readArguments } from "../../scripts/lib/read_arguments.ts";
import { releasedCommits, releaseName } from "../lab/released.ts";
import { printIndented } from "../lab/report.ts";
import { runScenarios } from "../lab/run.ts";
import { parseTranscript } from "../lab/transcript.ts";
import { type ChangeKind, changeKinds } from "./changes/schedule.ts";
import { firstRelease, generateSoak } from "./generate.ts";
import { storages } from "./storages.ts";

const task = "deno task soak";
const { values } = readArguments({
  task,
  about: "Runs random operations and faults on a cluster of three lab hosts, as root.",
  options: {
    seed: { value: "S", range: [0, 2 ** 32], about: "selects the sequence (default: 1)" },
    operations: { value: "N", range: [0, 1000], about: "the number of operations (default: 40)" },
    release: {
      value: "COMMIT",
      // The first two releases have neither compose projects nor sites.
      oneOf: releasedCommits.map(releaseName).slice(2),
      about: "tests the executable of a released commit",
    },
    storage: {
      value: "NAME",
      oneOf: Object.keys(storages),
      about: "the state's file system (default: bindfs)",
    },
    changes: {
      value: "all|KIND,…",
      conflictsWith: ["release"],
      about: `runs only changes by an administrator. The kinds are ${changeKinds.join(", ")}`,
    },
    "keep-going": { about: "continues after a broken invariant, and lists all of them at the end" },
    keep: { about: "leaves the hosts running, and prints how to enter them" },
    verbose: { about: "prints each command and its output" },
  },
});
const { seed = 1, operations = 40, release, "keep-going": keepGoing, keep, verbose } = values;
const options = {
  seed,
  operations,
  release,
  keepGoing,
  storage: storages[values.storage ?? "bindfs"],
  onlyChanges: values.changes === "all" ? [] : values.changes?.split(",").map(parseKind),
};
const transcript = parseTranscript(generateSoak(options));

let started = { number: 0, line: "" };
const onLine = (line: string): void => {
  const title = line.match(/ # (Operation (\d+): .*)$/);
  if (title) started = { number: Number(title[2]), line };
  if (verbose) printIndented(line);
  else if (title) console.log(title[1]);
};
const { results: [{ detail, seconds }], leftovers } = await runScenarios(
  [{ name: "soak", mode: "system", debian: "13", release: firstRelease(options), transcript }],
  { onLine, keep },
);

if (detail !== undefined) {
  console.log(`\nTo replay the run, save this scenario as tests/lab/scenarios/soak_${seed}.txt:\n`);
  console.log(generateSoak({ ...options, operations: started.number }));
  console.log(`The run failed:\n`);
  printIndented(detail.slice(detail.indexOf(started.line)));
}
for (const each of leftovers) console.log(`left behind: ${each}`);
const hasPassed = detail === undefined && leftovers.length === 0;
console.log(
  `Seed ${seed} ${
    hasPassed ? "passed" : "failed"
  }: ${started.number} operations in ${seconds.toFixed()} s`,
);
Deno.exitCode = hasPassed ? 0 : 1;

function parseKind(name: string): ChangeKind {
  return changeKinds.find((each) => each === name) ??
    exitWithUsageError({ task }, `"${name}" is not a kind of change`);
}
