/** Tests of the firewall rules for ports with `open_to: [connections]`, on three simulated hosts. */
import assert from "node:assert/strict";
import { models } from "../support/plugins/model_plugins.ts";
import { helloGraph } from "../support/fixtures/hello_graph.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { deployAndFollow, helloRequest } from "../support/simulation/simulated_service.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";

const port = { open_to: ["connections"] };
const type = (name: string) => `org.khutulun:1.0::${name}`;

const place = (node: string, host: string) => ({
  name: node,
  types: [type("Placement")],
  properties: { hosts: [host] },
  targets: [node],
});

/** Places the web server on host alpha and its client on the given host. */
const on = (client: string) => ({
  port,
  policies: [place("web", "alpha"), place("client", client)],
});

/** Starts three hosts with a fake firewall that applies the requested rules unless `isStuck` is set. */
async function threeHosts() {
  const firewall = { isStuck: false, callers: "" };
  const cluster = await TestCluster.started(3, {
    tcp: async (request, ...rest) => {
      const { items } = await models.tcp(request, ...rest);
      const callersOf = (id: string) =>
        request.items.find((each) => each.id === id)?.properties.callers as string[] | undefined;
      const again = { afterMs: 1_000 };
      const lack = { phase: "pending", why: "It has no rules yet", again } as const;
      return {
        items: items.map((each) => {
          const callers = callersOf(each.id);
          if (callers === undefined || request.verb === "place") return each;
          if (firewall.isStuck) return { ...each, ...lack };
          firewall.callers = callers.join();
          return each;
        }),
      };
    },
  });
  return { cluster, firewall };
}

Deno.test("a port is opened to a client's host before the client starts, and stays open until the client has stopped", async () => {
  const { cluster, firewall } = await threeHosts();
  const { clock } = cluster;
  await clock.run(deployAndFollow(cluster.agent("alpha"), on("bravo")));
  assert.deepEqual([firewall.callers, cluster.running("client")], ["bravo", ["bravo"]]);
  const moved = clock.run(deployAndFollow(cluster.agent("bravo"), on("charlie")));
  for (let tick = 0; tick < 300; tick++) {
    await clock.advance(100);
    for (const host of cluster.running("client")) assert.match(firewall.callers, new RegExp(host));
  }
  assert.equal((await moved).end?.kind, "settled");
  assert.deepEqual([firewall.callers, cluster.running("client")], ["charlie", ["charlie"]]);
  await clock.run(deployAndFollow(cluster.agent("alpha"), { port, isAlone: true }));
  await clock.advance(20_000);
  assert.equal(firewall.callers, "");
  await cluster.close();
});

Deno.test("a program waits until its target port is open to its host, and the wait names the port", async () => {
  const { cluster, firewall } = await threeHosts();
  const { clock } = cluster;
  const { handlers } = cluster.agent("charlie");
  const alone = { port, isAlone: true, policies: [place("web", "alpha")] };
  await clock.run(deployAndFollow(cluster.agent("alpha"), alone));
  firewall.isStuck = true;
  const { plan } = await clock.run(handlers.services.deploy(helloRequest(on("bravo"))));
  const waits = plan!.hosts.flatMap((each) => each.waits).filter(({ item }) => item === "client-0");
  assert.deepEqual(waits.flatMap((each) => each.for), ["web-0", "client-0.connection.0", "http-0"]);
  await clock.advance(10_000);
  assert.deepEqual(cluster.running("client"), []);
  const why = /^host "alpha" has not opened port \d+ for 10\.0\.0\.2 yet: it has no rules yet$/;
  const [connection] = (await clock.run(handlers.services.connections({})))
    .filter(({ source }) => source === "client-0");
  assert.equal(connection.phase, "pending");
  assert.match(connection.why!, why);
  for (const name of ["client-0", "client-0.connection"]) {
    const { lines } = await clock.run(handlers.why(name, "default"));
    assert.match(lines.at(-1)!, why);
  }
  firewall.isStuck = false;
  await clock.advance(70_000);
  assert.deepEqual(cluster.running("client"), ["bravo"]);
  await cluster.close();
});

Deno.test("a port is open to the hosts of clients in other services", async () => {
  const { cluster, firewall } = await threeHosts();
  const { clock } = cluster;
  const { services } = cluster.agent("charlie").handlers;
  const deploy = async (service: string, graph: string) => {
    const files = { "service.yaml": graph, "serve.sh": "" };
    const ref = { namespace: "default", service };
    const { problems } = await clock.run(
      services.deploy({ ref, template: { upload: uploadOf(files) } }),
    );
    assert.deepEqual(problems, []);
    await clock.advance(10_000);
  };
  const graph = JSON.parse(
    helloGraph({ port, isAlone: true, policies: [place("web", "alpha")] }),
  );
  const web = graph.vertexes.find(({ id }: { id: string }) => id === "web");
  web.capabilities = { connectable: { types: [type("Connectable")], isExternal: true } };
  await deploy("hello", JSON.stringify(graph));
  assert.equal(firewall.callers, "");

  const node = { index: 0, count: 1 };
  const edge = { name: "connection", index: 0, target: "stock", capability: "connectable" };
  const types = [type("Connection"), type("Dependency")];
  const shop = (host: string, edges: readonly unknown[]) =>
    JSON.stringify({
      format: 1,
      policies: [place("client", host)],
      vertexes: [
        {
          ...{ ...node, id: "stock", name: "stock", types: [type("Elsewhere")] },
          properties: { service: "hello", node: "web" },
        },
        {
          ...{ ...node, id: "client", name: "client", types: [type("Process")] },
          properties: { command: ["client"], environment: {} },
          edges,
        },
      ],
    });
  firewall.isStuck = true;
  await deploy("shop", shop("bravo", [{ ...edge, types }]));
  assert.deepEqual(cluster.running("client"), [], "the port is not open yet");
  const { lines } = await clock.run(cluster.agent("charlie").handlers.why("shop", "default"));
  assert.match(lines.at(-1)!, /^client-0 waits for "hello\/http-0": host "alpha" has not opened/);
  firewall.isStuck = false;
  await clock.advance(70_000);
  assert.deepEqual([firewall.callers, cluster.running("client")], ["bravo", ["bravo"]]);
  await deploy("shop", shop("bravo", []));
  await clock.advance(20_000);
  assert.deepEqual([firewall.callers, cluster.running("client")], ["", ["bravo"]]);
  await cluster.close();
});

for (const isHostLocal of [false, true]) {
  const server = isHostLocal ? "a host-local server" : "a server";
  Deno.test(`a container waits until ${server} of another service admits its own host, but a process does not`, async () => {
    const { cluster, firewall } = await threeHosts();
    const { clock } = cluster;
    const deploy = async (service, graph) => {
      const upload = uploadOf({ "service.yaml": JSON.stringify(graph), "serve.sh": "" });
      const request = { ref: { namespace: "default", service }, template: { upload } };
      const { problems } = await clock.run(
        cluster.agent("alpha").handlers.services.deploy(request),
      );
      assert.deepEqual(problems, []);
      await clock.advance(10_000);
    };
    const properties = isHostLocal ? { each_host: true, host_local: true } : { hosts: ["bravo"] };
    const policies = [{ ...place("web", "bravo"), properties }];
    const graph = JSON.parse(helloGraph({ port, isAlone: true, policies }));
    graph.vertexes.find(({ id }) => id === "web").capabilities = {
      connectable: { types: [type("Connectable")], isExternal: true },
    };
    await deploy("hello", graph);

    const node = (name, types, properties) => (
      { index: 0, count: 1, id: name, name, types: types.map(type), properties }
    );
    const edge = { name: "connection", index: 0, target: "stock", capability: "connectable" };
    const client = (name, types) => ({
      ...node(name, types, { command: ["client"], environment: {} }),
      edges: [{ ...edge, types: [type("Connection"), type("Dependency")] }],
    });
    firewall.isStuck = true;
    await deploy("shop", {
      format: 1,
      policies: [place("bare", "bravo"), place("boxed", "bravo")],
      vertexes: [
        node("stock", ["Elsewhere"], { service: "hello", node: "web" }),
        client("bare", ["Process"]),
        client("boxed", ["Process", "Container"]),
      ],
    });
    assert.deepEqual(cluster.running("client"), ["bravo"]);
    const { lines } = await clock.run(cluster.agent("alpha").handlers.why("shop", "default"));
    assert.match(lines.at(-1), /^boxed-0 waits for "hello\/http-\d": host "bravo" has not opened/);
    firewall.isStuck = false;
    await clock.advance(70_000);
    assert.deepEqual(cluster.running("client"), ["bravo", "bravo"]);
    await cluster.close();
  });
}
