import assert from "node:assert/strict";
import { client } from "../support/fixtures/self_modifying_hello.ts";
import { SimulatedHost } from "../support/simulation/simulated_host.ts";
import { helloRef, helloRequest } from "../support/simulation/simulated_service.ts";
import { childServiceSweeps, greetings } from "../support/simulation/child_service_sweeps.ts";
import { clientOf, deployParent, registerSite, site } from "../support/fixtures/tenants.ts";
import { testSize } from "../support/test_size.ts";
import type { Problem } from "../../core/base/mod.ts";
import type { ChildRequest } from "../../core/mesh/mod.ts";

const eve = { namespace: "default", service: "tenant-eve" };

async function withParent() {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  const run = <T>(work: Promise<T>) => host.clock.run(work);
  await run(deployParent(life.agent));
  await host.clock.advance(30_000);
  const { mesh, handlers } = life.agent;
  const put = (service: string, request: ChildRequest, who = client) =>
    run(mesh.deployService(who, service, request));
  const codeOf = (work: Promise<unknown>) =>
    run(work.then(() => undefined, (error) => error.problem?.code ?? error));
  const services = async () => (await run(handlers.services.list())).map(({ ref }) => ref.service);
  return { host, life, mesh, handlers, run, put, codeOf, services };
}

Deno.test("an instance deploys a child service, and list, why, history, events and audit name the parent", async () => {
  const { host, life, mesh, handlers, run, put } = await withParent();
  const planned = await run(
    mesh.deployService(client, "tenant-eve", site("eve"), { dryRun: true }),
  );
  assert.deepEqual([planned.generation, planned.changes.length > 0], [0, true]);
  const made = await put("tenant-eve", site("eve"));
  assert.equal(made.generation, 1);
  assert.ok(made.changes.includes('web-0 is new on host "alpha"'), made.changes.join());
  await host.clock.advance(30_000);
  assert.deepEqual(greetings(host), ["eve", "hello"]);
  assert.deepEqual(await put("tenant-eve", site("eve")), { generation: 1, changes: [] });

  const by = "hello/client-0";
  const [, child] = await run(handlers.services.list());
  assert.deepEqual(child.parent, { service: "hello", by });
  const { lines } = await run(handlers.why("tenant-eve", "default"));
  assert.match(
    lines.join("\n"),
    /^This is a child service of "hello": hello\/client-0 deployed it$/m,
  );
  const [first] = await run(handlers.services.history(eve));
  assert.deepEqual([first.by, first.why], [by, "a new customer"]);
  const events = await run(handlers.events({ ref: eve }));
  assert.ok(
    events.some(({ message }) =>
      message.startsWith('hello/client-0 deployed child service "tenant-eve": a new customer')
    ),
    events.map(({ message }) => message).join("\n"),
  );
  const view = { service: "tenant-eve", template: "site", inputs: { greeting: "eve" }, by };
  assert.deepEqual(await run(mesh.services(client)), [{ ...view, generation: 1, phase: "ready" }]);

  await run(mesh.deleteService(client, "tenant-eve", { why: "it has left" }));
  await host.clock.advance(30_000);
  assert.deepEqual(await run(mesh.services(client)), []);
  assert.deepEqual(greetings(host), ["hello"]);
  const gone = await run(mesh.deleteService(client, "tenant-eve"));
  assert.deepEqual(gone, { generation: 0, changes: [] });
  await life.stop();
});

Deno.test("an instance can deploy only the templates that its policy allows, and cannot change unrelated services", async () => {
  const { life, mesh, handlers, run, put, codeOf, services } = await withParent();
  const asks = (service: string, request: ChildRequest, who = client) =>
    codeOf(mesh.deployService(who, service, request));
  assert.equal(await asks("other", site("eve", { template: "shop" })), "MESH_NOT_ALLOWED");
  const web = { ...client, instance: "web-0" };
  assert.equal(await asks("other", site("eve"), web), "MESH_NOT_ALLOWED");
  assert.equal(await asks("Not a name", site("eve")), "AGENT_NAME_INVALID");
  await run(
    handlers.services.deploy({ ref: { ...helloRef, service: "bank" }, template: { name: "site" } }),
  );
  for (const service of ["bank", "hello"]) {
    assert.equal(await asks(service, site("eve")), "MESH_CONFLICT");
    assert.equal(await codeOf(mesh.deleteService(client, service)), "MESH_NOT_ALLOWED");
  }
  await put("tenant-eve", site("eve"));
  await put("below", site("below"), clientOf("tenant-eve"));
  assert.equal(await asks("lowest", site("x"), clientOf("below")), "MESH_NOT_ALLOWED");
  // A parent cannot change its grandchildren.
  assert.equal(await asks("below", site("mine")), "MESH_CONFLICT");
  assert.equal(await codeOf(mesh.deleteService(client, "below")), "MESH_NOT_ALLOWED");
  assert.deepEqual(await services(), ["bank", "below", "hello", "tenant-eve"]);
  await life.stop();
});

Deno.test("repeating a child request does not undo a user's change to the child", async () => {
  const { host, life, mesh, handlers, run, put, codeOf } = await withParent();
  await put("tenant-eve", site("eve"));
  await host.clock.advance(20_000);
  const inputs = async () => (await run(handlers.services.get(eve))).inputs;
  const other = { ref: eve, template: { name: "site" }, inputs: { greeting: "mine" } };
  const isWarned = ({ problems }: { readonly problems: readonly Problem[] }) =>
    problems.some(({ code, severity }) => code === "AGENT_CHILD_SERVICE" && severity === "warning");
  assert.ok(isWarned(await run(handlers.services.plan(other))));
  const changed = { ref: eve, inputs: { greeting: "by hand" } };
  assert.ok(!isWarned(await run(handlers.services.deploy(changed))));
  assert.deepEqual(await put("tenant-eve", site("eve")), { generation: 2, changes: [] });
  await put("tenant-eve", site("eve", { inputs: { greeting: "eve", size: "2" } }));
  assert.deepEqual(await inputs(), { greeting: "by hand", size: "2" });
  const soon = mesh.deployService(client, "tenant-eve", site("adam"));
  assert.equal(await codeOf(soon), "MESH_TOO_SOON");
  await host.clock.advance(20_000);
  await put("tenant-eve", site("adam"));
  assert.deepEqual(await inputs(), { greeting: "adam" });
  // The template's name resolves to the newly registered version.
  await host.clock.advance(20_000);
  await run(registerSite(life.agent, "second"));
  assert.equal((await put("tenant-eve", site("adam"))).generation, 5);
  await run(handlers.services.delete(eve, {}));
  await host.clock.advance(20_000);
  assert.deepEqual(greetings(host), ["hello"]);
  await life.stop();
});

Deno.test("repeating a child request that was rolled back retries it after the rate limit", async () => {
  const { host, life, mesh, handlers, run, put, codeOf } = await withParent();
  await put("tenant-eve", site("eve"));
  await host.clock.advance(30_000);
  await put("tenant-eve", site("adam"));
  for (let ms = 0; ms < 10_000; ms += 50) {
    const updated = host.machine.running().find(({ env }) => env.GREETING === "adam");
    if (updated) host.machine.exit(updated);
    await host.clock.advance(50);
  }
  assert.deepEqual((await run(handlers.services.get(eve))).inputs, { greeting: "eve" });
  const soon = mesh.deployService(client, "tenant-eve", site("adam"));
  assert.equal(await codeOf(soon), "MESH_TOO_SOON");
  await host.clock.advance(600_000);
  assert.equal((await put("tenant-eve", site("adam"))).generation, 4);
  await host.clock.advance(30_000);
  assert.deepEqual(greetings(host), ["adam", "hello"]);
  await life.stop();
});

Deno.test("children are deleted with their parent, and are not restored when the parent is redeployed", async () => {
  const { host, life, handlers, run, put, services } = await withParent();
  await put("tenant-eve", site("eve"));
  await put("below", site("below"), clientOf("tenant-eve"));
  await host.clock.advance(20_000);
  await run(handlers.services.delete(helloRef, {}));
  await run(deployParent(life.agent));
  await host.clock.advance(60_000);
  assert.deepEqual(await services(), ["hello"]);
  assert.deepEqual(greetings(host), ["hello"]);
  await life.stop();
});

Deno.test("children are deleted with their parent even if its current template allows no children", async () => {
  const { host, life, handlers, run, put, services } = await withParent();
  await put("tenant-eve", site("eve"));
  await host.clock.advance(20_000);
  await run(handlers.services.deploy(helloRequest()));
  await host.clock.advance(20_000);
  const { problems } = await run(handlers.services.delete(helloRef, {}));
  assert.deepEqual(problems.map(({ code }) => code), ["AGENT_CHILDREN_DELETED"]);
  await run(deployParent(life.agent));
  await host.clock.advance(60_000);
  assert.deepEqual(await services(), ["hello"]);
  await life.stop();
});

for (const [title, walk] of Object.entries(childServiceSweeps)) {
  Deno.test(title, () => walk(testSize({ sample: 9, full: 1 })));
}
