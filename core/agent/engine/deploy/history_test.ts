import assert from "node:assert/strict";
import { ProblemError } from "../../../base/mod.ts";
import { helloGraph } from "../../../../tests/support/fixtures/hello_graph.ts";
import {
  deployHello,
  follow,
  helloRef,
} from "../../../../tests/support/simulation/simulated_service.ts";
import {
  type AgentProcess,
  SimulatedHost,
  uploadOf,
} from "../../../../tests/support/simulation/simulated_host.ts";

/** A host on which hello was deployed with each greeting in turn. */
async function hostWith(
  ...greetings: string[]
): Promise<{ host: SimulatedHost; life: AgentProcess }> {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  for (const greeting of greetings) await deployHello(host, life, { greeting });
  return { host, life };
}

function greeting({ machine }: SimulatedHost): string | undefined {
  return machine.running().find(({ argv }) => argv[0] === "web")?.env.GREETING;
}

async function rollBack(host: SimulatedHost, { agent }: AgentProcess, to?: number) {
  return await host.clock.run((async () => {
    const answer = await agent.handlers.services.rollback(helloRef, { to });
    return { answer, end: await follow(agent.handlers, answer.generation) };
  })());
}

function history(host: SimulatedHost, { agent }: AgentProcess) {
  return host.clock.run(agent.handlers.services.history(helloRef));
}

async function problemOf(host: SimulatedHost, work: Promise<unknown>) {
  const error = await host.clock.run(work.then(() => undefined, (error) => error));
  assert.ok(error instanceof ProblemError, String(error));
  return error.problem;
}

Deno.test("history() lists the requests and their changes, and marks the current request", async () => {
  const { host, life } = await hostWith("hello", "good evening");
  const [first, second, ...more] = await history(host, life);
  assert.deepEqual(more, []);
  assert.deepEqual([first.generation, first.isCurrent, first.changes], [1, false, []]);
  assert.deepEqual([second.generation, second.isCurrent], [2, true]);
  assert.match(second.changes.join(), /^template [0-9a-f]{12} → [0-9a-f]{12}$/);
  assert.equal(second.template.name, "hello");
  await life.stop();
});

Deno.test("events name the remote user who requested a change", async () => {
  const { host, life } = await hostWith("hello");
  const { handlers } = life.agent;
  const told = async () => {
    const events = await host.clock.run(handlers.events({ ref: helloRef }));
    return events.filter(({ type }) => type === "changed").map(({ data }) => data?.askedBy);
  };
  await host.clock.run(handlers.services.restart(helloRef, ["web-0"]));
  assert.deepEqual(await told(), [undefined, undefined], "the event's host tells");
  await host.clock.run(handlers.services.restart(helloRef, ["web-0"], { by: "admin:ann" }));
  assert.deepEqual((await told()).slice(2), ["admin:ann", "admin:ann"]);
  await life.stop();
});

Deno.test("rollback() deploys the previous request as a new generation", async () => {
  const { host, life } = await hostWith("hello", "good evening");
  const { answer, end } = await rollBack(host, life);
  assert.deepEqual([answer.changed, answer.request, end?.kind], [true, 1, "settled"]);
  assert.equal(greeting(host), "hello");
  const found = await history(host, life);
  assert.deepEqual(found.map((each) => [each.generation, each.isCurrent]), [
    [1, false],
    [2, false],
    [3, true],
  ]);
  assert.equal(found[2].template.digest, found[0].template.digest);
  await life.stop();
});

Deno.test("a second rollback() goes further back, and never returns to the version that was rolled back", async () => {
  const { host, life } = await hostWith("first", "second", "bad");
  await rollBack(host, life);
  assert.equal(greeting(host), "second");
  await rollBack(host, life);
  assert.equal(greeting(host), "first");
  const { why } = await problemOf(host, life.agent.handlers.services.rollback(helloRef, {}));
  assert.match(why!, /rolled back are skipped, unless you name one with --to/);
  await rollBack(host, life, 3);
  assert.equal(greeting(host), "bad");
  await life.stop();
});

Deno.test("a service keeps running and accepts changes after a delete that failed before its graph", async () => {
  const { host, life } = await hostWith("hello", "good evening");
  const { services, why } = life.agent.handlers;
  const rule = { operations: ["link"], subject: /\/clout\.\d+\b/, times: 2 };
  life.faults.add({ ...rule, fault: { fail: "EIO" } });
  await problemOf(host, services.delete(helloRef, {}));
  await problemOf(host, services.delete(helloRef, {}));
  assert.equal((await host.clock.run(why("hello", "default"))).phase, "ready");
  const { generation } = await host.clock.run(services.restart(helloRef, []));
  assert.equal((await host.clock.run(follow(life.agent.handlers, generation)))?.kind, "settled");
  await rollBack(host, life);
  assert.equal(greeting(host), "hello");
  const deleted = await host.clock.run(services.delete(helloRef, {}));
  await host.clock.run(follow(life.agent.handlers, deleted.generation));
  assert.equal(greeting(host), undefined);
  await life.stop();
});

Deno.test("rollback() completes even if a concurrent write conflicts with its graph", async () => {
  const { host, life } = await hostWith("hello", "good evening");
  const rule = { operations: ["link"], subject: /\/clout\.3\b/, times: 1 };
  life.faults.add({ ...rule, fault: { fail: "EEXIST" } });
  const { answer, end } = await rollBack(host, life);
  assert.deepEqual([answer.changed, end?.kind], [true, "settled"]);
  assert.equal(greeting(host), "hello");
  await life.stop();
});

Deno.test("rollback() restores the named generation, and changes nothing if repeated", async () => {
  const { host, life } = await hostWith("one", "two", "three");
  await rollBack(host, life, 1);
  assert.equal(greeting(host), "one");
  assert.equal((await rollBack(host, life, 1)).answer.changed, false);
  await rollBack(host, life, 3);
  assert.equal(greeting(host), "three");
  await life.stop();
});

Deno.test("rollback() only returns the plan in a dry run", async () => {
  const { host, life } = await hostWith("hello", "good evening");
  const answer = await host.clock.run(
    life.agent.handlers.services.rollback(helloRef, { dryRun: true }),
  );
  assert.equal(answer.changed, false);
  assert.deepEqual(
    answer.plan!.service.changes.filter(({ change }) => change !== "unchanged").map(({ id }) => id),
    ["web-0"],
  );
  assert.ok(answer.plan!.hosts[0].steps.length > 0);
  assert.equal(greeting(host), "good evening");
  assert.equal((await history(host, life)).length, 2);
  await life.stop();
});

Deno.test("rollback() restores the plugin versions of the earlier request", async () => {
  const { host, life } = await hostWith("hello");
  const manifest = "name: extra\nversion: 1.0.0\ncontract: 1\n";
  const files = uploadOf({ "plugin.yaml": manifest, "plugin.wasm": "code" });
  const { handlers } = life.agent;
  await host.clock.run(handlers.packages.register("plugin", files, { namespace: "common" }));
  const types = ["org.khutulun:1.0::Delegation"];
  const policies = [{ name: "using", types, properties: { plugin: "extra" }, targets: [] }];
  await deployHello(host, life, { policies });
  assert.match((await history(host, life))[1].changes.join(), /plugin extra: [0-9a-f]{12}$/);
  await rollBack(host, life);
  assert.match((await history(host, life))[2].changes.join(), /plugin extra: removed$/);
  await life.stop();
});

Deno.test("rollback() reports a generation that does not exist", async () => {
  const { host, life } = await hostWith("hello");
  const { handlers } = life.agent;
  for (const to of [undefined, 7]) {
    const problem = await problemOf(host, handlers.services.rollback(helloRef, { to }));
    assert.equal(problem.code, "AGENT_GENERATION_UNKNOWN");
    assert.match(problem.fix!, /service history hello/);
  }
  const other = { namespace: "default", service: "other" };
  assert.equal(
    (await problemOf(host, handlers.services.rollback(other, {}))).code,
    "AGENT_SERVICE_UNKNOWN",
  );
  await life.stop();
});

Deno.test("rollback() reports that the earlier request's template was removed", async () => {
  const { host, life } = await hostWith();
  const { handlers } = life.agent;
  const run = <T>(work: Promise<T>) => host.clock.run(work);
  const template = uploadOf({ "service.yaml": helloGraph(), "serve.sh": "#!/bin/sh\n" });
  await run(
    handlers.packages.register("template", template, { namespace: "default", name: "first" }),
  );
  await run(handlers.services.deploy({ ref: helloRef, template: { name: "first" } }));
  await deployHello(host, life, { greeting: "good evening" });
  await run(handlers.packages.remove("template", "first", "default"));
  const problem = await problemOf(host, handlers.services.rollback(helloRef, {}));
  assert.equal(problem.code, "AGENT_GENERATION_INCOMPLETE");
  assert.equal(problem.cause?.code, "STATE_PACKAGE_MISSING");
  assert.equal(greeting(host), "good evening");
  await life.stop();
});
