/** Tests that the names on a container network lead only to healthy replicas, and that a network outlasts its old replicas. */
import { deepEqual } from "node:assert/strict";
import { models } from "../support/plugins/model_plugins.ts";
import { refOf, WebCluster } from "../support/simulation/web_cluster.ts";

/** The directory plugin's model implements the networks, and processes are their members. */
function template({ order = "stop-first", replicas = 2, networks = ["net"], uptime = 3 } = {}) {
  return `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
node_types:
  ElasticNetwork:
    derived_from: Directory
    metadata: { khutulun.follows: host, khutulun.content: none, khutulun.hosts: one }
    properties: { elastic: { type: boolean, default: true } }
service_template:
  inputs:
    version: { type: string, default: one }
    replicas: { type: integer, default: ${replicas} }
  node_templates:${networks.map((each) => `\n    ${each}: { type: ElasticNetwork }`).join("")}
    http: { type: Port }
    web:
      type: Process
      properties:
        command: [ web ]
        environment:
          PASSWORD: old
          IS_DRAINED: "yes"
          VERSION: { $get_input: version }
          NETWORKS: "${networks}"
          PORT: { $text: [ { $get_attribute: [ http, port ] } ] }
      requirements: [ { port: http }, ${networks.map((each) => `{ directory: ${each} }`)} ]
    caller:
      type: Process
      properties: { command: [ client ] }
      requirements: [ { directory: net } ]
  policies:
    - copies: { type: Redundancy, targets: [ web ], properties: { min: 1, max: { $get_input: replicas } } }
    - pace: { type: Update, targets: [ web ], properties: { order: ${order}, min_uptime: ${uptime} s } }
    - well: { type: HealthCheck, targets: [ web ], properties: { path: /, interval: 1 s, start: 20 s } }
`;
}

/** Deploys the template, and returns the endpoints to which the name `web` leads on each host of a caller. */
async function deployed(hosts, options) {
  const published = [];
  const endpoints = new Map();
  const folder = (host, version) => `/own/data/names-${host}-${version}`;
  const applied = (name) =>
    published.findLast((each, version) =>
      each.name === name && web.cluster.of(name).host.machine.disk.find(folder(name, version))
    )?.properties;
  const web = await WebCluster.started(hosts, () => ({ endsAfterTermMs: 500 }), {
    async directory(request, host) {
      const response = await models.directory(request, host);
      const { name } = web.cluster.hosts.find(({ address }) => address === request.host.address);
      for (const { id, properties } of request.verb === "reconcile" ? request.items : []) {
        if (
          !id.startsWith("net-") || JSON.stringify(applied(name)) === JSON.stringify(properties)
        ) {
          continue;
        }
        await host("exec", {
          step: { key: `publish ${id}`, item: id, why: "publish names" },
          argv: [
            "install",
            "-d",
            "-m",
            "0755",
            folder(name, published.push({ name, properties }) - 1),
          ],
        });
      }
      // The real plugin owns the unit of an overlay.
      for (const each of response.items.filter(({ owned }) => owned?.length)) {
        const { overlay } = request.items.find(({ id }) => id === each.id).properties;
        each.owned = [
          ...each.owned,
          ...overlay?.peers.length || overlay?.leavingPeers.length
            ? ["network:net", "unit:net.service"]
            : [],
        ];
      }
      return response;
    },
    async process(request, host) {
      const response = await models.process(request, host);
      for (const { claims, id, name, properties: { environment } } of request.items) {
        if (request.verb === "place") {
          const claim = {
            name: "network-address",
            kind: "network-address",
            want: { range: [2, 99] },
          };
          response.items.find((each) => each.id === id).claims = [claim];
        } else if (environment?.PORT && request.verb === "reconcile") {
          const { address } = request.host;
          for (const key of [name, claims["network-address"]]) {
            endpoints.set(`${address} ${key}`, `${address}:${environment.PORT}`);
          }
        }
      }
      return response;
    },
  });
  const { cluster } = web;
  for (const { host, name } of cluster.hosts) {
    await cluster.stopAgent(name);
    // A network spans only hosts that run in system mode and report their routes.
    host.options = { ...host.options, systemd: "system", facts: { routes: "10.0.0.0/24" } };
    await cluster.startAgent(name);
  }
  await cluster.clock.advance(15_000);
  await web.deploy("shop", template(options));
  await cluster.clock.advance(5_000);
  web.startMs = 2_000;
  const resolve = ({ address, name }) => {
    const { overlay: { members }, replicas = [] } = applied(name);
    const withheld = replicas.filter(({ isListed }) => !isListed)
      .map(({ name }) => endpoints.get(`${address} ${name}`));
    const addressOf = (part) =>
      cluster.hosts.find(({ host, name: other }) =>
        other !== name && host.machine.disk.find(`/own/data/khutulun.shop.${part}`)
      )?.address;
    return [
      ...[...web.servers()].flatMap(([at, { host }]) => host === name ? at : [])
        .filter((at) => !withheld.includes(at)),
      ...members.filter(({ aliases, isListed }) => isListed && aliases[0] === "web")
        .map(({ number, part }) => endpoints.get(`${addressOf(part)} ${number}`)),
    ];
  };
  const callers = () =>
    cluster.hosts.filter(({ host }) =>
      host.machine.running().some(({ argv }) => argv[0] === "client")
    );
  return { web, resolve, callers };
}

for (
  const [hosts, order, replicas] of [[1, "start-first", 1], [1, "stop-first", 2], [
    3,
    "start-first",
    2,
  ], [3, "stop-first", 3]]
) {
  Deno.test(`a name leads only to healthy replicas in a ${order} update and a scaling on ${hosts} hosts`, async () => {
    const { web, resolve, callers } = await deployed(hosts, { order, replicas });
    const lost = web.watchRequests(() => callers().flatMap(resolve));
    for (const inputs of [{ version: "two" }, { replicas: replicas + 1 }, { replicas: 1 }]) {
      deepEqual((await web.deploy("shop", inputs)).at(-1)?.kind, "settled");
      await web.cluster.clock.advance(2_000);
      deepEqual(callers().flatMap(resolve).toSorted(), [...web.servers().keys()].toSorted());
    }
    deepEqual(lost, []);
    await web.cluster.close();
  });
}

Deno.test("the members of a network stay on a drained host until the last of them can stop", async () => {
  const { web, callers } = await deployed(2, { replicas: 1, uptime: 15 });
  const [old] = callers();
  const { clock } = web.cluster;
  const exits = [];
  old.host.machine.onExit(() => exits.push(clock.monotonicMs()));
  await web.run(web.handlers.hosts.change(old.name, { drained: true }));
  await clock.advance(40_000);
  deepEqual([exits.length, exits[1] - exits[0] < 1_000], [2, true], String(exits));
  await web.cluster.close();
});

Deno.test("a name leads only to healthy replicas while a replica moves away and back", async () => {
  const { web, resolve, callers } = await deployed(2, { replicas: 1 });
  const [home] = callers();
  const lost = web.watchRequests(() => resolve(home));
  for (const { name: to } of [web.cluster.hosts.find((each) => each !== home), home]) {
    const move = web.handlers.services.move(refOf("shop"), { instance: "web-0", to });
    deepEqual((await web.follow("shop", (await web.run(move)).generation)).at(-1)?.kind, "settled");
    deepEqual(web.hostsOfServers(), [to]);
  }
  deepEqual(lost, []);
  await web.cluster.close();
});

for (const order of ["start-first", "stop-first"]) {
  Deno.test(`a network that a ${order} update drops is removed after the last old replica has stopped`, async () => {
    const { web } = await deployed(1, { order, networks: ["net", "back"] });
    const { machine } = web.cluster.of("alpha").host;
    const hasNetwork = () => machine.disk.find("/own/data/khutulun.shop.back-0") !== undefined;
    const atExit = [];
    machine.onExit(() => atExit.push(hasNetwork()));
    deepEqual((await web.deploy("shop", template({ order }))).at(-1)?.kind, "settled");
    deepEqual([atExit, hasNetwork()], [[true, true], false]);
    await web.cluster.close();
  });
}

Deno.test("a name leads only to healthy replicas while a renamed node takes it over as an alias", async () => {
  const { web, resolve, callers } = await deployed(1, { order: "start-first", replicas: 1 });
  const renamed = template({ order: "start-first", replicas: 1 })
    .replace(
      "node_types:",
      `node_types:
  Named: { derived_from: Process, properties: { aliases: { type: list, entry_schema: string } } }`,
    )
    .replace(
      "web:\n      type: Process\n      properties:",
      "api:\n      type: Named\n      properties:\n        aliases: [ web ]",
    )
    .replaceAll("targets: [ web ]", "targets: [ api ]");
  const lost = web.watchRequests(() => {
    const endpoints = callers().flatMap(resolve);
    return endpoints.length > 0 ? endpoints : ["unknown name"];
  });
  deepEqual((await web.deploy("shop", renamed)).at(-1)?.kind, "settled");
  deepEqual([lost, web.servers().size], [[], 1]);
  await web.cluster.close();
});
