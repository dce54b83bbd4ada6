/** Start-first updates of a site on so many hosts that each host reads only a few statuses. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { RolloutCluster } from "../support/cluster/rollout_cluster.ts";
import { testSize } from "../support/test_size.ts";

/** Returns the routes in the fronts' files that lead to no process. */
function deadRoutes({ cluster: { hosts } }) {
  const served = hosts.flatMap(({ machine, name }) =>
    machine.running().map(({ env }) => `${name}:${env.PORT}`)
  );
  return hosts.flatMap(({ machine }) =>
    machine.running().filter(({ argv }) => argv[0] === "client").flatMap(({ argv }) => {
      const routes = JSON.parse(new TextDecoder().decode(machine.disk.find(argv[1]).bytes));
      return routes.length === 0
        ? ["none"]
        : routes.filter((each) => !served.includes(each.split(" ")[1]));
    })
  );
}

Deno.test("a wide site drains each replica, reads few statuses, and rolls back at its surge replica", async () => {
  const hosts = testSize({ sample: 14, full: 40 });
  using rollout = await RolloutCluster.startWithSite(hosts, {
    isHealthy: ({ env }) => env.VERSION !== "bad",
  });
  await rollout.follow(await rollout.deploy("v1"));
  await rollout.cluster.clock.advance(5_000);
  const atExits = [];
  const stops = rollout.cluster.hosts.map(({ machine }) =>
    machine.onExit(() => atExits.push(deadRoutes(rollout)))
  );
  let reads = 0;
  rollout.onOperation = (_, path) => reads += Number(path.includes("/everywhere/observed/"));
  equal((await rollout.follow(await rollout.deploy("v2"))).at(-1).kind, "settled");
  ok(reads / hosts < 550, `${reads / hosts} reads`);
  equal(
    (await rollout.follow(await rollout.deploy("bad"))).at(-1).problem.code,
    "AGENT_ROLLED_BACK",
  );
  await rollout.cluster.clock.advance(15_000);
  for (const stop of stops) stop();
  deepEqual(rollout.versions(), Array(hosts).fill("v2"));
  ok(atExits.length > hosts);
  deepEqual(atExits.flat(), []);
});
