import { deepEqual, equal } from "node:assert/strict";
import { SeededRandom } from "../../core/sim/mod.ts";
import {
  hasDependentServices,
  meshedServiceForSeed,
} from "../../tests/support/cluster/cluster_simulation.ts";
import { bugSeeds } from "./bug_seeds.ts";
import { regressionSimulations, releaseSimulations } from "./regression_seeds.ts";
import type { Simulation } from "./simulation.ts";

/** Returns the features that a cluster's seed selects. The random draws must match `cluster_simulation.ts`. */
function featuresOf(seed: string): string[] {
  const stream = (name: string) => new SeededRandom(seed).stream(name);
  const [nfs, directories] = [stream("nfs"), stream("directories")];
  const storage = nfs.chance(0.4) ? `NFS ${nfs.pick(["3", "4.0", "4.2"])}` : "no NFS";
  const meshed = meshedServiceForSeed(seed);
  const services = meshed ? "self-changing" : hasDependentServices(seed) ? "dependent" : "plain";
  return [
    `${services} services with ${storage}`,
    `self-changing service: ${meshed}`,
    `pinned node: ${stream("bound").chance(0.3)}`,
    `node on each host: ${stream("each host").chance(0.4)}`,
    ...["alpha", "bravo", "only-one"].map((service) => {
      const drawn = directories.next();
      return `directory of ${service}: ${drawn < 0.3 ? "data" : drawn < 0.4 ? "scratch" : "none"}`;
    }),
  ];
}

function namesOf(simulations: readonly Simulation[]): string[] {
  return simulations.map((each) => `${"hosts" in each ? "cluster" : "host"} ${each.seed}`);
}

Deno.test("the clusters of the merge check cover every feature that a seed can select", () => {
  const possible = Array.from({ length: 500 }, (_, seed) => featuresOf(String(seed))).flat();
  const covered = regressionSimulations.filter((each) => "hosts" in each)
    .flatMap(({ seed }) => featuresOf(seed));
  deepEqual([...new Set(possible).difference(new Set(covered))], []);
});

Deno.test("each bug seed runs in exactly one tier, and an unguarded seed runs in the merge check", () => {
  const [merge, release] = [namesOf(regressionSimulations), namesOf(releaseSimulations)];
  for (const { kind, seeds, guard } of bugSeeds) {
    for (const name of seeds.map((seed) => `${kind} ${seed}`)) {
      equal(merge.includes(name), !release.includes(name), name);
      if (guard === "unguarded") equal(merge.includes(name), true, name);
    }
  }
});
