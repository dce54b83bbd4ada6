import assert from "node:assert/strict";
import type { JsonObject } from "../../core/base/mod.ts";
import { deployAndFollow } from "../support/simulation/simulated_service.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";

function policy(type: string, properties: JsonObject = {}): JsonObject {
  return { name: type, types: [`org.khutulun:1.0::${type}`], properties, targets: ["web"] };
}

/** Starts three hosts on which a web server with the greeting "weak" exits after two seconds. */
function cluster() {
  return TestCluster.started(
    3,
    {},
    (argv, { GREETING }) =>
      argv[0] === "web" && GREETING === "weak"
        ? { exitsAfterMs: 2_000, exitCode: 1, output: "no database\n" }
        : {},
  );
}

/** Returns the hosts that run a web server with this greeting. */
function greeting(hosts: TestCluster, text: string): string[] {
  return hosts.hosts.filter(({ host }) =>
    host.machine.running().some(({ env }) => env.GREETING === text)
  ).map(({ name }) => name);
}

/**
 * Deploys a version that crashes. Returns the minimum number of old-version servers that ran during and after the
 * deploy.
 */
async function deployWeak(hosts: TestCluster, policies: readonly JsonObject[]) {
  let least = Infinity;
  const stops = hosts.hosts.map(({ host }) =>
    host.machine.onExit(() => least = Math.min(least, greeting(hosts, "hello").length))
  );
  const request = { isAlone: true, policies: [...policies], greeting: "weak" };
  const { end } = await hosts.clock.run(deployAndFollow(hosts.agent("alpha"), request));
  await hosts.clock.advance(30_000);
  for (const stop of stops) stop();
  return { end, least };
}

Deno.test("a rolling update stops and rolls back at the first replica that does not stay up, on any host", async () => {
  const hosts = await cluster();
  const policies = [policy("Redundancy", { min: 3, max: 3 }), policy("Scattering")];
  await hosts.clock.run(deployAndFollow(hosts.agent("bravo"), { isAlone: true, policies }));
  const { end, least } = await deployWeak(hosts, policies);
  assert.equal(end?.problem?.code, "AGENT_ROLLED_BACK", JSON.stringify(end));
  assert.equal(least, 2);
  assert.deepEqual(greeting(hosts, "hello"), ["alpha", "bravo", "charlie"]);
  await hosts.close();
});

Deno.test("an instance that a deploy moves keeps serving until its replacement has stayed up, and remains if the replacement crashes", async () => {
  const hosts = await cluster();
  const at = (name: string) => [policy("Placement", { hosts: [name] })];
  await hosts.clock.run(
    deployAndFollow(hosts.agent("alpha"), { isAlone: true, policies: at("bravo") }),
  );
  const { end, least } = await deployWeak(hosts, at("charlie"));
  assert.equal(end?.problem?.code, "AGENT_ROLLED_BACK", JSON.stringify(end));
  assert.equal(least, 1);
  assert.deepEqual(greeting(hosts, "hello"), ["bravo"]);
  await hosts.close();
});
