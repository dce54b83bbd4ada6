import assert from "node:assert/strict";
import { models } from "../../../../tests/support/plugins/model_plugins.ts";
import { TestCluster } from "../../../../tests/support/simulation/test_cluster.ts";
import { uploadOf } from "../../../../tests/support/simulation/simulated_host.ts";
import { deployAndFollow } from "../../../../tests/support/simulation/simulated_service.ts";
import type { PluginModel } from "../../../sim/mod.ts";

const manifest = `
name: directory
version: 0.2.0
contract: 2
realises: { nodes: ["org.khutulun:1.0::Directory"] }
commands:
- change: [ install, "**" ]
- change: [ mkdir, "**" ]
- change: [ rm, "**" ]
reads: [ "{data}/**" ]
writes: [ "{data}/**" ]
`;

/** A directory plugin that also writes a list of the other hosts. */
const listing: PluginModel = async (request, host) => {
  const peers = request.host.peers!.map(({ id, address }) => `${id} ${address}`).join();
  const path = `${request.host.paths.data}/peers`;
  const isListed = request.verb === "reconcile" &&
    (await host("read_file", { path })).text === peers;
  const answers = await models.directory(request, host);
  if (request.verb === "reconcile" && !isListed) {
    const step = { key: "list peers", item: request.items[0].id, why: "list the other hosts" };
    await host("write_file", { step, path, mode: "0644", text: peers });
  }
  return answers;
};

Deno.test("a contract 2 plugin is called again if a host joins, but not if a host goes down", async () => {
  const cluster = await TestCluster.started(2, { directory: listing });
  const { handlers } = cluster.agent("alpha");
  const files = uploadOf({ "plugin.yaml": manifest, "plugin.wasm": "lists" });
  const where = { namespace: "common" };
  await cluster.clock.run(handlers.packages.register("plugin", files, where));
  const there = {
    name: "there",
    types: ["org.khutulun:1.0::Placement"],
    properties: { hosts: ["alpha"] },
    targets: ["web"],
  };
  const { end } = await cluster.clock.run(
    deployAndFollow(cluster.agent("alpha"), { isAlone: true, policies: [there] }),
  );
  assert.equal(end?.kind, "settled");
  const peers = () => cluster.of("alpha").host.files()["/own/data/peers"];
  assert.equal(peers(), "bravo 10.0.0.2");
  await cluster.add({ directory: listing });
  await cluster.clock.advance(25_000);
  assert.equal(peers(), "bravo 10.0.0.2,charlie 10.0.0.3");
  await cluster.powerOff("bravo");
  await cluster.clock.advance(60_000);
  assert.equal(peers(), "bravo 10.0.0.2,charlie 10.0.0.3");
  await cluster.close();
});
import { deepEqual } from "node:assert/strict";
import { VirtualClock } from "../../../sim/mod.ts";
import { Emitter } from "../context/emitter.ts";
import { PeerAddresses } from "./peer_addresses.ts";

Deno.test("a membership change rereads only new, changed, moved and unreachable hosts", async () => {
  const [changes, moves] = [new Emitter<string[]>(), new Emitter<string>()];
  let [hosts, address, reads] = [
    ["changed", "dead", "moved", "removed", "same"],
    "old",
    [] as string[],
  ];
  const peers = new PeerAddresses({
    clock: new VirtualClock(),
    membership: {
      liveness: (id: string) => id === "dead" ? id : "alive",
      onChange: changes.subscribe,
      onMoved: moves.subscribe,
    },
    store: {
      hosts: () => hosts,
      host: (id: string) => ({ read: () => (reads.push(id), { address }) }),
      wanted: () => ({ listed() {} }),
    },
  } as never);
  const controller = peers.controller(() => {});
  for (const trigger of controller.triggers!) trigger(() => {});
  await peers.but("");
  [hosts, address] = [hosts.with(3, "new"), "new"];
  changes.emit(["changed"]);
  moves.emit("moved");
  for (const expected of ["changed,dead,moved,new", "changed,dead,moved", "dead"]) {
    reads = [];
    await controller.reconcile(undefined, new AbortController().signal);
    deepEqual(reads.join(), expected);
  }
  deepEqual(
    await peers.but(""),
    hosts.map((id) => ({ id, address: id === "same" ? "old" : "new" })),
  );
});
