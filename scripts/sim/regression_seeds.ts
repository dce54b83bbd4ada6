/**
 * The simulations of `deno task sim --regression`, which is part of the merge check.
 *
 * Add a seed that finds a bug in the commit that fixes the bug. A change to the agent can make a seed miss its original
 * fault, so the fix also needs a directed test.
 */
import { defaults, type Simulation } from "./simulation.ts";

/** Seeds of clusters that have found a bug in the product or in a checker. */
// deno-fmt-ignore
const clusterBugSeeds = [
  27, 36, 43, 368, 376, 627, 971, 1347, 2261, 2289, 2957, 3011, 3209, 3530, 5226, 7034, 8190,
  11415, 14939, 17835, 100533, 100945, 201041, 300115, 328257, 328529, 503537, 503570, 503632,
  503657, 503670, 505218, 505930, 507529, 508734, 511035, 839456, 839817, 910198, 910582, 911637,
  3201000, 3201335, 3202024, 4100042, 7340106, 7340146,
];

/** Seeds of single hosts that have found a bug. */
const hostBugSeeds = [1053];

/** Arbitrary seeds, for breadth. The fast tier runs seeds below these. */
const otherSeeds = Array.from({ length: 59 }, (_, index) => 101 + index);

const { lives, hosts, minutes } = defaults;

export const regressionSimulations: readonly Simulation[] = [
  ...[...clusterBugSeeds, ...otherSeeds].map((seed) => ({ seed: String(seed), hosts, minutes })),
  ...[...hostBugSeeds, ...otherSeeds].map((seed) => ({ seed: String(seed), lives })),
];
