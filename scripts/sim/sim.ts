/**
 * `deno task sim`: runs seeded simulations of one host or of a cluster, in virtual time and with faults of every kind. Only
 * `--explore` uses a seed that is not fixed. The exit code is 1 if a simulation fails.
 */
import { meshedServiceForSeed } from "../../tests/support/cluster/cluster_simulation.ts";
import { readArguments } from "../lib/read_arguments.ts";
import { regressionSimulations } from "./regression_seeds.ts";
import { runRehearsals } from "./rehearsals.ts";
import { runSimulations } from "./run_simulations.ts";
import { defaults, type Simulation } from "./simulation.ts";

const defaultSeedCount = 20;
const exploredSeedMax = 1_000_000_000;

const { values } = readArguments({
  task: "deno task sim",
  about: "Runs seeded simulations in virtual time, with faults of every kind. Without --hosts it " +
    "simulates\na single host. A failure prints its log and the command that replays it.",
  options: {
    regression: {
      about: "runs the fixed list of seeds of the merge check",
      conflictsWith: ["explore", "seed", "seeds", "from", "lives", "rehearse", "hosts"],
    },
    explore: {
      about: "starts from a random seed; by default, simulates hosts, clusters and releases",
      conflictsWith: ["seed", "from"],
    },
    seed: {
      value: "S",
      about: "replays one seed and prints its log",
      conflictsWith: ["seeds", "from"],
    },
    seeds: {
      value: "N",
      about: `the number of seeds (${defaultSeedCount})`,
      range: [1, 1_000_000],
    },
    from: { value: "S", about: "the first seed (1)", range: [0, Number.MAX_SAFE_INTEGER] },
    lives: {
      value: "L",
      about: `how often the agent of a single host starts (${defaults.lives})`,
      range: [1, 10_000],
      conflictsWith: ["hosts"],
    },
    rehearse: {
      value: "CHANGE",
      oneOf: ["lose", "drain"],
      about: "compares the preview of losing or draining a host with the real outcome",
      conflictsWith: ["hosts", "lives", "jobs"],
    },
    releases: {
      about: "simulates the releases of an application in two namespaces, on 4 or 12 hosts",
      conflictsWith: ["hosts", "lives", "regression", "rehearse"],
    },
    hosts: { value: "N", about: "simulates clusters of N hosts", range: [1, 1_000] },
    minutes: {
      value: "M",
      about: `how long a cluster suffers faults, in virtual minutes (${defaults.minutes})`,
      range: [1, 100_000],
      requires: "hosts",
    },
    meshed: {
      about: "selects only seeds in which a service has connections, proposals and runs",
      requires: "hosts",
      conflictsWith: ["seed"],
    },
    jobs: {
      value: "J",
      about: "how many simulations run at a time (one per processor)",
      range: [1, 1_000],
    },
  },
});

if (values.rehearse !== undefined) {
  Deno.exit(await runRehearsals(values.rehearse, selectSeeds()) > 0 ? 1 : 0);
}
const hasPassed = await runSimulations(
  values.regression ? regressionSimulations : selectSeeds().flatMap(simulationsOf),
  { jobs: values.jobs ?? navigator.hardwareConcurrency, isVerbose: values.seed !== undefined },
);
Deno.exit(hasPassed ? 0 : 1);

function selectSeeds(): string[] {
  if (values.seed !== undefined) return [values.seed];
  const first = values.explore ? Math.floor(Math.random() * exploredSeedMax) : values.from ?? 1;
  console.log(`Starting from seed ${first}`);
  const seeds: string[] = [];
  for (let seed = first; seeds.length < (values.seeds ?? defaultSeedCount); seed++) {
    if (!values.meshed || meshedServiceForSeed(String(seed))) seeds.push(String(seed));
  }
  return seeds;
}

function simulationsOf(seed: string): Simulation[] {
  const { lives = defaults.lives, hosts = defaults.hosts, minutes = defaults.minutes } = values;
  if (values.releases) return [{ seed, releases: true }];
  if (values.hosts !== undefined) return [{ seed, hosts, minutes }];
  const isAll = values.explore && values.lives === undefined;
  return isAll
    ? [{ seed, hosts, minutes }, { seed, releases: true }, { seed, lives }]
    : [{ seed, lives }];
}
