import assert from "node:assert/strict";
import { models } from "../support/plugins/model_plugins.ts";
import { SimulatedHost } from "../support/simulation/simulated_host.ts";
import {
  deleteHello,
  deployHello,
  follow,
  helloRef,
} from "../support/simulation/simulated_service.ts";
import type { ItemResponse } from "../../core/plugin/mod.ts";
import type { PluginModel } from "../../core/sim/mod.ts";

Deno.test("a stuck service deletion reports which plugin fails to remove its item, and the plugin's response", async () => {
  let answer: Omit<ItemResponse, "id"> = { phase: "stopped", owned: ["directory:/site"] };
  const directory: PluginModel = (request, host) =>
    request.verb === "remove" && answer.phase !== "absent"
      ? { items: request.items.map(({ id }) => ({ id, ...answer })) }
      : models.directory(request, host);
  const host = await SimulatedHost.seeded({}, { directory });
  const life = await host.start();
  assert.ok(host.machine.disk.stat("/own/data"), "plugins may make directories in it");
  await deployHello(host, life);
  const { end } = await deleteHello(host, life);
  const { problem } = end!;
  assert.deepEqual([end!.kind, problem?.code], ["failed", "AGENT_NEVER_DONE"]);
  assert.match(problem!.what, /^Plugin "directory" does not finish the removal of "site-0"$/);
  assert.match(problem!.why!, /phase is "stopped" and that "site-0" still owns directory:\/site$/);
  const { lines } = await host.clock.run(life.agent.handlers.why("hello", "default"));
  assert.match(lines.join("\n"), /not removed .*: plugin "directory" does not finish/);
  // Once fixed, the plugin completes the removal.
  answer = { phase: "absent" };
  await host.clock.advance(15 * 60_000);
  assert.deepEqual(await host.clock.run(life.agent.handlers.services.list()), []);
  await life.stop();
});

Deno.test("a deletion that a host cannot plan yet is accepted with a warning, and completes later", async () => {
  let isBroken = true;
  const directory: PluginModel = async (request, host) => {
    if (request.verb !== "remove" || !isBroken) return await models.directory(request, host);
    const [{ id: item }] = request.items;
    for (const [key, need] of ["ab", "ba"]) {
      await host("remove_file", {
        step: { key, item, why: key, needs: [need] },
        path: `/own/data/${key}`,
      });
    }
    return { items: [{ id: item, phase: "absent", owned: [] }] };
  };
  const host = await SimulatedHost.seeded({}, { directory });
  const life = await host.start();
  const { handlers } = life.agent;
  await deployHello(host, life);
  const { generation, problems } = await host.clock.run(handlers.services.delete(helloRef, {}));
  assert.deepEqual(problems.map(({ code, severity }) => [code, severity]), [[
    "PLAN_STEP_CYCLE",
    "warning",
  ]]);
  const end = await host.clock.run(follow(handlers, generation));
  assert.deepEqual([end?.kind, end?.problem?.code], ["failed", "PLAN_STEP_CYCLE"]);
  isBroken = false;
  await host.clock.advance(15 * 60_000);
  assert.deepEqual(await host.clock.run(handlers.services.list()), []);
  await life.stop();
});
