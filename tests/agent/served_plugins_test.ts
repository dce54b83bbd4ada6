/** A service that uses a served plugin depends on the service that runs the plugin. */
import { deepEqual, equal, match } from "node:assert/strict";
import type { Problem } from "../../core/base/mod.ts";
import type { PluginModel } from "../../core/sim/mod.ts";
import { helloGraph } from "../support/fixtures/hello_graph.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";

const server = { namespace: "default", service: "banners" };
const client = { namespace: "team", service: "hello" };

const manifest = `name: banners
version: 0.1.0
contract: 2
description: Keeps banners
served_by: { service: banners, node: web }
realises: { nodes: ["example:1.0::Banner"] }
`;

const banners: PluginModel = ({ items }) => ({
  items: items.map(({ id, want }) =>
    want === "absent"
      ? { id, phase: "absent", owned: [] }
      : { id, phase: "ready", owned: [`other:${id}`] }
  ),
});

const clientGraph = JSON.stringify({
  format: 1,
  vertexes: [{ id: "banner", name: "banner", index: 0, count: 1, types: ["example:1.0::Banner"] }],
});

function serverGraph(placement: object = {}): string {
  const properties = { each_host: true, ...placement };
  const policy = { name: "all", types: ["org.khutulun:1.0::Placement"], targets: ["web"] };
  return helloGraph({ isAlone: true, policies: [{ ...policy, properties }] });
}

function templateOf(graph: string): { upload: ReturnType<typeof uploadOf> } {
  return { upload: uploadOf({ "service.yaml": graph, "serve.sh": "" }) };
}

/** Runs `test` on two hosts, with the name of the banner's host. */
async function withBanner(
  test: (cluster: TestCluster, host: string) => Promise<void>,
): Promise<void> {
  const cluster = await TestCluster.started(2, { banners });
  const { clock } = cluster;
  const { packages, services } = cluster.agent("alpha").handlers;
  await clock.run(services.deploy({ ref: server, template: templateOf(serverGraph()) }));
  await clock.advance(5_000);
  const plugin = uploadOf({ "plugin.yaml": manifest });
  await clock.run(packages.register("plugin", plugin, { namespace: "common" }));
  const answer = await clock.run(
    services.deploy({ ref: client, template: templateOf(clientGraph) }),
  );
  deepEqual(answer.problems, []);
  await clock.advance(10_000);
  equal(await phaseOf(cluster), "ready");
  await test(cluster, (await clock.run(services.get(client))).instances[0].host);
  await cluster.close();
}

async function phaseOf(cluster: TestCluster): Promise<string> {
  return (await cluster.clock.run(cluster.agent("alpha").handlers.services.get(client))).phase;
}

Deno.test("a drain removes a plugin's server after the instances that the plugin manages", () =>
  withBanner(async (cluster, host) => {
    const { hosts } = cluster.agent("alpha").handlers;
    await cluster.clock.run(hosts.change(host, { drained: true }));
    await cluster.clock.advance(60_000);
    deepEqual((await cluster.clock.run(hosts.get(host))).placed, []);
    equal(await phaseOf(cluster), "ready");
  }));

Deno.test("removing the server of a plugin from a host that needs the plugin is a harm", () =>
  withBanner(async (cluster, host) => {
    const { services } = cluster.agent("alpha").handlers;
    const codesOf = (answer: Promise<{ problems: readonly Problem[] }>) =>
      cluster.clock.run(
        answer.then(({ problems }) => problems, (error) => [error.problem])
          .then((problems) =>
            problems.filter(({ severity }) => severity === "error").map(({ code }) => code)
          ),
      );
    const deploy = (graph: string) =>
      codesOf(services.deploy({ ref: server, template: templateOf(graph) }));
    const used = ["AGENT_SERVICE_USED"];
    deepEqual(await codesOf(services.delete(server, {})), used);
    deepEqual(await deploy(serverGraph().replace(/(?<!"command":\[)"web"/g, '"renamed"')), used);
    deepEqual(await deploy(serverGraph({ hosts: [host === "alpha" ? "bravo" : "alpha"] })), used);
    deepEqual(await deploy(serverGraph({ hosts: [host] })), []);

    await cluster.clock.run(services.delete(client, {}));
    await cluster.clock.advance(10_000);
    deepEqual(await codesOf(services.delete(server, {})), []);
  }));

Deno.test("a service is not ready while the server of its plugin is stopped", () =>
  withBanner(async (cluster) => {
    const { services } = cluster.agent("alpha").handlers;
    const { impact } = await cluster.clock.run(services.stop(server, { viewer: {} }));
    match(JSON.stringify(impact), /depends on the plugin \\"banners\\".*which stops/);
    await cluster.clock.advance(5_000);
    const { instances } = await cluster.clock.run(services.get(client));
    equal(instances[0].phase, "pending");
    await cluster.clock.run(services.start(server, {}));
    await cluster.clock.advance(10_000);
    equal(await phaseOf(cluster), "ready");
  }));
