/** Tests crash loops under systemd, which restarts the process so quickly that the agent usually sees it running. */
import assert from "node:assert/strict";
import type { Program } from "../../core/sim/mod.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import type { SimulatedHost } from "../support/simulation/simulated_host.ts";
import { deployHello, helloRef, helloRequest } from "../support/simulation/simulated_service.ts";

/** Web servers that crash after N ms if their greeting is "dies after N", and otherwise keep running. */
const crashingServers: Program = (_argv, { GREETING = "" }) => {
  const exitsAfterMs = Number(/^dies after (\d+)/.exec(GREETING)?.[1]);
  return exitsAfterMs ? { exitsAfterMs, exitCode: 1 } : {};
};

const three = [{
  name: "many",
  types: ["org.khutulun:1.0::Redundancy"],
  properties: { min: 2, max: 3 },
  targets: ["web"],
}];

function greetings({ machine }: SimulatedHost): string[] {
  return machine.running().flatMap(({ env }) => env.GREETING ?? []).sort();
}

Deno.test("a crashing version is rolled back at its first replica, and a deploy does not report a crashing instance as ready", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded(crashingServers);
    const life = await host.start();
    for (const afterMs of [100, 2_000]) {
      const first = await deployHello(host, life, { policies: three });
      assert.equal(first.end?.kind, "settled", JSON.stringify(first.end));
      let least = 3;
      const stop = host.machine.onExit(() => {
        least = Math.min(least, greetings(host).filter((each) => each === "hello").length);
      });
      const greeting = `dies after ${afterMs}`;
      const { end } = await deployHello(host, life, { policies: three, greeting });
      assert.equal(end?.problem?.code, "AGENT_ROLLED_BACK", `${greeting}: ${JSON.stringify(end)}`);
      assert.match(end!.problem!.why!, /web-0.*exit code 1.*3 times/s);
      assert.equal(least, 2, greeting);
      await host.clock.advance(10_000);
      stop();
      assert.deepEqual(greetings(host), ["hello", "hello", "hello"], greeting);
    }

    await host.clock.run(life.agent.handlers.services.delete(helloRef, {}));
    await host.clock.advance(10_000);
    const { end } = await deployHello(host, life, { greeting: "dies after 200" });
    assert.equal(end?.problem?.code, "AGENT_PROCESS_DIED", JSON.stringify(end));
    await host.clock.advance(30_000);
    for (let tick = 0; tick < 20; tick++) {
      const [service] = await host.clock.run(life.agent.handlers.services.list());
      assert.equal(service.phase, "failed", "also while it runs for the moment");
      await host.clock.advance(170);
    }
    await life.stop();
  });
});

Deno.test("an update stops a crash loop before it writes the unit, so that systemd cannot start the new version first", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded(crashingServers);
    const life = await host.start();
    await deployHello(host, life, { isAlone: true, greeting: "dies after 100" });
    while (greetings(host).length > 0) await host.clock.advance(10);
    life.faults.add({ subject: /systemctl.* restart /, fault: { delayMs: 10_000 } });
    const { answer, end } = await deployHello(host, life, { isAlone: true, greeting: "repaired" });
    assert.equal(end?.kind, "settled");
    assert.equal(answer.plan!.hosts[0].steps[0].why, "stop web-0, which keeps failing");
    assert.equal(host.machine.started.filter(({ env }) => env.GREETING === "repaired").length, 1);
    await life.stop();
  });
});

Deno.test("a crash loop that an interrupted update has stopped starts, although systemd had restarted it before the stop", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded(crashingServers);
    const life = await host.start();
    await deployHello(host, life, { isAlone: true, greeting: "dies after 100" });
    while (greetings(host).length > 0) await host.clock.advance(10);
    const runs = host.machine.started.length;
    life.faults.add({ subject: /systemctl.* stop /, fault: { delayMs: 5_000 } });
    life.faults.add({ subject: /daemon-reload/, fault: { delayMs: 5_000 } });
    const repaired = helloRequest({ isAlone: true, greeting: "repaired" });
    await host.clock.run(life.agent.handlers.services.deploy(repaired));
    await host.clock.advance(7_000);
    assert(host.machine.started.length > runs);
    await life.stop();
    assert.deepEqual(greetings(host), []);
    const next = await host.start();
    await host.clock.advance(30_000);
    assert.deepEqual(greetings(host), ["repaired"]);
    await next.stop();
  });
});

Deno.test("a second bad update is rolled back although the first rollback is incomplete", async () => {
  await IncludedPluginsHost.with(async (seeded) => {
    const host = await seeded(crashingServers);
    const life = await host.start();
    await deployHello(host, life, { isAlone: true });
    life.faults.add({ subject: /systemctl.* restart /, fault: { delayMs: 2_000 } });
    for (const greeting of ["dies after 100", "dies after 200"]) {
      const { end } = await deployHello(host, life, { isAlone: true, greeting });
      assert.equal(end?.problem?.code, "AGENT_ROLLED_BACK", greeting);
    }
    await host.clock.advance(30_000);
    assert.deepEqual(greetings(host), ["hello"]);
    await life.stop();
  });
});
