import assert from "node:assert/strict";
import { deployHello } from "../support/simulation/simulated_service.ts";
import { SimulatedHost } from "../support/simulation/simulated_host.ts";
import type { JsonObject } from "../../core/base/mod.ts";

Deno.test("deploy() reports a full local disk, and continues automatically when space is available", async () => {
  const host = await SimulatedHost.seeded({});
  const failuresMax = 12;
  const life = await host.start({
    rules: [{
      operations: ["append", "writeNew", "makeDirectory"],
      subject: /\/own\/ledger\//,
      times: failuresMax,
      fault: { fail: "ENOSPC" },
    }],
  });
  const { end } = await deployHello(host, life);
  assert.equal(end?.kind, "failed", JSON.stringify(end));
  assert.match(end!.problem!.what, /^Cannot update the ledger/);
  const { handlers } = life.agent;
  const why = await host.clock.run(handlers.why("hello", "default"));
  assert.match(
    why.lines.join("\n"),
    /-0 is failed: cannot update the ledger.*the file system is full/,
  );
  await host.clock.advance(10 * 60_000);
  const [{ phase }] = await host.clock.run(handlers.services.list());
  assert.equal(phase, "ready");
  await life.stop();
});

Deno.test("new instances wait while the full disk prevents recording them, and existing instances are still reconciled", async () => {
  const host = await SimulatedHost.seeded({});
  const running = () => host.machine.running().map(({ argv }) => argv[0]).sort();
  const first = await host.start();
  await deployHello(host, first);
  await first.stop();
  assert.deepEqual(running(), ["client", "web"]);

  const subject = /\/own\/placements\//;
  const full = await host.start({
    rules: [{ operations: ["writeNew"], subject, fault: { fail: "ENOSPC" } }],
  });
  const policies = [
    policy("Redundancy", ["web"], { min: 2, max: 2 }),
    policy("Update", ["web", "http"], { rollback: false }),
  ];
  await deployHello(host, full, { policies });
  host.machine.exit(host.machine.running().find(({ argv }) => argv[0] === "web")!, 1);
  await host.clock.advance(60_000);
  assert.deepEqual(running(), ["client", "web"]);
  const why = await host.clock.run(full.agent.handlers.why("hello", "default"));
  assert.match(why.lines.join("\n"), /-1 is failed: .*the file system is full/);
  await full.stop();

  const roomy = await host.start();
  await host.clock.advance(60_000);
  assert.deepEqual(running(), ["client", "web", "web"]);
  await roomy.stop();
});

function policy(type: string, targets: string[], properties: JsonObject) {
  return { name: type, types: [`org.khutulun:1.0::${type}`], properties, targets };
}
