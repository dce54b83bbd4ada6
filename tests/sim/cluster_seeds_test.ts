import { liveThroughCluster } from "../support/cluster/cluster_story.ts";

/** Further seeds are told by `deno task sim --hosts 5`. */
Deno.test("twelve stories of five hosts with faults of every kind end well", async () => {
  for (let seed = 1; seed <= 12; seed++) {
    await liveThroughCluster({ seed: String(seed), hosts: 5, minutes: 10 });
  }
});

Deno.test("a relationship's script waits for the other end as it is now, not as it was before its source moved", async () => {
  await liveThroughCluster({ seed: "508734", hosts: 5, minutes: 10 });
});

Deno.test("a relationship's script does not start on the strength of another end that is being undone", async () => {
  await liveThroughCluster({ seed: "507529", hosts: 5, minutes: 10 });
});

Deno.test("a relationship's script waits for the other end on the host that its target has moved to", async () => {
  await liveThroughCluster({ seed: "511035", hosts: 5, minutes: 10 });
});
