/** Tests that a host keeps an elastic network and a directory until the last replica that uses them has stopped. */
import { deepEqual, ok } from "node:assert/strict";
import { refOf, WebCluster } from "../support/simulation/web_cluster.ts";

/** The directory plugin's model implements the network, which has the metadata and the property of a real network. */
const template = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.0" } ]
node_types:
  ElasticNetwork:
    derived_from: Directory
    metadata: { khutulun.follows: host, khutulun.content: none, khutulun.hosts: one }
    properties: { elastic: { type: boolean, default: true } }
service_template:
  inputs:
    replicas: { type: integer, default: 2 }
  node_templates:
    net: { type: ElasticNetwork }
    files: { type: Directory, properties: { content: scratch } }
    http: { type: Port }
    web:
      type: Process
      properties:
        command: [ web ]
        environment: { PASSWORD: old, PORT: { $text: [ { $get_attribute: [ http, port ] } ] } }
      requirements: [ { port: http }, { directory: net }, { directory: files } ]
  policies:
    - copies: { type: Redundancy, targets: [ web ], properties: { max: { $get_input: replicas } } }
    - apart: { type: Scattering, targets: [ web ] }
    - well: { type: HealthCheck, targets: [ web ], properties: { path: /, interval: 1 s } }
`;

/** Deploys two replicas that are slow to stop, and records the resources that a host still has when a replica exits. */
async function deployed() {
  const web = await WebCluster.started(3, () => ({ endsAfterTermMs: 500 }));
  const { cluster } = web;
  for (const { host, name } of cluster.hosts) {
    await cluster.stopAgent(name);
    // A network spans only hosts that run in system mode and report their routes.
    host.options = { ...host.options, systemd: "system", facts: { routes: "10.0.0.0/24" } };
    await cluster.startAgent(name);
  }
  await cluster.clock.advance(15_000);
  await web.deploy("shop", template);
  const resourcesOn = (name: string) =>
    ["files", "net"].filter((node) =>
      [0, 1, 2].some((index) =>
        cluster.of(name).host.machine.disk.find(`/own/data/khutulun.shop.${node}-${index}`)
      )
    );
  const exits: [host: string, resources: string[]][] = [];
  for (const { host, name } of cluster.hosts) {
    host.machine.onExit(() => exits.push([name, resourcesOn(name)]));
  }
  const instances = await web.run(web.handlers.services.instances({}));
  const hostOf = (id: string) => instances.find((each) => each.id === id)!.host;
  ok(hostOf("web-0") !== hostOf("web-1"), "the network spans two hosts");
  return { web, exits, resourcesOn, first: hostOf("web-0"), second: hostOf("web-1") };
}

Deno.test("a replica that is scaled down stops before its host's network and directory are removed", async () => {
  const { web, exits, resourcesOn, first, second } = await deployed();
  const progress = await web.deploy("shop", { replicas: 1 });
  deepEqual(progress.at(-1)?.kind, "settled");
  deepEqual(exits, [[second, ["files", "net"]]]);
  deepEqual([resourcesOn(first), resourcesOn(second)], [["files", "net"], []]);
  await web.cluster.close();
});

Deno.test("a moved replica keeps its host's network and directory until its successor is ready", async () => {
  const { web, exits, resourcesOn, first, second } = await deployed();
  const { cluster } = web;
  const to = cluster.hosts.find(({ name }) => name !== first && name !== second)!.name;
  web.unhealthyHosts.add(to);
  const move = web.handlers.services.move(refOf("shop"), { instance: "web-1", to });
  const { generation } = await web.run(move);
  await cluster.clock.advance(10_000);
  deepEqual([web.hostsOfServers().length, resourcesOn(second)], [3, ["files", "net"]]);

  // The removal must follow at once. A host that is blocked in a removal step continues only after a timeout.
  web.unhealthyHosts.clear();
  await cluster.clock.advance(20_000);
  deepEqual(exits, [[second, ["files", "net"]]]);
  deepEqual([resourcesOn(to), resourcesOn(second)], [["files", "net"], []]);
  deepEqual((await web.follow("shop", generation)).at(-1)?.kind, "settled");
  await cluster.close();
});
