import assert from "node:assert/strict";
import { type AgentProcess, SimulatedHost } from "../support/simulation/simulated_host.ts";
import {
  deployHello,
  follow,
  helloRef,
  helloRequest,
} from "../support/simulation/simulated_service.ts";
import type { JsonObject } from "../../core/base/mod.ts";
import type { DeployRequest } from "../../core/agent/engine/deploy/requests.ts";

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

/** Starts a host whose web server listens one second after it starts, or never if its greeting is "bad". */
async function hostWithWebServers() {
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

/** Runs an operation, and returns the minimum number of web servers that were listening during it. */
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

async function update({ agent: { handlers } }: AgentProcess, greeting: string) {
  const { template, inputs } = helloRequest({ greeting, policies: policies({}) });
  const answer = await handlers.services.deploy({ ref: helloRef, template, inputs, update: {} });
  return await follow(handlers, answer.generation);
}

Deno.test("deploy() follows the rolling update policy and keeps the minimum number of instances available", async () => {
  const host = await hostWithWebServers();
  const life = await host.start();
  await deployHello(host, life, { policies: policies({}) });
  assert.deepEqual(greetings(host), ["hello", "hello", "hello"]);
  const [least, end] = await fewest(host, () => update(life, "hi"));
  assert.equal(end?.kind, "settled", JSON.stringify(end));
  assert.equal(least, 2);
  assert.deepEqual(greetings(host), ["hi", "hi", "hi"]);
  const instances = await host.clock.run(life.agent.handlers.services.instances({}));
  assert.deepEqual([...new Set(instances.map(({ phase }) => phase))], ["ready"]);
  const events = await host.clock.run(life.agent.handlers.events({}));
  const trouble = ["restarted", "repaired", "failed"];
  assert.deepEqual(events.filter(({ type }) => trouble.includes(type)), []);
  await life.stop();
});

Deno.test("deploy() rolls back a failed update and reports the cause", async () => {
  const host = await hostWithWebServers();
  const life = await host.start();
  const { handlers } = life.agent;
  await deployHello(host, life, { policies: policies({}) });
  const [least, end] = await fewest(host, () => update(life, "bad"));
  assert.equal(end?.kind, "failed");
  assert.equal(end?.problem?.code, "AGENT_ROLLED_BACK");
  assert.match(end!.problem!.why!, /web-0.*connection refused/s);
  assert.equal(least, 2);
  await host.clock.advance(30_000);
  assert.deepEqual(greetings(host), ["hello", "hello", "hello"]);
  const why = await host.clock.run(handlers.why("hello", "default"));
  assert.match(why.lines.join("\n"), /failed and was rolled back\n.*connection refused/);
  assert.equal((await host.clock.run(handlers.services.list()))[0].phase, "ready");
  const events = await host.clock.run(handlers.events({}));
  assert.equal(events.filter(({ type }) => type === "rolled-back").length, 1);

  const [, again] = await fewest(host, () => update(life, "good evening"));
  assert.equal(again?.kind, "settled", JSON.stringify(again));
  assert.deepEqual(greetings(host), Array(3).fill("good evening"));
  assert.match(
    (await host.clock.run(handlers.why("hello", "default"))).lines[0],
    /up to date/,
  );
  await life.stop();
});

Deno.test("deploy() rolls back an update whose first instance is ready only briefly", async () => {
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
  const { handlers } = life.agent;
  const rules = policies({ pause: "20 s" });
  await deployHello(host, life, { policies: rules });
  const { template } = helloRequest({ greeting: "weak", policies: rules });
  const begin = async () => {
    const { generation } = await handlers.services.deploy({ ref: helloRef, template });
    return await follow(handlers, generation);
  };
  const [least, end] = await fewest(host, begin);
  assert.equal(end?.problem?.code, "AGENT_ROLLED_BACK");
  assert.match(end!.problem!.why!, /web-0.*did not stay ready.*connection refused/s);
  assert.equal(least, 2);
  await host.clock.advance(60_000);
  assert.deepEqual(greetings(host), ["hello", "hello", "hello"]);
  await life.stop();
});

Deno.test("deploy() resumes a rolling update after the agent restarts", async () => {
  const host = await hostWithWebServers();
  const first = await host.start();
  await deployHello(host, first, { policies: policies({ pause: "10 s" }) });
  const { template } = helloRequest({ greeting: "hi", policies: policies({ pause: "10 s" }) });
  await host.clock.run(first.agent.handlers.services.deploy({ ref: helloRef, template }));
  await host.clock.advance(2_000);
  assert.deepEqual(greetings(host), ["hello", "hello", "hi"]);
  const why = await host.clock.run(first.agent.handlers.why("web-1", "default"));
  assert.match(
    why.lines[0],
    /web-1 is ready in its previous version: the rolling update is waiting: web-0/,
  );
  first.faults.stop(); // like kill -9
  const second = await host.start();
  const [least] = await fewest(
    host,
    () => second.agent.handlers.status().then(() => host.clock.sleep(60_000)),
  );
  assert.equal(least, 2);
  assert.deepEqual(greetings(host), ["hi", "hi", "hi"]);
  await second.stop();
});

Deno.test("restart() restarts the instances of a node one at a time", async () => {
  const host = await hostWithWebServers();
  const life = await host.start();
  const { handlers } = life.agent;
  await deployHello(host, life, { policies: policies() });
  const before = host.machine.running();
  const restart = async (instances: string[]) => {
    const answer = await handlers.services.restart(helloRef, instances);
    return await follow(handlers, answer.generation);
  };
  const [, one] = await fewest(host, () => restart(["web-1"]));
  assert.equal(one?.kind, "settled");
  assert.equal(before.filter((each) => !host.machine.isRunning(each)).length, 1);
  const [least, all] = await fewest(host, () => restart([]));
  assert.equal(all?.kind, "settled");
  assert.equal(least, 2);
  assert.deepEqual(before.filter((each) => host.machine.isRunning(each)), []);
  await assert.rejects(host.clock.run(handlers.services.restart(helloRef, ["web-9"])), /web-9/);
  await life.stop();
});

/** Starts a host whose web servers exit after two seconds if their greeting is "weak" or the callback returns true. */
async function hostWithCrashingServers(isCrashing: () => boolean = () => false) {
  return await SimulatedHost.seeded({
    program: (argv, { GREETING }) =>
      argv[0] === "web" && (GREETING === "weak" || isCrashing())
        ? { exitsAfterMs: 2_000, exitCode: 1, output: `no database for ${GREETING}\n` }
        : {},
  });
}

const three = [policies()[0]];

/** Runs an operation, and returns the minimum number of web servers that were running during it. */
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

async function ask({ agent: { handlers } }: AgentProcess, request: Partial<DeployRequest>) {
  const answer = await handlers.services.deploy({ ref: helloRef, ...request });
  return await follow(handlers, answer.generation);
}

Deno.test("deploy() stops and rolls back at the first replica that does not stay up, even without an update policy", async () => {
  const host = await hostWithCrashingServers();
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

Deno.test("deploy() with rollback disabled leaves the failed replica in place and does not update the other replicas", async () => {
  const host = await hostWithCrashingServers();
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

Deno.test("deploy() starts new replicas in parallel and finishes as soon as they are ready", async () => {
  const host = await hostWithCrashingServers();
  const life = await host.start();
  const beganMs = host.clock.monotonicMs();
  await deployHello(host, life, { policies: three });
  assert.ok(host.clock.monotonicMs() - beganMs < 1_500);
  const starts = host.machine.started.filter(({ argv }) => argv[0] === "web");
  assert.equal(new Set(starts.map(({ startTicks }) => startTicks)).size, 1);
  await life.stop();
});

Deno.test("deploy() reports a new service as failed if it exits before the minimum uptime", async () => {
  const host = await hostWithCrashingServers();
  const life = await host.start();
  const { template } = helloRequest({ greeting: "weak" });
  const end = await host.clock.run(ask(life, { template, turns: { minUptimeMs: 3_000 } }));
  assert.equal(end?.problem?.code, "AGENT_PROCESS_DIED", JSON.stringify(end));
  assert.match(end!.problem!.why!, /no database for weak/);
  await life.stop();
});

Deno.test("deploy() does not wait between replicas if the minimum uptime is zero", async () => {
  const host = await hostWithCrashingServers();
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

Deno.test("deploy() does not roll back a scale-up if only the new replicas fail", async () => {
  let isCrashing = false;
  const host = await hostWithCrashingServers(() => isCrashing);
  const life = await host.start();
  await deployHello(host, life, { policies: three });
  isCrashing = true;
  await host.clock.run(ask(life, { scale: { web: 4 } }));
  await host.clock.advance(3_000);
  isCrashing = false;
  await host.clock.advance(60_000);
  assert.equal(greetings(host).length, 4);
  await life.stop();
});

Deno.test("a completed update is not rolled back by later failures", async () => {
  let isCrashing = false;
  const host = await hostWithCrashingServers(() => isCrashing);
  const life = await host.start();
  await deployHello(host, life, { policies: three });
  const { template } = helloRequest({ greeting: "hi", policies: three });
  assert.equal((await host.clock.run(ask(life, { template })))?.kind, "settled");
  isCrashing = true;
  for (const each of host.machine.running()) if (each.argv[0] === "web") host.machine.exit(each, 1);
  await host.clock.advance(60_000);
  assert.equal((await host.clock.run(life.agent.handlers.services.list()))[0].phase, "failed");
  isCrashing = false;
  await host.clock.advance(120_000);
  assert.deepEqual(greetings(host), ["hi", "hi", "hi"]);
  await life.stop();
});

Deno.test("restart() stops at the first failing replica, and does not continue after that replica recovers", async () => {
  let isCrashing = false;
  const host = await hostWithCrashingServers(() => isCrashing);
  const life = await host.start();
  const { handlers } = life.agent;
  await deployHello(host, life, { policies: three });
  const before = host.machine.running().filter(({ argv }) => argv[0] === "web");
  isCrashing = true;
  const [least, end] = await fewestRunning(host, async () => {
    const { generation } = await handlers.services.restart(helloRef, []);
    return await follow(handlers, generation);
  });
  assert.equal(end?.problem?.code, "AGENT_ROLLED_BACK");
  assert.match(end!.problem!.what, /restart of "hello" failed and was stopped/);
  assert.equal(least, 2);
  isCrashing = false;
  await host.clock.advance(120_000);
  assert.equal(greetings(host).length, 3);
  assert.equal(before.filter((each) => host.machine.isRunning(each)).length, 2);
  assert.equal((await host.clock.run(handlers.services.list()))[0].phase, "ready");
  await life.stop();
});

Deno.test("plan() warns of downtime when the only replica restarts", async () => {
  const host = await hostWithCrashingServers();
  const life = await host.start();
  await deployHello(host, life);
  const plan = await host.clock.run(
    life.agent.handlers.services.plan(helloRequest({ greeting: "hi" })),
  );
  const away = plan.service.changes.filter((each) => each.away).map(({ id, away }) => [id, away]);
  assert.deepEqual(away, [["web-0", "only"]]);
  await life.stop();
});

Deno.test("deploy() keeps manually scaled counts until another template is deployed", async () => {
  const host = await hostWithWebServers();
  const life = await host.start();
  const { handlers } = life.agent;
  await deployHello(host, life, { policies: policies() });
  const scale = async (count: number) => {
    const answer = await handlers.services.deploy({ ref: helloRef, scale: { web: count } });
    if (answer.problems.length > 0) return answer.problems[0].code;
    return (await follow(handlers, answer.generation))?.kind;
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

Deno.test("why() explains why a desired instance cannot be placed", async () => {
  const host = await hostWithWebServers();
  const life = await host.start();
  const { handlers } = life.agent;
  const apart = {
    name: "apart",
    types: [typed("Scattering")],
    properties: { mode: "strict" },
    targets: ["web"],
  };
  const many = { ...policies()[0], properties: { min: 1, max: 2 } };
  const { answer } = await deployHello(host, life, { policies: [many, apart] });
  assert.equal(answer.problems[0].severity, "warning");
  const one = await host.clock.run(handlers.why("web-1", "default"));
  assert.deepEqual([one.subject, one.phase, one.lines[0]], [
    "hello/web-1",
    "pending",
    "web-1 is not placed: no host can run it",
  ]);
  assert.match(one.lines[1], /policy "apart" keeps it apart from "web-0"/i);
  const all = await host.clock.run(handlers.why("hello", "default"));
  assert.match(all.lines.at(-1)!, /Cannot place .*"web-1".*policy "apart"/i);
  await assert.rejects(host.clock.run(handlers.why("web-2", "default")), /no service or instance/);
  await life.stop();
});

Deno.test("deploy() rolls back an update that never becomes ready, even if the agent is killed during the update", async () => {
  for (const afterMs of [0, 40, 80, 120, 200, 400, 800, 2_000]) {
    const host = await hostWithWebServers();
    const life = await host.start();
    const rules = [policies()[1]];
    await deployHello(host, life, { policies: rules });
    const { template } = helloRequest({ greeting: "bad", policies: rules });
    await host.clock.run(life.agent.handlers.services.deploy({ ref: helloRef, template }));
    await host.clock.advance(afterMs);
    life.faults.stop(); // like kill -9
    const next = await host.start();
    await host.clock.advance(200_000);
    assert.deepEqual(greetings(host), ["hello"], `killed after ${afterMs} ms`);
    await next.stop();
  }
});
