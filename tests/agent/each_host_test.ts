import { deepEqual, equal, match } from "node:assert/strict";
import { mountReadOnly } from "../../core/sim/mod.ts";
import { helloGraph, type HelloOptions } from "../support/fixtures/hello_graph.ts";
import { idleGauges } from "../support/simulation/idle_gauges.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import { follow, helloRef, helloRequest } from "../support/simulation/simulated_service.ts";

const policies = [{
  name: "here",
  types: ["org.khutulun:1.0::Placement"],
  properties: { each_host: true },
  targets: ["web"],
}];

async function everywhere(count: number, options: HelloOptions = {}): Promise<TestCluster> {
  const cluster = await TestCluster.started(count);
  const { handlers } = cluster.agent("alpha");
  const end = await cluster.clock.run((async () => {
    const { generation } = await handlers.services.deploy(
      helloRequest({ policies, isAlone: true, ...options }),
    );
    return await follow(handlers, generation);
  })());
  equal(end?.kind, "settled", JSON.stringify(end));
  return cluster;
}

/** Advances time until exactly one web server runs on each of these hosts. */
async function runsOn(cluster: TestCluster, ...hosts: string[]): Promise<void> {
  for (let seconds = 0; seconds < 120; seconds++) {
    if (cluster.running("web").sort().join() === hosts.join()) return;
    await cluster.clock.advance(1_000);
  }
  deepEqual(cluster.running("web").sort(), hosts);
}

Deno.test("an each_host node starts on a host that joins, stops when the host is drained, and returns when the drain ends", async () => {
  const cluster = await everywhere(2);
  await runsOn(cluster, "alpha", "bravo");
  const [before] = cluster.of("alpha").host.machine.running();
  await cluster.add();
  await runsOn(cluster, "alpha", "bravo", "charlie");
  const { handlers } = cluster.agent("alpha");
  const { services } = await cluster.clock.run(handlers.hosts.change("bravo", { drained: true }));
  deepEqual(services.map(({ problems }) => problems), [[]]);
  await runsOn(cluster, "alpha", "charlie");
  await cluster.clock.run(handlers.hosts.change("bravo", { cordoned: false }));
  // A script may drain the next host as soon as the service is ready.
  equal((await cluster.clock.run(handlers.services.list()))[0].eachHost[0].wanted, 3);
  await runsOn(cluster, "alpha", "bravo", "charlie");
  equal(cluster.of("alpha").host.machine.isRunning(before), true);
  const [{ eachHost }] = await cluster.clock.run(handlers.services.list());
  deepEqual(eachHost, [{ node: "web", ready: 3, wanted: 3 }]);
  const { lines } = await cluster.clock.run(handlers.why("hello", "default"));
  equal(lines[1], "web runs on each host: 3 of 3 ready");
  for (const to of [undefined, "bravo"]) {
    const moved = handlers.services.move(helloRef, { instance: "web-0", ...(to && { to }) })
      .then(({ problems }) => problems[0], (error) => error.problem);
    const { why, fix } = await cluster.clock.run(moved);
    match(`${why} ${fix}`, /"here" requires one instance on each host .*khutulun host drain/);
  }
  await cluster.close();
});

Deno.test("an each_host instance on a dead host is not replaced, and restarts when the host returns", async () => {
  const cluster = await everywhere(3);
  await cluster.powerOff("bravo");
  await runsOn(cluster, "alpha", "charlie");
  await cluster.clock.advance(60_000);
  await runsOn(cluster, "alpha", "charlie");
  const { handlers } = cluster.agent("alpha");
  const { generation } = await cluster.clock.run(handlers.services.get(helloRef));
  await cluster.clock.advance(60_000);
  const later = await cluster.clock.run(handlers.services.get(helloRef));
  equal(later.generation, generation, "it is not placed again and again");
  const { lines, fix } = await cluster.clock.run(handlers.why("hello", "default"));
  match(lines.join("\n"), /-1 is lost: host "bravo" is down/);
  match(fix!, /^Start host "bravo": .* runs only on that host/);
  await cluster.boot("bravo");
  await runsOn(cluster, "alpha", "bravo", "charlie");
  await cluster.close();
});

const writeFaults = {
  "shared storage": (bravo) => {
    bravo.isStoreAway = true;
    return () => bravo.isStoreAway = false;
  },
  "its disk": ({ host }) => mountReadOnly(host.machine.disk, host.options.own),
};

for (const [storage, inject] of Object.entries(writeFaults)) {
  Deno.test(`an each_host node starts on a skipped host when the host can write to ${storage} again`, async () => {
    const cluster = new TestCluster();
    cluster.surroundingsOf = () => ({ gauges: idleGauges });
    await cluster.add();
    await cluster.add();
    await cluster.clock.advance(90_000);
    const repair = inject(cluster.of("bravo"));
    await cluster.clock.advance(25_000);
    const { services } = cluster.agent("alpha").handlers;
    await cluster.clock.run(services.deploy(helloRequest({ policies, isAlone: true })));
    await runsOn(cluster, "alpha");
    repair();
    await runsOn(cluster, "alpha", "bravo");
    await cluster.close();
  });
}

Deno.test("a drained host keeps the data of its each_host instance, even if another host joins meanwhile", async () => {
  const cluster = await everywhere(2, { content: "data" });
  const siteOf = (name: string) =>
    cluster.of(name).host.machine.running().find(({ argv }) => argv[0] === "web")!.env.SITE;
  const { disk } = cluster.of("bravo").host.machine;
  const page = `${siteOf("bravo")}/page`;
  disk.append(page, new TextEncoder().encode("bravo's"), 0o644, true);
  disk.syncAll();
  const { handlers } = cluster.agent("alpha");
  const { services } = await cluster.clock.run(handlers.hosts.change("bravo", { drained: true }));
  deepEqual(services[0].problems.map(({ severity, what }) => `${severity}: ${what}`), [
    'warning: web-1 leaves host "bravo", and its data stays there',
  ]);
  await runsOn(cluster, "alpha");
  await cluster.add();
  await runsOn(cluster, "alpha", "charlie");
  const data = await cluster.clock.run(handlers.data.list({}));
  deepEqual(data.map(({ directory, host, state }) => `${directory} ${host} ${state}`), [
    "site-0 alpha used",
    "site-1 bravo rest",
    "site-2 charlie used",
  ]);
  await cluster.clock.run(handlers.hosts.change("bravo", { cordoned: false }));
  await runsOn(cluster, "alpha", "bravo", "charlie");
  equal(`${siteOf("bravo")}/page`, page);
  equal(disk.texts()[page], "bravo's");
  await cluster.close();
});

Deno.test("an each_host node starts on a joining host even if another service is unreadable", async () => {
  const cluster = await everywhere(1);
  for (const path of Object.keys(cluster.shared.texts())) {
    if (!/\/service\/hello\/\w+\.(1|yaml)$/.test(path)) continue;
    cluster.shared.makeDirectory(path.replace(/\/hello\/.*/, "/broken"), 0o755, true);
    cluster.shared.writeNew(
      path.replace("/hello/", "/broken/"),
      new TextEncoder().encode("{"),
      0o644,
    );
  }
  await cluster.add();
  await runsOn(cluster, "alpha", "bravo");
  await cluster.close();
});

Deno.test("a client in another service uses the host_local replica on its own host, which outlasts the client in a drain", async () => {
  const cluster = await TestCluster.started(3);
  const { handlers } = cluster.agent("alpha");
  const type = (name: string) => `org.khutulun:1.0::${name}`;
  const deploy = async (service: string, graph: unknown) => {
    const upload = uploadOf({ "service.yaml": JSON.stringify(graph), "serve.sh": "" });
    const ref = { namespace: "default", service };
    await cluster.clock.run(handlers.services.deploy({ ref, template: { upload } }));
  };
  const local = [{ ...policies[0], properties: { each_host: true, host_local: true } }];
  const server = JSON.parse(helloGraph({ policies: local, isAlone: true }));
  server.vertexes.find(({ id }: { id: string }) => id === "web").capabilities = {
    connectable: { types: [type("Connectable")], isExternal: true },
  };
  await deploy("hello", server);
  const node = (name: string) => ({ id: name, name, index: 0, count: 1 });
  const shop = (host: string) => ({
    format: 1,
    policies: [{ ...policies[0], properties: { hosts: [host] }, targets: ["client"] }],
    vertexes: [
      { ...node("db"), types: [type("Elsewhere")], properties: { service: "hello", node: "web" } },
      {
        ...node("client"),
        types: [type("Process")],
        properties: { command: ["client"], environment: {} },
        edges: [{
          ...{ name: "connection", index: 0, target: "db", capability: "connectable" },
          types: [type("Connection"), type("Dependency")],
        }],
      },
    ],
  });
  await deploy("shop", shop("bravo"));
  await runsOn(cluster, "alpha", "bravo", "charlie");
  await cluster.clock.advance(10_000);
  const { lines } = await cluster.clock.run(handlers.why("shop/client-0.connection.0", "default"));
  match(lines[0], /^client-0 uses hello\/web-1, at 10\.0\.0\.2:/);

  // The policy keeps the client on the drained host.
  await cluster.clock.run(handlers.hosts.change("bravo", { drained: true }));
  await cluster.clock.advance(60_000);
  deepEqual(cluster.running("web").sort(), ["alpha", "bravo", "charlie"]);
  await deploy("shop", shop("charlie"));
  await runsOn(cluster, "alpha", "charlie");
  deepEqual(cluster.running("client"), ["charlie"]);
  await cluster.close();
});
