/** The reference index never hides a dependant, whoever wrote the dependant's graph. */
import { deepEqual, equal } from "node:assert/strict";
import { readConsumerServices } from "../../core/agent/services/items/find_callers.ts";
import {
  overlappingPathKeys,
  pathKeys,
  possibleReferrers,
  serviceKey,
} from "../../core/agent/services/references/find_referrers.ts";
import { indexNextGraph } from "../../core/agent/services/references/index_graph.ts";
import { overlaps } from "../../core/agent/services/data/kept_data.ts";
import { allAlive } from "../../core/agent/services/state/service_state.ts";
import { SeededRandom } from "../../core/sim/mod.ts";
import { openStore } from "../../core/store/mod.ts";
import { backUpState, restoreState } from "../support/cluster/state_backup.ts";
import {
  appTemplate,
  frontTemplate,
  refOf,
  WebCluster,
} from "../support/simulation/web_cluster.ts";

/** Longer than the interval of the rebuild, and its wait for stale listings. */
const rebuildMs = 12 * 60_000;

/** Deploys the servers `app` and `other`, and `client`, which connects to `app`. */
async function started(hosts = 1) {
  const web = await WebCluster.started(hosts);
  const { cluster } = web;
  const { ports } = cluster.of("alpha").host.ports();
  const writer = { host: "test", boot: "test" };
  const store = await web.run(openStore({ ...ports, root: "/state", writer }));
  const server = appTemplate(1).replace("interval: 1 s", "interval: 60 s") +
    "    - there: { type: Placement, targets: [ web ], properties: { hosts: [ alpha ] } }\n";
  for (const name of ["app", "other"]) await web.deploy(name, server);
  await web.deploy("client", frontTemplate("app"));
  const graphOf = async (name: string) => (await web.run(store.graph(refOf(name)).newest()))!;
  return {
    web,
    cluster,
    store,
    graphOf,
    async clientsOf(name: string): Promise<string[]> {
      const { clout } = (await graphOf(name)).spec;
      const found = readConsumerServices(refOf(name), clout, { store, presence: allAlive });
      return (await web.run(found)).map(({ ref }) => ref.service);
    },
    /** The services that a lookup has to read. */
    candidatesOf: async (name: string): Promise<string[]> =>
      (await web.run(possibleReferrers(store, [serviceKey(refOf(name))]))).map((it) => it.service),
    entries: (): string[] =>
      Object.keys(cluster.shared.texts()).flatMap((path) =>
        /references\/keys\/service:default:(\w+)\/default~(\w+)/.exec(path)?.slice(1).join(" < ") ??
          []
      ).sort(),
    /** Does what an older agent on a host leaves behind: a host document without the capability, and no references. */
    async runOlderAgent(host: string): Promise<void> {
      await cluster.stopAgent(host);
      const spec = (await web.run(store.host(host).read()))!;
      const capabilities = spec.capabilities!.filter((each) => each !== "reference-index");
      await web.run(store.host(host).write({ ...spec, capabilities }));
      const references = await web.run(store.references.of(refOf("client")));
      await web.run(store.references.remove(refOf("client"), references));
    },
    [Symbol.asyncDispose]: () => cluster.close(),
  };
}

Deno.test("the index follows the changes and the deletion of a client", async () => {
  await using it = await started();
  deepEqual([await it.candidatesOf("app"), await it.candidatesOf("other")], [["client"], []]);
  await it.web.deploy("client", frontTemplate("other"));
  deepEqual([await it.clientsOf("app"), await it.clientsOf("other")], [[], ["client"]]);
  await it.web.deploy("client", frontTemplate("other", "later"));
  deepEqual(it.entries(), ["later < client", "other < client"]);
  await it.web.run(it.web.handlers.services.delete(refOf("client"), {}));
  await it.cluster.clock.advance(20_000);
  deepEqual(it.cluster.shared.list("/upkeep/references/keys"), []);
});

Deno.test("a cleanup keeps the reference of a concurrent deploy that restores a dropped connection", async () => {
  await using it = await started();
  const { store, web } = it;
  const [ref, first] = [refOf("client"), await it.graphOf("client")];
  await web.deploy("client", frontTemplate("other"));
  const graph = await it.graphOf("client");
  await web.run(indexNextGraph(store, { ref, graph }, first.spec.clout));
  // A second deploy, which loses the race for the graph.
  await web.run(indexNextGraph(store, { ref, graph }, (await it.graphOf("app")).spec.clout));
  await web.run(store.graph(ref).write(first.spec, graph.generation));
  deepEqual(await it.clientsOf("app"), ["client"]);
});

Deno.test("a client that an older agent deployed is found during and after the upgrade", async () => {
  await using it = await started(2);
  await it.runOlderAgent("bravo");
  deepEqual(await it.clientsOf("app"), ["client"]);
  await it.cluster.startAgent("bravo");
  deepEqual(await it.clientsOf("app"), ["client"]);
  await it.cluster.clock.advance(80_000);
  deepEqual([await it.candidatesOf("app"), await it.candidatesOf("other")], [["client"], []]);
});

Deno.test("a client that an older agent deployed is found after that agent's host is removed", async () => {
  await using it = await started(2);
  await it.runOlderAgent("bravo");
  await it.cluster.clock.advance(30_000);
  await it.web.run(it.web.handlers.hosts.remove("bravo"));
  deepEqual(await it.clientsOf("app"), ["client"]);
  await it.cluster.clock.advance(rebuildMs);
  deepEqual(await it.candidatesOf("app"), ["client"]);
});

Deno.test("the state of a release without the index is indexed, including a damaged service", async () => {
  await using it = await started();
  const { shared } = it.cluster;
  await it.runOlderAgent("alpha");
  shared.removeAll("/upkeep/references");
  const damaged = "/namespaces/default/service/client/clout.2";
  shared.writeNew(damaged, new TextEncoder().encode("{"), 0o644);
  await it.cluster.startAgent("alpha");
  await it.cluster.clock.advance(5_000);
  shared.remove(damaged);
  deepEqual([await it.candidatesOf("app"), await it.clientsOf("app")], [["client"], ["client"]]);
});

Deno.test("a rebuild removes the entries of a service that an older agent has removed", async () => {
  await using it = await started();
  await it.web.run(it.store.references.add(refOf("other"), [serviceKey(refOf("app"))], 1));
  await it.runOlderAgent("alpha");
  it.cluster.shared.removeAll("/namespaces/default/service/other");
  await it.cluster.startAgent("alpha");
  await it.cluster.clock.advance(5_000);
  deepEqual(it.entries(), ["app < client"]);
});

Deno.test("after a restore, the clients from the backup and from the mirror are found", async () => {
  await using it = await started(2);
  const { cluster } = it;
  await cluster.clock.advance(40_000);
  const backup = backUpState(cluster);
  // The backup is not atomic.
  backup.removeAll("/upkeep/references/keys");
  await it.web.deploy("later", frontTemplate("app"));
  await cluster.clock.advance(40_000);
  for (const { name } of cluster.hosts) await cluster.stopAgent(name);
  await restoreState({ ...cluster, random: new SeededRandom(1) }, backup);
  for (const { name } of cluster.hosts) await cluster.startAgent(name);
  await cluster.clock.advance(20_000);
  deepEqual(await it.clientsOf("app"), ["client", "later"]);
  // A host that returns late may replay its mirror after the rebuild, so the replay itself must index.
  equal(it.entries().includes("app < later"), true);
});

Deno.test("the keys of two paths match exactly if the paths overlap", () => {
  const paths = ["/", "/srv", "/srv/a", "/srv/ab", "/srv/a/b", "/srv/a/b/c", "/srv//a", "/var/a"];
  for (const own of paths) {
    for (const other of paths) {
      const isFound = overlappingPathKeys(own).some((key) => pathKeys(other).includes(key));
      equal(isFound, overlaps(own, other), `${own} and ${other}`);
    }
  }
});
