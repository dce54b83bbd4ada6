import assert from "node:assert/strict";
import type { JsonObject } from "../../core/base/mod.ts";
import {
  deployAndFollow,
  follow,
  helloRef,
  helloRequest,
} from "../support/simulation/simulated_service.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

/**
 * Returns a template with a chain of processes on the given hosts. Each process depends on the next and receives its
 * port, whose `open_to` is `openTo`.
 */
function chain(hosts: readonly string[], openTo: string): string {
  const nodes = hosts.flatMap((_, at) => {
    const isLast = at === hosts.length - 1;
    const next = { name: "next", index: 0, target: `p${at + 1}`, capability: "feature" };
    const port = { name: "port", index: 0, target: `http${at}`, capability: "feature" };
    return [
      {
        id: `p${at}`,
        types: [type("Process")],
        properties: {
          command: ["web"],
          environment: isLast ? {} : { NEXT: { $get_attribute: ["SELF", "next", "port"] } },
        },
        edges: [
          { ...port, types: [type("Reserves"), type("Dependency")] },
          ...(isLast ? [] : [{ ...next, types: [type("Connection"), type("Dependency")] }]),
        ],
      },
      {
        id: `http${at}`,
        types: [type("Port")],
        properties: { open_to: [openTo] },
        metadata: { "khutulun.follows": "instance" },
      },
    ];
  });
  return JSON.stringify({
    format: 1,
    vertexes: nodes.map((each) => ({ ...each, name: each.id, index: 0, count: 1 })),
    policies: hosts.map((host, at) => ({
      name: `place-${at}`,
      types: [type("Placement")],
      properties: { hosts: [host] },
      targets: [`p${at}`],
    })),
  });
}

function request(hosts: readonly string[], openTo: string) {
  const files = { "service.yaml": chain(hosts, openTo) };
  return { ref: helloRef, template: { upload: uploadOf(files) } };
}

/** Advances time until the condition holds, and returns the elapsed seconds. */
async function secondsUntil(cluster: TestCluster, condition: () => boolean): Promise<number> {
  for (let tenths = 0; tenths < 2_000; tenths++) {
    if (condition()) return tenths / 10;
    await cluster.clock.advance(100);
  }
  return Infinity;
}

const across = ["alpha", "bravo", "alpha"];

for (
  const [hosts, openTo] of [[["alpha", "bravo"], "all"], [across, "all"], [
    across,
    "connections",
  ]] as const
) {
  Deno.test(`a dependency chain across ${hosts.join(", ")} with ports open to ${openTo} starts and stops without extra delay`, async () => {
    const cluster = await TestCluster.started(2);
    const { handlers } = cluster.agent("alpha");
    const plan = await cluster.clock.run(handlers.services.plan(request(hosts, openTo)));
    assert.deepEqual(plan.problems, []);
    const later = plan.hosts.flatMap((each) => each.later);
    assert.deepEqual(later, [], "the plan has no deferred steps");
    await cluster.clock.run(handlers.services.deploy(request(hosts, openTo)));
    const running = () => cluster.running("web").length;
    const startS = await secondsUntil(cluster, () => running() === hosts.length);
    assert.ok(startS < 10, `started after ${startS} s`);
    await cluster.clock.advance(5_000);
    await cluster.clock.run(handlers.services.delete(helloRef, {}));
    const stopS = await secondsUntil(cluster, () => running() === 0);
    assert.ok(stopS < 10, `stopped after ${stopS} s`);
    await cluster.close();
  });
}

Deno.test("scaling away the replica on a consumer's host takes only seconds, and the plan shows the change", async () => {
  const cluster = await TestCluster.started(3);
  const { handlers } = cluster.agent("alpha");
  const policies: JsonObject[] = [
    {
      name: "copies",
      types: [type("Redundancy")],
      properties: { min: 1, max: 3 },
      targets: ["web"],
    },
    {
      name: "apart",
      types: [type("Scattering")],
      properties: { mode: "strict" },
      targets: ["web"],
    },
    {
      name: "away",
      types: [type("Placement")],
      properties: { hosts: ["charlie"] },
      targets: ["client"],
    },
  ];
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { policies }));
  const connections = await cluster.clock.run(handlers.services.connections({}));
  const { target } = connections.find(({ source, target }) =>
    source === "client-0" && target.startsWith("web-")
  )!;
  assert.notEqual(target, "web-0", "there is a copy beside it");
  const beganMs = cluster.clock.monotonicMs();
  const answer = await cluster.clock.run(
    handlers.services.deploy({ ref: helloRef, scale: { web: 1 } }),
  );
  const client = answer.plan!.service.changes.find(({ id }) => id === "client-0");
  assert.deepEqual(client?.reasons, [
    `its requirement "connection" changes from ${target} to web-0`,
  ]);
  const end = await cluster.clock.run(follow(handlers, answer.generation));
  assert.equal(end?.kind, "settled");
  assert.ok(cluster.clock.monotonicMs() - beganMs < 10_000);
  await cluster.close();
});

Deno.test("clients use a host's new address after the host returns with a different address", async () => {
  const cluster = await TestCluster.started(2);
  const { handlers } = cluster.agent("alpha");
  const text = chain(["alpha", "bravo"], "all").replace('"next","port"]', '"next","address"]');
  const template = { upload: uploadOf({ "service.yaml": text }) };
  const { generation } = await cluster.clock.run(
    handlers.services.deploy({ ref: helloRef, template }),
  );
  await cluster.clock.run(follow(handlers, generation));
  const reached = () => cluster.of("alpha").host.machine.running()[0]?.env.NEXT;
  assert.equal(reached(), "10.0.0.2");
  await cluster.stopAgent("bravo");
  cluster.of("bravo").host.readdress("10.0.0.9");
  await cluster.boot("bravo");
  const seconds = await secondsUntil(cluster, () => reached() === "10.0.0.9");
  assert.ok(seconds < 60, `reached after ${seconds} s`);
  await cluster.close();
});

Deno.test("changing a port updates its clients on other hosts, and the plan shows these updates", async () => {
  const cluster = await TestCluster.started(2);
  const { handlers } = cluster.agent("alpha");
  const policies = [["web", "alpha"], ["client", "bravo"]].map(([node, host]) => ({
    name: node,
    types: [type("Placement")],
    properties: { hosts: [host] },
    targets: [node],
  }));
  await cluster.clock.run(deployAndFollow(cluster.agent("alpha"), { policies, port: { port: 1 } }));
  const answer = await cluster.clock.run(
    handlers.services.deploy(helloRequest({ policies, port: { port: 2 } })),
  );
  const steps = answer.plan!.hosts.flatMap((each) => each.steps);
  assert.ok(steps.some(({ item, gate }) => item === "client-0" && gate === "start"));
  const client = answer.plan!.service.changes.find(({ id }) => id === "client-0");
  assert.deepEqual(client?.reasons, ["web-0, which it uses, changes"]);
  await cluster.clock.run(follow(handlers, answer.generation));
  await cluster.clock.advance(5_000);
  const [{ env }] = cluster.of("bravo").host.machine.running();
  assert.equal(env.SERVER, "2");
  await cluster.close();
});
