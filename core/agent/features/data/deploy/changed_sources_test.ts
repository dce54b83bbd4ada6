import { deepEqual, equal } from "node:assert/strict";
import { SimulatedHost } from "../../../../../tests/support/simulation/simulated_host.ts";
import {
  deployHello,
  helloRef,
  helloRequest,
} from "../../../../../tests/support/simulation/simulated_service.ts";

const options = { isAlone: true, content: "data" } as const;

Deno.test("deploy() refuses to change a directory's disk while programs write to it", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const { clock, machine } = host;
  const { services } = life.agent.handlers;
  await deployHello(host, life, { ...options, disk: "/dev/sdb1" });
  const running = machine.running();
  equal(running.length, 1);
  const other = helloRequest({ ...options, disk: "/dev/sdc1" });
  const { problems } = await clock.run(services.plan(other));
  deepEqual(problems.map(({ code, severity }) => [code, severity]), [["PLAN_SOURCE", "error"]]);
  equal((await clock.run(services.deploy(other))).changed, false);
  deepEqual(machine.running(), running);
  await clock.run(services.stop(helloRef, {}));
  await clock.advance(5_000);
  deepEqual((await clock.run(services.deploy(other))).changed, true);
  await life.stop();
});

Deno.test("deploy() refuses to unmount a disk while programs write to it", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const { clock, machine } = host;
  const { services } = life.agent.handlers;
  await deployHello(host, life, { ...options, disk: "/dev/sdb1" });
  const running = machine.running();
  const { changed, problems } = await clock.run(services.deploy(helloRequest(options)));
  deepEqual(problems.map(({ code }) => code), ["PLAN_SOURCE"]);
  equal(changed, false);
  deepEqual(machine.running(), running);
  await life.stop();
});
