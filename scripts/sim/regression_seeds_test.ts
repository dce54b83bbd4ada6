import { deepEqual, equal } from "node:assert/strict";
import {
  contentsOf,
  hasDependentServices,
  hasNodeOnEachHost,
  meshedServiceForSeed,
  nfsOf,
  pinnedHostOf,
} from "../../tests/support/cluster/cluster_simulation.ts";
import { releaseHostsOf } from "../../tests/support/cluster/release_simulation.ts";
import { bugSeeds } from "./bug_seeds.ts";
import { regressionSimulations, releaseSimulations } from "./regression_seeds.ts";
import { defaults, type Simulation } from "./simulation.ts";

/** Returns the features that a cluster's seed selects. */
function featuresOf(seed: string): string[] {
  const meshed = meshedServiceForSeed(seed);
  const services = meshed ? "self-changing" : hasDependentServices(seed) ? "dependent" : "plain";
  return [
    `${services} services with NFS ${nfsOf(seed)}`,
    `self-changing service: ${meshed}`,
    `pinned node: ${pinnedHostOf(seed, defaults.hosts) !== undefined}`,
    `node on each host: ${hasNodeOnEachHost(seed)}`,
    ...[...contentsOf(seed)].map(([service, content]) => `directory of ${service}: ${content}`),
  ];
}

function namesOf(simulations: readonly Simulation[]): string[] {
  return simulations.map((each) =>
    `${"hosts" in each ? "cluster" : "lives" in each ? "host" : "releases"} ${each.seed}`
  );
}

Deno.test("the clusters of the merge check cover every feature that a seed can select", () => {
  const possible = Array.from({ length: 500 }, (_, seed) => featuresOf(String(seed))).flat();
  const covered = regressionSimulations.filter((each) => "hosts" in each)
    .flatMap(({ seed }) => featuresOf(seed));
  deepEqual([...new Set(possible).difference(new Set(covered))], []);
  const releases = regressionSimulations.filter((each) => "releases" in each);
  deepEqual(new Set(releases.map(({ seed }) => releaseHostsOf(seed))), new Set([4, 12]));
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
