import assert from "node:assert/strict";
import { type Life, SimulatedHost } from "../../tests/support/simulated_host.ts";
import {
  deployHello,
  follow,
  helloRef,
  helloRequest,
} from "../../tests/support/simulated_service.ts";
import type { JsonObject } from "../base/mod.ts";
import type { DeployRequest } from "./engine/deploy/requests.ts";

const typed = (name: string) => `org.khutulun:1.0::${name}`;

function policies(update?: JsonObject): JsonObject[] {
  return [
    {
      name: "many",
      types: [typed("Redundancy")],
      properties: { min: 2, max: 3 },
      targets: ["web"],
    },
    {
      name: "answers",
      types: [typed("HealthCheck")],
      properties: { port: "http" },
      targets: ["web"],
    },
    ...(update
      ? [{ name: "calm", types: [typed("Update")], properties: update, targets: ["web"] }]
      : []),
  ];
}

/** A web server that listens a second after its start, and never where it is to greet with "bad". */
async function hostOfGreeters() {
  const host: SimulatedHost = await SimulatedHost.seeded({
    program: (argv, env) => {
      if (argv[0] !== "web" || env.GREETING === "bad") return {};
      const { clock } = host;
      const bornMs = clock.nowMs();
      return {
        get listens() {
          return clock.nowMs() - bornMs >= 1_000 ? [`tcp/${env.PORT}`] : [];
        },
      };
    },
  });
  return host;
}

function greetings({ machine }: SimulatedHost): string[] {
  return machine.running().filter(({ argv }) => argv[0] === "web").map(({ env }) => env.GREETING)
    .sort();
}

/** Runs some work, and returns the fewest web servers that answered at any moment meanwhile. */
async function fewest<T>(
  host: SimulatedHost,
  begin: () => Promise<T>,
): Promise<[number, T]> {
  let isOver = false;
  let least = Infinity;
  const end = begin().finally(() => isOver = true);
  while (!isOver) {
    least = Math.min(least, host.machine.listeners().length);
    await host.clock.advance(20);
  }
  return [least, await end];
}

async function update({ agent: { useCases } }: Life, greeting: string) {
  const { template, inputs } = helloRequest({ greeting, policies: policies({}) });
  const answer = await useCases.services.deploy({ ref: helloRef, template, inputs, update: {} });
  return await follow(useCases, answer.generation);
}

Deno.test("deploy() changes instances in turn where a policy says so, never fewer than the minimum", async () => {
  const host = await hostOfGreeters();
  const life = await host.start();
  await deployHello(host, life, { policies: policies({}) });
  assert.deepEqual(greetings(host), ["hello", "hello", "hello"]);
  const [least, end] = await fewest(host, () => update(life, "hi"));
  assert.equal(end?.kind, "settled", JSON.stringify(end));
  assert.equal(least, 2);
  assert.deepEqual(greetings(host), ["hi", "hi", "hi"]);
  const instances = await host.clock.run(life.agent.useCases.services.instances({}));
  assert.deepEqual([...new Set(instances.map(({ phase }) => phase))], ["ready"]);
  const events = await host.clock.run(life.agent.useCases.events({}));
  const trouble = ["restarted", "repaired", "failed"];
  assert.deepEqual(events.filter(({ type }) => trouble.includes(type)), []);
  await life.stop();
});

Deno.test("deploy() takes an update back that fails, and says why", async () => {
  const host = await hostOfGreeters();
  const life = await host.start();
  const { useCases } = life.agent;
  await deployHello(host, life, { policies: policies({}) });
  const [least, end] = await fewest(host, () => update(life, "bad"));
  assert.equal(end?.kind, "failed");
  assert.equal(end?.problem?.code, "AGENT_ROLLED_BACK");
  assert.match(end!.problem!.why!, /web-0.*connection refused/s);
  assert.equal(least, 2);
  await host.clock.advance(30_000);
  assert.deepEqual(greetings(host), ["hello", "hello", "hello"]);
  const why = await host.clock.run(useCases.why("hello", "default"));
  assert.match(why.lines.join("\n"), /failed and was rolled back\n.*connection refused/);
  assert.equal((await host.clock.run(useCases.services.list()))[0].phase, "ready");
  const events = await host.clock.run(useCases.events({}));
  assert.equal(events.filter(({ type }) => type === "rolled-back").length, 1);

  const [, again] = await fewest(host, () => update(life, "good evening"));
  assert.equal(again?.kind, "settled", JSON.stringify(again));
  assert.deepEqual(greetings(host), Array(3).fill("good evening"));
  assert.match(
    (await host.clock.run(useCases.why("hello", "default"))).lines[0],
    /up to date/,
  );
  await life.stop();
});

Deno.test("deploy() takes an update back whose first instance is ready for a moment and then no longer", async () => {
  const host: SimulatedHost = await SimulatedHost.seeded({
    program: (argv, env) => {
      if (argv[0] !== "web") return {};
      const { clock } = host;
      const bornMs = clock.nowMs();
      return {
        get listens() {
          const ageMs = clock.nowMs() - bornMs;
          return env.GREETING !== "weak" || ageMs < 5_000 ? [`tcp/${env.PORT}`] : [];
        },
      };
    },
  });
  const life = await host.start();
  const { useCases } = life.agent;
  const rules = policies({ pause: "20 s" });
  await deployHello(host, life, { policies: rules });
  const { template } = helloRequest({ greeting: "weak", policies: rules });
  const begin = async () => {
    const { generation } = await useCases.services.deploy({ ref: helloRef, template });
    return await follow(useCases, generation);
  };
  const [least, end] = await fewest(host, begin);
  assert.equal(end?.problem?.code, "AGENT_ROLLED_BACK");
  assert.match(end!.problem!.why!, /web-0.*did not stay ready.*connection refused/s);
  assert.equal(least, 2);
  await host.clock.advance(60_000);
  assert.deepEqual(greetings(host), ["hello", "hello", "hello"]);
  await life.stop();
});

Deno.test("deploy() goes on with an update that another life of the agent has begun", async () => {
  const host = await hostOfGreeters();
  const first = await host.start();
  await deployHello(host, first, { policies: policies({ pause: "10 s" }) });
  const { template } = helloRequest({ greeting: "hi", policies: policies({ pause: "10 s" }) });
  await host.clock.run(first.agent.useCases.services.deploy({ ref: helloRef, template }));
  await host.clock.advance(2_000);
  assert.deepEqual(greetings(host), ["hello", "hello", "hi"]);
  const why = await host.clock.run(first.agent.useCases.why("web-1", "default"));
  assert.match(
    why.lines[0],
    /web-1 is ready in its previous version: it waits for its turn: web-0/,
  );
  first.faults.stop(); // as kill -9
  const second = await host.start();
  const [least] = await fewest(
    host,
    () => second.agent.useCases.status().then(() => host.clock.sleep(60_000)),
  );
  assert.equal(least, 2);
  assert.deepEqual(greetings(host), ["hi", "hi", "hi"]);
  await second.stop();
});

Deno.test("restart() starts instances anew, one of a node at a time", async () => {
  const host = await hostOfGreeters();
  const life = await host.start();
  const { useCases } = life.agent;
  await deployHello(host, life, { policies: policies() });
  const before = host.machine.running();
  const restart = async (instances: string[]) => {
    const answer = await useCases.services.restart(helloRef, instances);
    return await follow(useCases, answer.generation);
  };
  const [, one] = await fewest(host, () => restart(["web-1"]));
  assert.equal(one?.kind, "settled");
  assert.equal(before.filter((each) => !host.machine.isRunning(each)).length, 1);
  const [least, all] = await fewest(host, () => restart([]));
  assert.equal(all?.kind, "settled");
  assert.equal(least, 2);
  assert.deepEqual(before.filter((each) => host.machine.isRunning(each)), []);
  await assert.rejects(host.clock.run(useCases.services.restart(helloRef, ["web-9"])), /web-9/);
  await life.stop();
});

/** Web servers that end two seconds after their start where they are to greet with "weak", or while `isIll()`. */
async function hostOfMortals(isIll: () => boolean = () => false) {
  return await SimulatedHost.seeded({
    program: (argv, { GREETING }) =>
      argv[0] === "web" && (GREETING === "weak" || isIll())
        ? { exitsAfterMs: 2_000, exitCode: 1, output: `no database for ${GREETING}\n` }
        : {},
  });
}

const three = [policies()[0]];

/** Runs some work, and returns the fewest web servers that ran at any moment meanwhile. */
async function fewestRunning<T>(
  host: SimulatedHost,
  begin: () => Promise<T>,
): Promise<[number, T]> {
  let least = greetings(host).length;
  const stop = host.machine.onExit(() => {
    least = Math.min(least, greetings(host).length);
  });
  const result = await host.clock.run(begin());
  stop();
  return [least, result];
}

async function ask({ agent: { useCases } }: Life, request: Partial<DeployRequest>) {
  const answer = await useCases.services.deploy({ ref: helloRef, ...request });
  return await follow(useCases, answer.generation);
}

Deno.test("deploy() stops at the first copy that does not stay up, and takes it back, without any policy", async () => {
  const host = await hostOfMortals();
  const life = await host.start();
  await deployHello(host, life, { policies: three });
  const { template } = helloRequest({ greeting: "weak", policies: three });
  const [least, end] = await fewestRunning(host, () => ask(life, { template }));
  assert.equal(end?.problem?.code, "AGENT_ROLLED_BACK");
  assert.match(end!.problem!.why!, /web-0.*no database for weak/s);
  assert.equal(least, 2);
  await host.clock.advance(10_000);
  assert.deepEqual(greetings(host), ["hello", "hello", "hello"]);
  await life.stop();
});

Deno.test("deploy() leaves what fails as it is where that is asked, and the other copies too", async () => {
  const host = await hostOfMortals();
  const life = await host.start();
  await deployHello(host, life, { policies: three });
  const { template } = helloRequest({ greeting: "weak", policies: three });
  const [least, end] = await fewestRunning(
    host,
    () => ask(life, { template, turns: { rollback: false } }),
  );
  assert.equal(end?.problem?.code, "AGENT_PROCESS_DIED");
  await host.clock.advance(100_000);
  assert.equal(least, 2);
  assert.deepEqual(greetings(host).filter((each) => each !== "weak"), ["hello", "hello"]);
  await life.stop();
});

Deno.test("deploy() starts new copies at once, and waits no longer for them than they take", async () => {
  const host = await hostOfMortals();
  const life = await host.start();
  const beganMs = host.clock.monotonicMs();
  await deployHello(host, life, { policies: three });
  assert.ok(host.clock.monotonicMs() - beganMs < 1_500);
  const starts = host.machine.started.filter(({ argv }) => argv[0] === "web");
  assert.equal(new Set(starts.map(({ startTicks }) => startTicks)).size, 1);
  await life.stop();
});

Deno.test("deploy() says of a new service that it fails where it is to stay up for longer than it does", async () => {
  const host = await hostOfMortals();
  const life = await host.start();
  const { template } = helloRequest({ greeting: "weak" });
  const end = await host.clock.run(ask(life, { template, turns: { minUptimeMs: 3_000 } }));
  assert.equal(end?.problem?.code, "AGENT_PROCESS_DIED", JSON.stringify(end));
  assert.match(end!.problem!.why!, /no database for weak/);
  await life.stop();
});

Deno.test("deploy() waits for nothing where copies need not stay up", async () => {
  const host = await hostOfMortals();
  const life = await host.start();
  await deployHello(host, life, { policies: three });
  const { template } = helloRequest({ greeting: "hi", policies: three });
  const beganMs = host.clock.monotonicMs();
  const turns = { minUptimeMs: 0, parallel: 3 };
  const end = await host.clock.run(ask(life, { template, turns }));
  assert.equal(end?.kind, "settled");
  assert.ok(host.clock.monotonicMs() - beganMs < 1_500);
  await life.stop();
});

Deno.test("deploy() takes nothing back because of copies that are new where none that runs has changed", async () => {
  let isIll = false;
  const host = await hostOfMortals(() => isIll);
  const life = await host.start();
  await deployHello(host, life, { policies: three });
  isIll = true;
  await host.clock.run(ask(life, { scale: { web: 4 } }));
  await host.clock.advance(3_000);
  isIll = false;
  await host.clock.advance(60_000);
  assert.equal(greetings(host).length, 4);
  await life.stop();
});

Deno.test("what was reached once stays as it is asked, whatever fails later", async () => {
  let isIll = false;
  const host = await hostOfMortals(() => isIll);
  const life = await host.start();
  await deployHello(host, life, { policies: three });
  const { template } = helloRequest({ greeting: "hi", policies: three });
  assert.equal((await host.clock.run(ask(life, { template })))?.kind, "settled");
  isIll = true;
  for (const each of host.machine.running()) if (each.argv[0] === "web") host.machine.exit(each, 1);
  await host.clock.advance(60_000);
  assert.equal((await host.clock.run(life.agent.useCases.services.list()))[0].phase, "failed");
  isIll = false;
  await host.clock.advance(120_000);
  assert.deepEqual(greetings(host), ["hi", "hi", "hi"]);
  await life.stop();
});

Deno.test("restart() goes no further than a copy that fails, also once that is well again", async () => {
  let isIll = false;
  const host = await hostOfMortals(() => isIll);
  const life = await host.start();
  const { useCases } = life.agent;
  await deployHello(host, life, { policies: three });
  const before = host.machine.running().filter(({ argv }) => argv[0] === "web");
  isIll = true;
  const [least, end] = await fewestRunning(host, async () => {
    const { generation } = await useCases.services.restart(helloRef, []);
    return await follow(useCases, generation);
  });
  assert.equal(end?.problem?.code, "AGENT_ROLLED_BACK");
  assert.match(end!.problem!.what, /restart of "hello" failed and was stopped/);
  assert.equal(least, 2);
  isIll = false;
  await host.clock.advance(120_000);
  assert.equal(greetings(host).length, 3);
  assert.equal(before.filter((each) => host.machine.isRunning(each)).length, 2);
  assert.equal((await host.clock.run(useCases.services.list()))[0].phase, "ready");
  await life.stop();
});

Deno.test("plan() says of the only copy that it is away while it restarts", async () => {
  const host = await hostOfMortals();
  const life = await host.start();
  await deployHello(host, life);
  const plan = await host.clock.run(
    life.agent.useCases.services.plan(helloRequest({ greeting: "hi" })),
  );
  const away = plan.service.changes.filter((each) => each.away).map(({ id, away }) => [id, away]);
  assert.deepEqual(away, [["web-0", "only"]]);
  await life.stop();
});

Deno.test("deploy() keeps counts that were given, until another template is deployed", async () => {
  const host = await hostOfGreeters();
  const life = await host.start();
  const { useCases } = life.agent;
  await deployHello(host, life, { policies: policies() });
  const scale = async (count: number) => {
    const answer = await useCases.services.deploy({ ref: helloRef, scale: { web: count } });
    if (answer.problems.length > 0) return answer.problems[0].code;
    return (await follow(useCases, answer.generation))?.kind;
  };
  assert.equal(await host.clock.run(scale(5)), "settled");
  assert.equal(greetings(host).length, 5);
  assert.equal(await host.clock.run(scale(1)), "PLAN_SCALE");
  assert.equal(await host.clock.run(update(life, "hi")).then((end) => end?.kind), "settled");
  assert.deepEqual(greetings(host), Array(5).fill("hi"));
  await deployHello(host, life, { policies: policies() });
  assert.equal(greetings(host).length, 3);
  await life.stop();
});

Deno.test("why() says why an instance that is wanted is nowhere", async () => {
  const host = await hostOfGreeters();
  const life = await host.start();
  const { useCases } = life.agent;
  const apart = {
    name: "apart",
    types: [typed("Scattering")],
    properties: { mode: "strict" },
    targets: ["web"],
  };
  const many = { ...policies()[0], properties: { min: 1, max: 2 } };
  const { answer } = await deployHello(host, life, { policies: [many, apart] });
  assert.equal(answer.problems[0].severity, "warning");
  const one = await host.clock.run(useCases.why("web-1", "default"));
  assert.deepEqual([one.subject, one.phase, one.lines[0]], [
    "hello/web-1",
    "pending",
    "web-1 has no host: none can run it",
  ]);
  assert.match(one.lines[1], /policy "apart" keeps it apart from "web-0"/i);
  const all = await host.clock.run(useCases.why("hello", "default"));
  assert.match(all.lines.at(-1)!, /Cannot place .*"web-1".*policy "apart"/i);
  await assert.rejects(host.clock.run(useCases.why("web-2", "default")), /no service or instance/);
  await life.stop();
});

Deno.test("deploy() takes an update back that never gets ready, whenever the agent is killed in it", async () => {
  for (const afterMs of [0, 40, 80, 120, 200, 400, 800, 2_000]) {
    const host = await hostOfGreeters();
    const life = await host.start();
    const rules = [policies()[1]];
    await deployHello(host, life, { policies: rules });
    const { template } = helloRequest({ greeting: "bad", policies: rules });
    await host.clock.run(life.agent.useCases.services.deploy({ ref: helloRef, template }));
    await host.clock.advance(afterMs);
    life.faults.stop(); // as kill -9
    const next = await host.start();
    await host.clock.advance(200_000);
    assert.deepEqual(greetings(host), ["hello"], `killed after ${afterMs} ms`);
    await next.stop();
  }
});
