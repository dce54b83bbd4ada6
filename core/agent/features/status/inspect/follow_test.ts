import { deepEqual, equal, notEqual } from "node:assert/strict";
import { SimulatedHost } from "../../../../../tests/support/simulation/simulated_host.ts";
import {
  deployHello,
  follow,
  helloRef,
  helloRequest,
} from "../../../../../tests/support/simulation/simulated_service.ts";

Deno.test("follow() does not report the status from before a power loss as the result", async () => {
  const host = await SimulatedHost.seeded();
  const first = await host.start();
  await deployHello(host, first, {});
  await first.stop();
  host.machine.disk.syncAll();
  host.machine.powerLoss();
  host.machine.boot();

  const life = await host.start();
  const end = (await host.clock.run(follow(life.agent.handlers, 1)))!;
  equal(end.kind === "settled", host.machine.running().length === 2, end.message);

  await host.clock.advance(5_000);
  const recovered = (await host.clock.run(follow(life.agent.handlers, 1)))!;
  deepEqual([recovered.kind, host.machine.running().length], ["settled", 2]);
  await life.stop();
});

async function followSteps(host, { agent }, generation) {
  const all = agent.handlers.services.follow(helloRef, generation, new AbortController().signal);
  return (await host.clock.run(Array.fromAsync(all)))
    .filter(({ kind }) => kind === "step").map(({ message }) => message);
}

async function stepsAfter(delayMs) {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const { generation } = await host.clock.run(life.agent.handlers.services.deploy(helloRequest()));
  if (delayMs > 0) await host.clock.advance(delayMs);
  const first = await followSteps(host, life, generation);
  const second = await followSteps(host, life, generation);
  await life.stop();
  return { first, second };
}

Deno.test("follow() reports once the steps that ended before the client connected", async () => {
  const prompt = await stepsAfter(0);
  notEqual(prompt.first.length, 0);
  deepEqual(prompt.second, []);
  deepEqual(await stepsAfter(3_000), prompt);
});

Deno.test("follow() does not report the steps of a change that ended long ago", async () => {
  deepEqual((await stepsAfter(60_000)).first, []);
});
