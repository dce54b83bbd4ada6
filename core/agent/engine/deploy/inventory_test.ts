import assert from "node:assert/strict";
import { helloRef, helloRequest } from "../../../../tests/support/simulation/simulated_service.ts";
import { SimulatedHost, uploadOf } from "../../../../tests/support/simulation/simulated_host.ts";

const directory = "org.khutulun:1.0::Directory";

Deno.test("takeInventory() counts other services' resource requests against the host's capacity", async () => {
  const host = await SimulatedHost.seeded();
  Object.assign(host.options.facts, { cpus: 2 });
  const life = await host.start();
  const { handlers } = life.agent;
  const deploy = async (service: string, cpus: number) => {
    const request = helloRequest({ properties: { cpus } });
    const answer = await handlers.services.deploy({ ...request, ref: { ...helloRef, service } });
    return answer.problems.map(({ why }) => why);
  };
  assert.deepEqual(await host.clock.run(deploy("one", 1.5)), []);
  assert.deepEqual(await host.clock.run(deploy("two", 1)), [
    "It has 0.5 of the 1 required processors",
  ]);
  assert.deepEqual(await host.clock.run(deploy("three", 0.5)), []);
  assert.deepEqual(await host.clock.run(deploy("one", 1.5)), []);
  await life.stop();
});

Deno.test("plan() scans for listening ports only if the service claims a port", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const { commandLines } = life.processes;
  const isLooking = async (request: ReturnType<typeof helloRequest>) => {
    const before = commandLines.length;
    await host.clock.run(life.agent.handlers.services.plan(request));
    return commandLines.slice(before).some((line) => line.startsWith("ss "));
  };
  const place = { id: "site", name: "site", index: 0, count: 1, types: [directory] };
  const graph = JSON.stringify({ format: 1, policies: [], outputs: {}, vertexes: [place] });
  const upload = uploadOf({ "service.yaml": graph });
  assert.equal(await isLooking(helloRequest()), true);
  assert.equal(await isLooking({ ref: helloRef, template: { upload } }), false);
  await life.stop();
});
