/** A few fixed seeds. `deno task sim --regression` runs the longer list. */
import { liveThroughCluster } from "../support/cluster/cluster_story.ts";
import { liveThrough } from "../support/random_story.ts";

for (let seed = 1; seed <= 3; seed++) {
  Deno.test(`five hosts converge after faults of every kind (seed ${seed})`, async () => {
    await liveThroughCluster({ seed: String(seed), hosts: 5, minutes: 10 });
  });
}

for (let seed = 1; seed <= 10; seed++) {
  Deno.test(`one host converges after faults of every kind (seed ${seed})`, async () => {
    await liveThrough({ seed: String(seed), lives: 6 });
  });
}
