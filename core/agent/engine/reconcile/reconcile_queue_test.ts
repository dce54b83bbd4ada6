import assert from "node:assert/strict";
import type { Attempt } from "../../../sim/mod.ts";
import { SimulatedHost } from "../../../../tests/support/simulation/simulated_host.ts";
import { deployHello, helloRef } from "../../../../tests/support/simulation/simulated_service.ts";

Deno.test("health checks keep their configured interval even if passes run while a check is in progress", async () => {
  const host = await SimulatedHost.seeded();
  let [asked, takesMs] = [0, 0];
  const answer = async () => {
    asked++;
    if (takesMs > 0) await host.clock.sleep(takesMs);
    return { ok: true, detail: "slowly" };
  };
  host.surroundings = { probes: { tcp: answer, http: answer } };
  const life = await host.start();
  const policies = [{
    name: "well",
    types: ["org.khutulun:1.0::HealthCheck"],
    properties: { url: "http://10.0.0.1/", interval: "4 s", timeout: "40 s" },
    targets: ["web"],
  }];
  for (let round = 0; round < 6; round++) {
    takesMs = 0;
    await deployHello(host, life, { policies, greeting: `hello ${round}` });
    takesMs = 30_000;
    const before = asked;
    // Advance until a periodic health check is in progress outside a pass.
    for (let ms = 0; asked === before && ms < 60_000; ms += 100) await host.clock.advance(100);
    assert(asked > before, "health is checked between passes");
  }
  takesMs = 0;
  await host.clock.advance(30_000);
  asked = 0;
  await host.clock.advance(60_000);
  assert(asked <= 20, `one check in 4 s: ${asked} in a minute`);
  await life.stop();
});

/** The number of plugin calls needed to plan an update and apply it in one pass. */
const callsOfUpdate = 32;

Deno.test("an update takes one reconcile pass, although its restarts cause unit change events", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  await deployHello(host, life);
  let calls = 0;
  const attempt = life.faults.attempt.bind(life.faults);
  life.faults.attempt = <T>(each: Attempt<T>) => {
    if (each.operation === "plugin") calls++;
    return attempt(each);
  };
  const { end } = await deployHello(host, life, { greeting: "good evening" });
  assert.equal(end?.kind, "settled");
  await host.clock.advance(3_000);
  assert(calls > 0, "they are counted");
  assert(calls <= callsOfUpdate, `${calls} calls of plugins`);
  await life.stop();
});

/** The number of plugin calls in one pass: place, observe and plan for each of the service's three plugins. */
const callsOfPass = 9;

Deno.test("a stopped service is reconciled only once after the agent restarts", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  await deployHello(host, life, { isAlone: true });
  await host.clock.run(life.agent.handlers.services.stop(helloRef, {}));
  await host.clock.advance(10_000);
  await life.stop();
  const next = await host.start();
  let calls = 0;
  const attempt = next.faults.attempt.bind(next.faults);
  next.faults.attempt = <T>(each: Attempt<T>) => {
    if (each.operation === "plugin") calls++;
    return attempt(each);
  };
  await host.clock.advance(10_000);
  assert(calls > 0, "they are counted");
  assert(calls <= callsOfPass, `${calls} calls of plugins`);
  await next.stop();
});
