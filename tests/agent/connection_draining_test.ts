/**
 * Connection draining across hosts: a replica stops only after its clients on other hosts have switched to other
 * replicas.
 */
import assert from "node:assert/strict";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { follow, helloRef } from "../support/simulation/simulated_service.ts";

const typed = (...names: string[]) => names.map((name) => `org.khutulun:1.0::${name}`);

/**
 * Returns a request for replicas of "web" and a client, each on its own host. With `hasReplicaFile`, the client has a file that
 * lists the replicas.
 */
function requestOf(count: number, hasReplicaFile = true) {
  const client = {
    ...{ id: "client", name: "client", index: 0, count: 1, types: typed("Process") },
    properties: { command: ["client"], environment: {} },
    artifacts: hasReplicaFile
      ? { config: { types: typed("RenderedFile", "File"), file: "web.j2" } }
      : {},
    edges: [{
      ...{ name: "watch", index: 0, target: "web", capability: "feature", types: typed("Watch") },
      metadata: { "khutulun.leads_to": "all" },
    }],
  };
  const web = { id: "web", name: "web", index: 0, count: 1, types: typed("Process") };
  const vertexes = [{ ...web, properties: { command: ["web"], environment: {} } }, client];
  const apart = {
    name: "apart",
    types: typed("Separation"),
    properties: { mode: "strict" },
    targets: ["web", "client"],
  };
  const copies = {
    ...{ name: "copies", types: typed("Redundancy"), targets: ["web"] },
    properties: { min: 1, max: count },
  };
  const graph = JSON.stringify({ format: 1, policies: [apart, copies], outputs: {}, vertexes });
  return {
    ref: helloRef,
    template: { upload: uploadOf({ "service.yaml": graph, "web.j2": "" }) },
  };
}

/** Starts three hosts whose renderer writes the names of all available replicas into the client's file. */
async function threeHosts(): Promise<TestCluster> {
  const cluster = await TestCluster.started(3);
  for (const { host, name } of cluster.hosts) {
    await cluster.stopAgent(name);
    host.surroundings = {
      ...host.surroundings,
      renderer: {
        render: (_file, { to }) => {
          const { web } = to as unknown as { readonly web: readonly { instance: string }[] };
          return Promise.resolve(web.map(({ instance }) => instance).join());
        },
        close: () => Promise.resolve(),
      },
    };
    await cluster.boot(name);
  }
  await cluster.clock.advance(15_000);
  return cluster;
}

async function deploy(
  cluster: TestCluster,
  from: string,
  count: number,
  hasReplicaFile = true,
) {
  const { handlers } = cluster.agent(from);
  const answer = await cluster.clock.run(
    handlers.services.deploy(requestOf(count, hasReplicaFile)),
  );
  assert.deepEqual(answer.problems.filter(({ severity }) => severity === "error"), []);
  return answer;
}

async function settle(
  cluster: TestCluster,
  from: string,
  count: number,
  hasReplicaFile?: boolean,
) {
  const { generation } = await deploy(cluster, from, count, hasReplicaFile);
  const end = await cluster.clock.run(follow(cluster.agent(from).handlers, generation));
  assert.equal(end?.kind, "settled");
}

/** Advances time until the condition holds, and returns the elapsed milliseconds. */
async function msUntil({ clock }: TestCluster, condition: () => boolean): Promise<number> {
  for (let ms = 0; ms < 60_000; ms += 50) {
    if (condition()) return ms;
    await clock.advance(50);
  }
  throw new Error("it never is");
}

Deno.test("a replica that is scaled away stops only after its client on another host has read the new replica list", async () => {
  const cluster = await threeHosts();
  await settle(cluster, "alpha", 2);
  const [at] = cluster.running("client");
  const client = () =>
    cluster.of(at).host.machine.running().find(({ argv }) => argv[0] === "client");
  const file = () =>
    Object.entries(cluster.of(at).host.files()).find(([path]) => path.endsWith("/web"))?.[1];
  await cluster.clock.advance(15_000);
  assert.equal(file(), "web-0,web-1");
  const before = client()?.pid;
  const answer = await deploy(cluster, "alpha", 1);
  const steps = answer.plan!.hosts.flatMap((each) => each.steps);
  assert.equal(
    steps.find(({ item, gate }) => item === "web-1" && gate === "stop")?.why,
    "stop web-1 once client-0 no longer uses it",
  );
  const toldMs = await msUntil(cluster, () => client() !== undefined && client()?.pid !== before);
  assert.equal(file(), "web-0");
  assert.equal(cluster.running("web").length, 2);
  const why = async () => {
    const { handlers } = cluster.agent(at);
    return (await cluster.clock.run(handlers.why("hello/web-1", "default"))).lines.join("\n");
  };
  assert.match(await why(), /keeps running until client-0 no longer uses it/);
  const endedMs = await msUntil(cluster, () => cluster.running("web").length === 1);
  assert.ok(endedMs >= 1_000 && toldMs + endedMs < 5_000, `${toldMs} ms, then ${endedMs} ms`);
  await cluster.close();
});

Deno.test("a draining replica keeps serving if it is scaled back up, and the first deploy is only superseded", async () => {
  const cluster = await threeHosts();
  await settle(cluster, "alpha", 2);
  const [at] = cluster.running("client");
  const pid = () => cluster.of(at).host.machine.running()[0]?.pid;
  await cluster.clock.advance(15_000);
  const before = pid();
  const { generation } = await deploy(cluster, "alpha", 1);
  const { services } = cluster.agent("alpha").handlers;
  const told = Array.fromAsync(services.follow(helloRef, generation, new AbortController().signal));
  await msUntil(cluster, () => pid() !== undefined && pid() !== before);
  await cluster.clock.advance(800);
  assert.equal(cluster.running("web").length, 2);
  await settle(cluster, "alpha", 2);
  const codes = (await cluster.clock.run(told)).flatMap(({ problem }) => problem?.code ?? []);
  assert.deepEqual(codes.filter((code) => code !== "AGENT_STEP_SKIPPED"), ["AGENT_SUPERSEDED"]);
  assert.equal(cluster.running("web").length, 2);
  await cluster.close();
});

Deno.test("a replica without clients stops immediately, and draining does not wait for an unresponsive agent", async () => {
  const cluster = await threeHosts();
  await settle(cluster, "alpha", 2, false);
  await deploy(cluster, "alpha", 1, false);
  const atOnceMs = await msUntil(cluster, () => cluster.running("web").length === 1);
  assert.ok(atOnceMs < 1_000, `${atOnceMs} ms`);

  await settle(cluster, "alpha", 2);
  const [at] = cluster.running("client");
  const from = cluster.hosts.find(({ name }) => name !== at)!.name;
  await cluster.killAgent(at);
  await deploy(cluster, from, 1);
  const boundedMs = await msUntil(cluster, () => cluster.running("web").length === 1);
  assert.ok(boundedMs < 11_000, `${boundedMs} ms`);
  await cluster.close();
});

Deno.test("a replica that fails during the first reconcile of its client's agent is removed from the client's file", async () => {
  const cluster = await threeHosts();
  await settle(cluster, "alpha", 2);
  const [[at], [other]] = [cluster.running("client"), cluster.running("web")];
  const { host } = cluster.of(at);
  const copies = () =>
    Object.entries(host.files()).find(([path]) => path.endsWith("/web"))![1].split(",").length;
  await cluster.clock.advance(15_000);
  assert.equal(copies(), 2);
  await cluster.stopAgent(at, { isRestart: true });
  const { renderer } = host.surroundings;
  const failed = Promise.withResolvers<void>();
  const render: NonNullable<typeof renderer>["render"] = async (...args) => {
    await failed.promise;
    return await renderer!.render(...args);
  };
  host.surroundings = { ...host.surroundings, renderer: { ...renderer!, render } };
  await cluster.startAgent(at);
  await cluster.clock.advance(3_000);
  const { machine } = cluster.of(other).host;
  for (let ms = 0; ms < 20_000; ms += 50) {
    for (const each of machine.running()) machine.exit(each);
    await cluster.clock.advance(50);
  }
  // From here on, the other host publishes no more status updates.
  await cluster.stopAgent(other, { isRestart: true });
  await cluster.clock.advance(3_000);
  failed.resolve();
  assert(await msUntil(cluster, () => copies() === 1) < 20_000);
  await cluster.close();
});

Deno.test("follow() of a stop finishes when the replica has stopped, not while the replica is still draining", async () => {
  const cluster = await threeHosts();
  await settle(cluster, "alpha", 2);
  await cluster.clock.advance(15_000);
  const { handlers } = cluster.agent("alpha");
  const stopping = handlers.services.stop(helloRef, { instances: ["web-1"] });
  const { generation } = await cluster.clock.run(stopping);
  const end = await cluster.clock.run(follow(handlers, generation));
  assert.deepEqual([end?.message, cluster.running("web").length], ["Everything is ready", 1]);
  await cluster.close();
});
