import assert from "node:assert/strict";
import { client, greet, request } from "../support/fixtures/self_modifying_hello.ts";
import { type AgentProcess, SimulatedHost } from "../support/simulation/simulated_host.ts";
import { follow, helloRef } from "../support/simulation/simulated_service.ts";

/** A health check that the web server never passes if its greeting is "bad". */
const answers = {
  name: "answers",
  types: ["org.khutulun:1.0::HealthCheck"],
  properties: { port: "http" },
  targets: ["web"],
};

function wanted(inputs: { greeting?: string }, allowed: string[]) {
  return request(inputs, { allowed, policies: [answers] });
}

async function deployed(allowed: string[]): Promise<{ host: SimulatedHost; life: AgentProcess }> {
  const host = await SimulatedHost.seeded({
    program: (argv, env) =>
      argv[0] === "web" && env.GREETING !== "bad" ? { listens: [`tcp/${env.PORT}`] } : {},
  });
  const life = await host.start();
  const { handlers } = life.agent;
  const { generation } = await host.clock.run(handlers.services.deploy(wanted({}, allowed)));
  assert.equal((await host.clock.run(follow(handlers, generation)))?.kind, "settled");
  await host.clock.advance(60_000);
  return { host, life };
}

async function inputsOf({ clock }: SimulatedHost, { agent: { handlers } }: AgentProcess) {
  return (await clock.run(handlers.services.get(helloRef))).inputs;
}

Deno.test("rolling back a failed update keeps the input values that programs set during the update", async () => {
  const { host, life } = await deployed(["size"]);
  const { mesh, handlers } = life.agent;
  await host.clock.run(handlers.services.deploy(wanted({ greeting: "bad" }, ["size"])));
  await host.clock.advance(1_000);
  const larger = { inputs: { size: "3" }, if: { size: "1" }, why: "many visitors" };
  const { generation } = await host.clock.run(mesh.propose(client, larger));
  assert.equal((await host.clock.run(follow(handlers, generation)))?.kind, "failed");
  await host.clock.advance(30_000);
  assert.deepEqual(await inputsOf(host, life), { greeting: "hello", size: "3" });
  await life.stop();
});

Deno.test("an input value set by a program is rolled back if it breaks the service, and cannot be set again immediately", async () => {
  const { host, life } = await deployed(["greeting"]);
  const { mesh, handlers } = life.agent;
  const bad = greet("hello", "bad");
  const { generation } = await host.clock.run(mesh.propose(client, bad));
  const end = await host.clock.run(follow(handlers, generation));
  assert.equal(end?.problem?.code, "AGENT_ROLLED_BACK");
  assert.equal((await inputsOf(host, life)).greeting, "hello");
  const { problem } = await host.clock.run(mesh.propose(client, bad).catch((error) => error));
  assert.equal(problem.code, "MESH_TOO_SOON");
  await life.stop();
});

Deno.test("rollback() finds the last user-deployed generation among the retained generations", async () => {
  const { host, life } = await deployed(["greeting"]);
  const { mesh, handlers } = life.agent;
  const larger = { ref: helloRef, inputs: { size: "2" }, by: "admin:ada" };
  await host.clock.run(handlers.services.deploy(larger));
  for (const [from, to] of [["hello", "hi"], ["hi", "good day"], ["good day", "good night"]]) {
    await host.clock.advance(20_000);
    await host.clock.run(mesh.propose(client, greet(from, to)));
  }
  // Remove a generation, as pruning does after many changes by programs.
  host.machine.disk.remove("/state/namespaces/default/service/hello/service.4");
  const history = await host.clock.run(handlers.services.history(helloRef));
  assert.deepEqual(history.map(({ generation }) => generation), [1, 2, 3, 5]);
  const { request: again } = await host.clock.run(handlers.services.rollback(helloRef, {}));
  assert.equal(again, 1);
  assert.deepEqual(await inputsOf(host, life), { greeting: "good night", size: "1" });
  await life.stop();
});

Deno.test("an update whose first replica does not stay up is rolled back, even if programs keep changing the service", async () => {
  const host: SimulatedHost = await SimulatedHost.seeded({
    program: (argv, env) => {
      if (argv[0] !== "web") return {};
      const bornMs = host.clock.nowMs();
      return {
        get listens() {
          const isUp = env.GREETING !== "weak" || host.clock.nowMs() - bornMs < 5_000;
          return isUp ? [`tcp/${env.PORT}`] : [];
        },
      };
    },
  });
  const life = await host.start();
  const { mesh, handlers } = life.agent;
  const typed = (name: string, properties: Record<string, number | string>) => ({
    name,
    types: [`org.khutulun:1.0::${name}`],
    properties,
    targets: ["web"],
  });
  const policies = [
    answers,
    typed("Redundancy", { min: 2, max: 3 }),
    typed("Update", { pause: "20 s" }),
  ];
  const deploy = (greeting: string) =>
    host.clock.run(
      handlers.services.deploy(request({ greeting }, { allowed: ["size"], policies })),
    );
  await deploy("hello");
  await host.clock.advance(60_000);
  await deploy("weak");
  for (let size = 1; size < 9; size++) {
    await host.clock.advance(15_000);
    const larger = { inputs: { size: `${size + 1}` }, if: { size: `${size}` }, why: "more" };
    await host.clock.run(mesh.propose(client, larger));
  }
  assert.deepEqual(await inputsOf(host, life), { greeting: "hello", size: "9" });
  await life.stop();
});
