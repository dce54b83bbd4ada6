/** Divides the fixed simulation seeds between the merge check and the release tier. */
import { bugSeeds, type SimulationKind } from "./bug_seeds.ts";
import { defaults, type Simulation } from "./simulation.ts";

/**
 * Seeds that cover the simulation's features. The first three clusters of each row have plain, self-changing and
 * dependent services. A single host draws its faults during the run, so its seed selects no feature in advance.
 */
// deno-fmt-ignore
const featureSeeds: Readonly<Record<SimulationKind, readonly number[]>> = {
  cluster: [
    2261, 43, 3201000, // no NFS
    2289, 3201335, 17835, 7034, // NFS 3
    7340146, 7340106, 129, // NFS 4.0
    11415, 508734, 36, // NFS 4.2
  ],
  host: [101, 102, 103, 104, 105, 106, 107, 108, 109, 1053],
  releases: [1, 2, 49], // The last run has 12 hosts.
};

/** Arbitrary seeds, for breadth. The fast tier runs seeds below these. */
const arbitrarySeeds = Array.from({ length: 59 }, (_, index) => 101 + index);

/** The simulations of `deno task sim --regression`, which is part of the merge check. */
export const regressionSimulations: readonly Simulation[] = simulationsOf(mergeCheckSeeds);

/** The simulations of all fixed seeds that the merge check omits. */
export const releaseSimulations: readonly Simulation[] = simulationsOf(releaseSeeds);

function mergeCheckSeeds(kind: SimulationKind): Set<number> {
  const unguarded = bugSeeds.filter((bug) => bug.kind === kind && bug.guard === "unguarded");
  return new Set([...unguarded.flatMap(({ seeds }) => seeds), ...featureSeeds[kind]]);
}

function releaseSeeds(kind: SimulationKind): Set<number> {
  const seeds = bugSeeds.filter((bug) => bug.kind === kind).flatMap((bug) => bug.seeds);
  return new Set([...seeds, ...arbitrarySeeds]).difference(mergeCheckSeeds(kind));
}

function simulationsOf(seedsOf: (kind: SimulationKind) => Set<number>): Simulation[] {
  const { lives, hosts, minutes } = defaults;
  return [
    ...[...seedsOf("cluster")].map((seed) => ({ seed: String(seed), hosts, minutes })),
    ...[...seedsOf("releases")].map((seed) => ({ seed: String(seed), releases: true as const })),
    ...[...seedsOf("host")].map((seed) => ({ seed: String(seed), lives })),
  ];
}
