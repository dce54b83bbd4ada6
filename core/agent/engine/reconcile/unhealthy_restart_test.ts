import { deepEqual, equal, match, notEqual } from "node:assert/strict";
import { SimulatedHost } from "../../../../tests/support/simulation/simulated_host.ts";
import { deployHello, helloRef } from "../../../../tests/support/simulation/simulated_service.ts";
import type { JsonObject } from "../../../base/mod.ts";

const page = "http://10.0.0.1/";

/** Deploys a web server whose health check fails while `hung` contains its pid or "all". */
async function hanging(properties: JsonObject, others: readonly JsonObject[] = []) {
  const host = await SimulatedHost.seeded();
  const hung = new Set<number | "all">();
  const pid = () => host.machine.running().find(({ argv }) => argv[0] === "web")!.pid;
  const http = () => Promise.resolve({ ok: !hung.has("all") && !hung.has(pid()), detail: "hm" });
  host.surroundings = { probes: { tcp: http, http } };
  const life = await host.start();
  const policies = [{
    name: "well",
    types: ["org.khutulun:1.0::HealthCheck"],
    properties: { url: page, interval: "2 s", start: "5 s", ...properties },
    targets: ["web"],
  }, ...others];
  await deployHello(host, life, { policies });
  const restarts = async () => {
    const filter = { ref: helloRef, limit: 100 };
    const events = await host.clock.run(life.agent.handlers.events(filter));
    return events.filter(({ type }) => type === "restarted");
  };
  return { host, life, hung, pid, restarts };
}

Deno.test("an instance is restarted after `restart_after` consecutive failed health checks", async () => {
  const { host, life, hung, pid, restarts } = await hanging({ restart_after: 3 });
  const first = pid();
  hung.add(first);
  await host.clock.advance(4_500);
  equal(pid(), first, "it may have been a moment's trouble");
  await host.clock.advance(10_000);
  notEqual(pid(), first);
  const [event, ...more] = await restarts();
  match(event.message, /^web-0 was restarted: its health check had failed 3 times in a row$/);
  await host.clock.advance(60_000);
  deepEqual([more, (await restarts()).length], [[], 1]);
  await life.stop();
});

Deno.test("an instance that stays unhealthy is restarted with exponential backoff, up to its restart limit", async () => {
  const { host, life, hung, restarts } = await hanging({ restart_after: 1 });
  hung.add("all");
  await host.clock.advance(10 * 60_000);
  const at = (await restarts()).map(({ at }) => Date.parse(at)).sort((a, b) => a - b);
  const pauses = at.slice(1).map((each, index) => each - at[index]);
  equal(pauses.length > 5, true, `${pauses}`);
  equal(pauses.at(-1)! > 60_000 && pauses[0] < 20_000, true, `${pauses}`);
  await life.stop();

  const limited = await hanging({ restart_after: 1 }, [{
    name: "twice",
    types: ["org.khutulun:1.0::Restart"],
    properties: { limit: 3, within: "1 h" },
    targets: ["web"],
  }]);
  limited.hung.add("all");
  await limited.host.clock.advance(10 * 60_000);
  equal((await limited.restarts()).length, 2, "the first start counts");
  await limited.life.stop();
});

Deno.test("without `restart_after`, an instance keeps running although its health check fails", async () => {
  const { host, life, hung, pid } = await hanging({});
  const first = pid();
  hung.add("all");
  await host.clock.advance(10 * 60_000);
  equal(pid(), first);
  await life.stop();
});
