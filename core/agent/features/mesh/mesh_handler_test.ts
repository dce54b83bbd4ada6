import assert from "node:assert/strict";
import {
  deleteHello,
  deployHello,
  follow,
  helloRef,
} from "../../../../tests/support/simulation/simulated_service.ts";
import {
  type AgentProcess,
  SimulatedHost,
} from "../../../../tests/support/simulation/simulated_host.ts";
import { ProblemError } from "../../../base/mod.ts";
import type { Proposal } from "../../../mesh/mod.ts";
import { ProposalRefused } from "../../engine/deploy/proposal_refused.ts";
import { client, greet, request } from "../../../../tests/support/fixtures/self_modifying_hello.ts";
import { testSize } from "../../../../tests/support/test_size.ts";

async function deployed(): Promise<{ host: SimulatedHost; life: AgentProcess }> {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  await settle(host, life, () => life.agent.handlers.services.deploy(request()));
  return { host, life };
}

function settle<T extends { readonly generation: number }>(
  { clock }: SimulatedHost,
  { agent: { handlers } }: AgentProcess,
  work: () => Promise<T>,
): Promise<T> {
  return clock.run((async () => {
    const answer = await work();
    assert.equal((await follow(handlers, answer.generation))?.kind, "settled");
    return answer;
  })());
}

function greeting({ machine }: SimulatedHost): string | undefined {
  return machine.running().find(({ argv }) => argv[0] === "web")?.env.GREETING;
}

async function refusal({ clock }: SimulatedHost, work: Promise<unknown>) {
  const error = await clock.run(work.then(() => undefined, (error) => error));
  assert.ok(error instanceof ProposalRefused, String(error));
  const { problem: { code }, ...rest } = error.refusal;
  return { code, ...rest };
}

Deno.test("propose() changes the instance's service, and history and events record the author and reason", async () => {
  const { host, life } = await deployed();
  const { mesh, handlers } = life.agent;
  const answer = await settle(host, life, () => mesh.propose(client, greet("hello", "good night")));
  assert.equal(answer.generation, 2);
  assert.match(answer.changes.join("\n"), /^web-0 changes: property "environment\.GREETING"/);
  assert.equal(greeting(host), "good night");
  const [, request] = await host.clock.run(handlers.services.history(helloRef));
  assert.deepEqual([request.by, request.why, request.changes], [
    "hello/client-0",
    "it is late",
    ['input greeting: "hello" → "good night"'],
  ]);
  const events = await host.clock.run(handlers.events({ ref: helloRef }));
  const told = events.filter(({ item, type }) => item === undefined && type === "changed");
  assert.deepEqual(told.map(({ message }) => message), [
    'hello/client-0 changed "greeting": it is late (generation 2): changes 1 of 4 instances',
  ]);
  await life.stop();
});

Deno.test("propose() writes nothing in a dry run or if no value changes", async () => {
  const { host, life } = await deployed();
  const { mesh, handlers } = life.agent;
  const run = (proposal: Proposal, dryRun = false) =>
    host.clock.run(mesh.propose(client, proposal, { dryRun }));
  const planned = await run(greet("hello", "good night"), true);
  assert.deepEqual([planned.generation, planned.changes.length], [1, 1]);
  assert.deepEqual(await run(greet("hello", "hello")), { generation: 1, changes: [] });
  assert.equal((await host.clock.run(handlers.services.history(helloRef))).length, 1);
  await life.stop();
});

Deno.test("propose() rejects an instance that is unauthorized, stopping or rate-limited", async () => {
  const { host, life } = await deployed();
  const { mesh, handlers } = life.agent;
  const refused = (instance: string, proposal: Proposal) =>
    refusal(host, mesh.propose({ ...client, instance }, proposal));
  const late = greet("hello", "good night");
  assert.deepEqual(await refused("web-0", late), { code: "MESH_NOT_ALLOWED" });
  assert.deepEqual(await refused("client-7", late), { code: "MESH_NOT_ALLOWED" });
  assert.deepEqual(await refused("client-0", greet("good day", "good night")), {
    code: "MESH_CONFLICT",
    inputs: { greeting: "hello" },
  });
  await settle(host, life, () => mesh.propose(client, late));
  const again = greet("good night", "good morning");
  const { code, retryAfterMs } = await refused("client-0", again);
  assert.equal(code, "MESH_TOO_SOON");
  await host.clock.advance(retryAfterMs!);
  assert.equal((await settle(host, life, () => mesh.propose(client, again))).generation, 3);
  await host.clock.run(handlers.services.stop(helloRef, { instances: ["client-0"] }));
  await host.clock.advance(60_000);
  assert.deepEqual(await refused("client-0", greet("good morning", "hello")), {
    code: "MESH_NOT_ALLOWED",
  });
  await life.stop();
});

Deno.test("propose() applies to the newest request, and succeeds despite concurrent writes", async () => {
  const { host, life } = await deployed();
  const { mesh, handlers } = life.agent;
  const rule = { operations: ["link"], subject: /\/clout\.2\b/, times: 1 };
  life.faults.add({ ...rule, fault: { fail: "EEXIST" } });
  const [{ generation }] = await host.clock.run(Promise.all([
    mesh.propose(client, greet("hello", "good night")),
    handlers.services.deploy({ ref: helloRef, inputs: { size: "2" } }),
  ]));
  assert.ok(generation > 1);
  await host.clock.advance(30_000);
  assert.equal(greeting(host), "good night");
  const { inputs } = await host.clock.run(handlers.services.get(helloRef));
  assert.deepEqual(inputs, { greeting: "good night", size: "2" });
  await life.stop();
});

Deno.test("propose() is not rate-limited after a user's change", async () => {
  const { host, life } = await deployed();
  const { mesh, handlers } = life.agent;
  const asked = { ref: helloRef, inputs: { greeting: "good day" }, by: "admin:ada" };
  await settle(host, life, () => handlers.services.deploy(asked));
  const { code, inputs } = await refusal(host, mesh.propose(client, greet("hello", "good night")));
  assert.deepEqual([code, inputs], ["MESH_CONFLICT", { greeting: "good day" }]);
  await settle(host, life, () => mesh.propose(client, greet("good day", "good night")));
  assert.equal(greeting(host), "good night");
  await life.stop();
});

Deno.test("two competing instances change their service at most 12 times an hour, even if the agent restarts", async () => {
  const host = await SimulatedHost.seeded();
  let life = await host.start();
  const both = request({}, { targets: ["client", "web"] });
  await settle(host, life, () => life.agent.handlers.services.deploy(both));
  const changes: number[] = [];
  let now = "hello";
  for (let second = 0; second < 3_600; second += 15) {
    for (const [instance, wanted] of [["client-0", "good night"], ["web-0", "hello"]]) {
      const proposal = greet(now, wanted);
      const asked = life.agent.mesh.propose({ ...helloRef, instance }, proposal);
      const { generation } = await host.clock.run(asked.catch(() => ({ generation: 0 })));
      if (generation === 0 || now === wanted) continue;
      changes.push(second);
      now = wanted;
    }
    if (second === 1_800) {
      await life.stop();
      life = await host.start();
    }
    await host.clock.advance(15_000);
  }
  assert.ok(changes.length <= 12 && changes.length >= 5, `they change it after s: ${changes}`);
  await life.stop();
});

Deno.test("why() names the writers that undo each other's input changes, until the conflict ends", async () => {
  const { host, life } = await deployed();
  const { mesh, handlers } = life.agent;
  const lines = async () =>
    (await host.clock.run(handlers.why("hello", "default"))).lines.join("\n");
  const ask = (greeting: string) =>
    settle(
      host,
      life,
      () => handlers.services.deploy({ ref: helloRef, inputs: { greeting }, by: "admin:ada" }),
    );
  for (let round = 0; round < 2; round++) {
    await host.clock.advance(900_000);
    await settle(host, life, () => mesh.propose(client, greet("hello", "good night")));
    await ask("hello");
  }
  assert.match(
    await lines(),
    /"greeting" keeps being changed back and forth, most recently at \S+: admin:ada wants "hello", hello\/client-0 wants "good night"$/m,
  );
  await ask("good day");
  assert.doesNotMatch(await lines(), /back and forth/);
  await life.stop();
});

Deno.test("self() and watch() show an instance the targets of its relationships", async () => {
  const { host, life } = await deployed();
  const { mesh } = life.agent;
  const { inputs, self, to } = await host.clock.run(mesh.self(client));
  assert.deepEqual([inputs.greeting, self.host], ["hello", "alpha"]);
  assert.deepEqual(to.web.map(({ instance, phase }) => [instance, phase]), [["web-0", "ready"]]);
  const ended = new AbortController();
  const seen: unknown[] = [];
  const watching = (async () => {
    for await (const { inputs } of mesh.watch(client, ended.signal)) seen.push(inputs.greeting);
  })();
  await host.clock.advance(20_000);
  await settle(host, life, () => mesh.propose(client, greet("hello", "good night")));
  await host.clock.advance(20_000);
  ended.abort();
  await host.clock.run(watching);
  assert.deepEqual([...new Set(seen)], ["hello", "good night"]);
  await life.stop();
});

Deno.test("report() publishes an instance's attributes, and they survive an agent restart", async () => {
  const { host, life } = await deployed();
  const loadIn = async ({ agent: { mesh } }: AgentProcess) =>
    (await host.clock.run(mesh.self(client))).to.web[0].attributes.load;
  const web = { ...client, instance: "web-0" };
  const writes = () => life.faults.effects.filter((each) => each.includes("reported/alpha")).length;
  for (const load of [0.1, 0.2, 0.3, 0.4]) {
    await host.clock.run(life.agent.mesh.report(web, { load }));
    assert.equal(await loadIn(life), load);
    await host.clock.advance(100);
  }
  const first = writes();
  await host.clock.advance(60_000);
  assert.equal(writes(), 2 * first);
  const port = { ...client, instance: "http-0" };
  await host.clock.run(life.agent.mesh.report(port, { port: "1" }));
  const { attributes } = (await host.clock.run(life.agent.mesh.self(port))).self;
  assert.notEqual(attributes.port, "1", "what its host has observed cannot be told otherwise");
  const many = Object.fromEntries(Array.from({ length: 33 }, (_, index) => [`a${index}`, 1]));
  for (const wrong of [many, { text: "x".repeat(5_000) }]) {
    const error = await host.clock.run(life.agent.mesh.report(web, wrong).catch((error) => error));
    assert.equal(error.problem?.code, "MESH_TOO_MUCH");
  }
  await life.stop();
  const next = await host.start();
  assert.equal(await loadIn(next), 0.4);
  await next.stop();
});

Deno.test("report() writes unchanged attributes again after the service is deleted and redeployed", async () => {
  const { host, life } = await deployed();
  const { mesh, handlers } = life.agent;
  const report = async () => {
    await host.clock.run(mesh.report(client, { load: 0 }));
    await host.clock.advance(10_000);
    return Object.keys(host.files()).filter((path) => path.includes("/reported/"));
  };
  const written = await report();
  assert.equal(written.length, 1);
  await deleteHello(host, life);
  await settle(host, life, () => handlers.services.deploy(request()));
  assert.deepEqual(await report(), written);
  await life.stop();
});

Deno.test("report() replaces a damaged report file, and views ignore the damaged file", async () => {
  const { host, life } = await deployed();
  const { mesh } = life.agent;
  const report = async (load: number) => {
    await host.clock.run(mesh.report(client, { load }));
    await host.clock.advance(10_000);
  };
  await report(1);
  const [path] = Object.keys(host.files()).filter((each) => each.includes("/reported/"));
  host.machine.disk.remove(path);
  host.machine.disk.writeNew(path, new TextEncoder().encode("damaged"), 0o644);
  const loadSeen = async () => (await host.clock.run(mesh.self(client))).self.attributes.load;
  assert.equal(await loadSeen(), undefined);
  await report(2);
  assert.match(host.files()[path], /load: 2/);
  assert.equal(await loadSeen(), 2);
  await life.stop();
});

Deno.test("an instance that needs a mesh socket receives its path, and the socket is open while the instance runs", async () => {
  const host = await SimulatedHost.seeded();
  const doors = new Map<string, string>();
  Object.assign(host.options, {
    doors: () => ({
      open: (path: string, { instance }: { instance: string }) =>
        Promise.resolve(void doors.set(path, instance)),
      close: (path: string) => Promise.resolve(void doors.delete(path)),
    }),
  });
  const life = await host.start();
  await deployHello(host, life, { properties: { mesh: true } });
  const path = "/run/khutulun/mesh/khutulun.hello.web-0/socket";
  assert.deepEqual([...doors], [[path, "web-0"]]);
  const [web, other] = host.machine.running();
  assert.deepEqual([web.env.KHUTULUN_MESH, other.env.KHUTULUN_MESH], [path, undefined]);
  assert.equal((await deleteHello(host, life)).end?.kind, "settled");
  assert.deepEqual([...doors], []);
  await life.stop();
});

Deno.test("deploy() keeps inputs that an instance has set, unless the user or the template overrides them", async () => {
  const { host, life } = await deployed();
  const { mesh, handlers } = life.agent;
  await settle(host, life, () => mesh.propose(client, greet("hello", "good night")));
  const deploy = async (again: ReturnType<typeof request>, greeting?: string) => {
    const { size } = again.inputs;
    const inputs = { size, ...(greeting !== undefined && { greeting }) };
    const work = () => handlers.services.deploy({ ...again, inputs });
    const { problems } = await settle(host, life, work);
    return problems.filter(({ code }) => code === "PLAN_INPUT_KEPT").map(({ what, why }) =>
      `${what}: ${why}`
    );
  };
  const kept = ['Input "greeting" stays "good night": hello/client-0 has set it'];
  assert.deepEqual(await deploy(request({ size: "2" })), kept);
  assert.equal(greeting(host), "good night");
  assert.deepEqual(await deploy(request({ size: "2" })), kept);
  assert.deepEqual(await deploy(request({ size: "2" }, { allowed: [] })), []);
  assert.equal(greeting(host), "");
  await settle(host, life, () => handlers.services.deploy(request()));
  await host.clock.advance(60_000);
  await settle(host, life, () => mesh.propose(client, greet("hello", "good night")));
  assert.deepEqual(await deploy(request(), "good day"), []);
  assert.deepEqual(await deploy(request()), []);
  assert.equal(greeting(host), "");
  await life.stop();
});

Deno.test("rollback() undoes user requests, and keeps inputs that an instance has set", async () => {
  const { host, life } = await deployed();
  const { mesh, handlers } = life.agent;
  await settle(host, life, () => handlers.services.deploy(request({ size: "2" })));
  await settle(host, life, () => mesh.propose(client, greet("hello", "good night")));
  for (const to of [undefined, 1, 1]) {
    const answer = await settle(host, life, () => handlers.services.rollback(helloRef, { to }));
    assert.deepEqual([answer.request, answer.generation], [1, 4]);
    const { inputs } = await host.clock.run(handlers.services.get(helloRef));
    assert.deepEqual(inputs, { greeting: "good night", size: "1" });
  }
  await life.stop();
});

Deno.test("rollback() lists the inputs that it keeps if only instances have made changes", async () => {
  const { host, life } = await deployed();
  const { mesh, handlers } = life.agent;
  await settle(host, life, () => mesh.propose(client, greet("hello", "good night")));
  const answer = handlers.services.rollback(helloRef, {}).catch(({ problem }) => problem);
  const { why } = await host.clock.run(answer);
  assert.equal(why, 'A rollback keeps the inputs that instances have set: "greeting"');
  await life.stop();
});

Deno.test("an acknowledged proposal survives an agent crash at any point", async () => {
  const { host, life } = await deployed();
  await life.stop();
  let value = "hello";
  for (let effect = 1, isOver = false; !isOver; effect += testSize({ sample: 7, full: 3 })) {
    const next = `greeting ${effect}`;
    let answered: number | undefined;
    const { faults } = await host.die({ effect, moment: "after" }, async ({ mesh }) => {
      answered = (await mesh.propose(client, greet(value, next))).generation;
    });
    isOver = !faults.isStopped;
    const after = await host.start();
    await host.clock.advance(15_000);
    const { mesh } = after.agent;
    // A program that got no response retries, and the retry must succeed.
    const said = await host.clock.run(mesh.propose(client, greet(value, next)))
      .catch((error) => error);
    assert.ok(!(said instanceof ProblemError), `${effect}: ${said}`);
    if (answered !== undefined) assert.deepEqual(said, { generation: answered, changes: [] });
    await host.clock.advance(700_000);
    assert.equal(greeting(host), next, `killed after effect ${effect}`);
    await after.stop();
    value = next;
  }
});
