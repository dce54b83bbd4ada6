import { deepEqual, equal } from "node:assert/strict";
import { SimulatedHost } from "../../../../../tests/support/simulation/simulated_host.ts";
import { deployHello, follow } from "../../../../../tests/support/simulation/simulated_service.ts";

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
