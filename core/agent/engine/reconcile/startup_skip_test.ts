/** Tests which services a host reads after its agent restarts, in virtual time. */
import assert from "node:assert/strict";
import { TestCluster } from "../../../../tests/support/simulation/test_cluster.ts";
import { helloRequest } from "../../../../tests/support/simulation/simulated_service.ts";
import type { Files } from "../../../ports/mod.ts";
import type { EngineContext } from "../engine_context.ts";
import { HookChain } from "../hook_chain.ts";
import { remoteServices } from "./reconcile_queue.ts";

const services = ["s0", "s1", "s2", "s3", "s4", "s5"];

/** Returns a converged cluster of three hosts, each with two services and a published summary. */
async function settled(): Promise<TestCluster> {
  const cluster = await TestCluster.started(3);
  for (const [index, service] of services.entries()) {
    // Two services with the same port are placed on different hosts.
    await deploy(cluster, service, 10_000 + Math.floor(index / 3));
  }
  await cluster.clock.advance(80_000);
  for (const { name } of cluster.hosts) {
    await cluster.clock.run(cluster.agent(name).handlers.services.list());
  }
  return cluster;
}

async function deploy(
  cluster: TestCluster,
  service: string,
  port: number,
  greeting = "hello",
): Promise<void> {
  const request = helloRequest({ isAlone: true, port: { port }, greeting });
  const ref = { namespace: "default", service };
  const { problems } = await cluster.clock.run(
    cluster.agent("alpha").handlers.services.deploy({ ...request, ref }),
  );
  assert.deepEqual(problems, []);
  await cluster.clock.advance(5_000);
}

async function servicesOn(cluster: TestCluster, name: string): Promise<string[]> {
  const views = await cluster.clock.run(cluster.agent("alpha").handlers.services.instances({}));
  return [...new Set(views.filter(({ host }) => host === name).map(({ ref }) => ref.service))]
    .sort();
}

/** Restarts a host's agent. Returns the services whose graphs the agent reads soon afterwards. */
async function restarted(
  cluster: TestCluster,
  name: string,
  meanwhile: () => Promise<void> = () => Promise.resolve(),
): Promise<string[]> {
  const { host } = cluster.of(name);
  const { stateFiles } = host.surroundings;
  const seen = new Set<string>();
  const noting = (files: Files) =>
    new Proxy(files, {
      get(target, key) {
        const member = Reflect.get(target, key, target);
        if (typeof member !== "function") return member;
        return (...args: unknown[]) => {
          const [, service] = /\/service\/(\w+)\/clout\.\d+$/.exec(String(args[0])) ?? [];
          if (service) seen.add(service);
          return member.apply(target, args);
        };
      },
    });
  host.surroundings = { ...host.surroundings, stateFiles: (files) => noting(stateFiles!(files)) };
  await cluster.killAgent(name);
  await meanwhile();
  await cluster.boot(name);
  await cluster.clock.advance(20_000);
  host.surroundings = { ...host.surroundings, stateFiles };
  return [...seen].sort();
}

Deno.test("a restarted agent reconciles only the services that have instances on its host", async () => {
  const cluster = await settled();
  for (const { name } of cluster.hosts) {
    const here = await servicesOn(cluster, name);
    assert.equal(here.length, 2);
    assert.deepEqual(await restarted(cluster, name), here);
  }
  await cluster.close();
});

Deno.test("a restarted agent also reconciles a service on another host that changed while the agent was down", async () => {
  const cluster = await settled();
  const here = await servicesOn(cluster, "bravo");
  const [changed] = await servicesOn(cluster, "charlie");
  const port = 10_000 + Math.floor(services.indexOf(changed) / 3);
  const seen = await restarted(
    cluster,
    "bravo",
    () => deploy(cluster, changed, port, "good evening"),
  );
  assert.deepEqual(seen, [...here, changed].sort());
  await cluster.close();
});

Deno.test("remoteServices() excludes every service that is recorded on the host's local disk", async () => {
  const refs = (...names: string[]) =>
    Promise.resolve(names.map((service) => ({ namespace: "default", service })));
  const known = ["away", "copied", "made", "marked"].map((name) => [name, 1] as const);
  const context = {
    host: "a",
    hooks: new HookChain([{ localServices: () => refs("copied") }]),
    own: { ledger: { services: () => refs("made") }, marked: () => refs("marked") },
    summaries: { unrelatedTo: () => Promise.resolve(new Map(known)) },
  } as unknown as EngineContext;
  const found = await remoteServices(context);
  assert.deepEqual(found, new Map([["away", 1]]));
});
