/**
 * Fault sweep for a template change that drops a running program's data directory. Wherever the agent is killed, the
 * directory must be set aside only after the program has restarted without it.
 */
import assert from "node:assert/strict";
import type { Agent } from "../../core/agent/mod.ts";
import type { Json } from "../../core/base/mod.ts";
import { helloGraph } from "../support/fixtures/hello_graph.ts";
import { IncludedPluginsHost } from "../support/simulation/included_plugins_host.ts";
import { SimulatedHost, uploadOf } from "../support/simulation/simulated_host.ts";
import { deployAndFollow, follow, helloRef } from "../support/simulation/simulated_service.ts";

const site = "/own/data/khutulun.hello.site-0";

/** Matches the agent's side effects on the host, excluding writes to the agent's private files. */
const changes = /^(run systemctl|spawnDetached|end|\w+ \/(own\/data|etc\/systemd)\/)/;

/** Returns the graph with only the web server, without its directory. */
function withoutSite(policies: Json = []) {
  const graph = JSON.parse(helloGraph({ isAlone: true, policies }));
  const web = graph.vertexes.find(({ name }: { name: string }) => name === "web");
  web.edges = web.edges.filter(({ name }: { name: string }) => name !== "directory");
  delete web.properties.environment.SITE;
  graph.vertexes = graph.vertexes.filter(({ name }: { name: string }) => name !== "site");
  const files = { "service.yaml": JSON.stringify(graph), "serve.sh": "#!/bin/sh\n" };
  return { ref: helloRef, template: { upload: uploadOf(files) } };
}

async function drop({ handlers }: Agent): Promise<void> {
  const { generation, problems } = await handlers.services.deploy({
    ...withoutSite(),
    confirm: true,
  });
  assert.deepEqual(problems.filter(({ code }) => code !== "PLAN_DATA_EMPTY"), []);
  const end = await follow(handlers, generation);
  assert.equal(end?.kind, "settled", JSON.stringify(end));
}

async function begin(host: SimulatedHost): Promise<SimulatedHost> {
  const life = await host.start();
  const { end } = await host.clock.run(
    deployAndFollow(life.agent, { isAlone: true, content: "data" }),
  );
  assert.equal(end?.kind, "settled", JSON.stringify(end));
  await life.stop();
  host.machine.disk.writeNew(`${site}/written`, new TextEncoder().encode("much"), 0o644);
  return host;
}

/** Asserts that the data directory of every running program exists. */
function checkUsed({ machine }: SimulatedHost, where: string): void {
  for (const { env } of machine.running()) {
    const isThere = env.SITE === undefined || machine.disk.find(env.SITE);
    assert.ok(isThere, `${where}: ${env.SITE} is gone, and its program runs on`);
  }
}

async function sweepCrashes(seeded: () => Promise<SimulatedHost>): Promise<void> {
  const whole = await begin(await seeded());
  const life = await whole.start();
  await whole.clock.run(drop(life.agent));
  await life.stop();
  checkDropped(whole, "not killed");
  const { effects } = life.faults;
  let kills = 0;
  for (const [index, each] of effects.entries()) {
    if (!changes.test(each)) continue;
    const host = await begin(await seeded());
    const { faults, where } = await host.die({ effect: index + 1, moment: "after" }, drop);
    checkUsed(host, where);
    if (!faults.isStopped) continue;
    kills++;
    const next = await host.start();
    await host.clock.run(drop(next.agent));
    await next.stop();
    checkDropped(host, where);
  }
  assert.ok(kills > 3, `${kills} kills`);
}

function checkDropped(host: SimulatedHost, where: string): void {
  const running = host.machine.running();
  assert.deepEqual(running.map(({ env }) => env.SITE), [undefined], where);
  assert.equal(host.machine.disk.find(site), undefined, where);
  const kept = Object.keys(host.files()).filter((path) => path.endsWith("/written"));
  assert.equal(kept.length, 1, where);
}

Deno.test("a dropped directory stays until its program has restarted without it, under systemd", async () => {
  await IncludedPluginsHost.with((seeded) => sweepCrashes(() => seeded()));
});

Deno.test("a dropped directory stays until its program has restarted without it, without systemd", async () => {
  await sweepCrashes(() => SimulatedHost.seeded());
});

Deno.test("a dropped directory stays until the last replica that uses it has restarted without it", async () => {
  const host = await SimulatedHost.seeded();
  const policies = [{
    name: "many",
    types: ["org.khutulun:1.0::Redundancy"],
    properties: { min: 2, max: 3 },
    targets: ["web"],
  }];
  const life = await host.start();
  await host.clock.run(
    deployAndFollow(life.agent, { isAlone: true, content: "data", policies }),
  );
  await host.clock.run(
    life.agent.handlers.services.deploy({ ...withoutSite(policies), confirm: true }),
  );
  const seen = new Set<number>();
  const using = () => host.machine.running().filter(({ env }) => env.SITE !== undefined).length;
  const sites = () => [0, 1, 2].filter((at) => host.machine.disk.find(site.replace("0", `${at}`)));
  for (let tick = 0; tick < 3_000 && sites().length > 0; tick++) {
    seen.add(using());
    await host.clock.advance(20);
    checkUsed(host, `after ${tick} ticks`);
  }
  assert.ok(seen.has(1), "the last copy was awaited");
  assert.deepEqual(sites(), []);
  await life.stop();
});
