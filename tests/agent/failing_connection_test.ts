import assert from "node:assert/strict";
import { models } from "../support/plugins/model_plugins.ts";
import { SimulatedHost } from "../support/simulation/simulated_host.ts";
import { deployAndFollow } from "../support/simulation/simulated_service.ts";
import type { PluginModel } from "../../core/sim/mod.ts";

/** A TCP plugin that fails to find the target port of every connection. */
const blind: PluginModel = async (request, host) => {
  const { items } = await models.tcp(request, host);
  const edges = new Set(request.items.filter(({ kind }) => kind === "edge").map(({ id }) => id));
  const failed = { phase: "failed", why: "web-0 reserves no port" } as const;
  return { items: items.map((each) => edges.has(each.id) ? { id: each.id, ...failed } : each) };
};

Deno.test("a failing connection keeps reporting its own cause instead of a process exit", async () => {
  const host = await SimulatedHost.seeded({}, { tcp: blind });
  const life = await host.start();
  void deployAndFollow(life.agent);
  const told = new Set<string | undefined>();
  for (let tenths = 0; tenths < 100; tenths++) {
    await host.clock.advance(100);
    // Trigger another reconcile of the service.
    if (tenths % 30 === 29) {
      for (const each of host.machine.running()) host.machine.exit(each, 1);
    }
    const observed = host.files()["/state/namespaces/default/service/hello/observed/alpha.yaml"];
    told.add(observed?.match(/client-0\.connection\.0\n +phase: failed\n +why: (.*)/)?.[1]);
  }
  assert.deepEqual(told, new Set([undefined, "web-0 reserves no port"]));
  await life.stop();
});
