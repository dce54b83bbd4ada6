/**
 * Tests the invariant checkers of the cluster simulation: each checker detects its violation, and reports none in a
 * healthy cluster.
 */
import assert from "node:assert/strict";
import { encodePacketMessage, labelBytes, sealPacket } from "../../core/gossip/codec/mod.ts";
import { SimulatedCluster } from "../../core/sim/cluster/mod.ts";
import {
  historyFindings,
  ProcessChecker,
  settlementFindings,
} from "../support/cluster/cluster_checkers.ts";
import {
  clusterParts,
  embedded,
  fullDeployRequest,
  type ServiceParts,
} from "../support/cluster/cluster_service.ts";
import { dataFindings } from "../support/cluster/data_checkers.ts";
import { DataClient } from "../support/cluster/data_client.ts";
import { disagreements, IncarnationChecker } from "../support/cluster/membership_checkers.ts";
import { StateWitness } from "../support/cluster/state_witness.ts";

/** Starts a two-host cluster with one service and all checkers. */
async function watched(parts: ServiceParts = {}) {
  const cluster = await SimulatedCluster.formed({
    seed: 1,
    hosts: 2,
    parts: clusterParts,
    embedded,
  });
  const witness = new StateWitness(cluster.shared, () => cluster.clock.monotonicMs());
  const processes = new ProcessChecker(cluster);
  const incarnations = new IncarnationChecker(cluster, cluster.id);
  const client = new DataClient(cluster);
  await cluster.start();
  await cluster.clock.advance(5_000);
  const { handlers } = cluster.hosts[0].agentProcess!.agent!;
  const request = fullDeployRequest("alpha", { version: "v1", count: 2 }, parts);
  await cluster.clock.run(handlers.services.deploy(request));
  await cluster.clock.advance(20_000);
  return { cluster, witness, processes, incarnations, client };
}

Deno.test("the checkers report no violation in a healthy cluster", async () => {
  const { cluster, witness, processes, incarnations } = await watched();
  assert.deepEqual(settlementFindings(cluster, witness), []);
  assert.deepEqual(disagreements(cluster), []);
  assert.deepEqual([...processes.findings, ...witness.findings, ...incarnations.findings], []);
  assert.ok(incarnations.seen > 0);
});

Deno.test("settlementFindings() reports stray processes, missing processes, and extra or missing claims", async () => {
  const { cluster, witness } = await watched();
  const found = () => settlementFindings(cluster, witness).join("\n");
  const [{ machine }] = cluster.hosts;
  const stray = machine.start({
    argv: ["web"],
    env: { VERSION: "v0" },
    unit: "khutulun.alpha.web-9",
  });
  assert.match(found(), /khutulun.alpha.web-9 \(v0\) runs on h1 but is not in the desired state/);
  machine.exit(stray);
  assert.equal(found(), "");

  const [path, text] = Object.entries(cluster.shared.texts("/hosts"))
    .find(([path]) => /\/claims\/tcp\/\d+$/.test(path))!;
  cluster.shared.remove(path);
  assert.match(found(), /tcp\/\d+ of alpha\/http-\d is not claimed/);
  const write = (at: string, content: string) =>
    cluster.shared.writeNew(at, new TextEncoder().encode(content), 0o644);
  write(path, text.replace("alpha", "bravo"));
  assert.match(found(), /is held by bravo\/http-\d and belongs to alpha/);
  cluster.shared.remove(path);
  write(path, text);
  assert.equal(found(), "");

  const process = machine.running().find(({ env }) => env.SERVICE === "alpha")!;
  cluster.hosts[0].stop();
  machine.exit(process);
  assert.match(found(), /alpha\/web-\d \(epoch 1\) on h1 does not run/);
});

Deno.test("StateWitness reports whether a requested change was written", async () => {
  const { cluster, witness } = await watched();
  assert.equal(witness.hasWritten("alpha", "h1", 0), true);
  assert.equal(witness.hasWritten("alpha", "h2", 0), false, "another has asked");
  assert.equal(witness.hasWritten("alpha", "h1", cluster.clock.monotonicMs()), false);
  assert.equal(witness.hasWritten("bravo", "h1", 0), false);
});

Deno.test("historyFindings() expects a change to keep a rollback, unless another graph has superseded the rollback", () => {
  const request = (generation: number, version: string, count = 1) => ({
    ...{ generation, atMs: generation * 10 },
    wish: { version, count, isDeleted: false },
  });
  const changes = [
    { whole: { version: "good", count: 1 } },
    { part: { version: "bad" } },
    { part: { count: 2 } },
  ].map((change, id) => ({ id, service: "alpha", change, askedMs: [10, 20, 40][id] }));
  /** Returns the versions that a scaling may have, given the request of each graph. */
  const accepted = (...requests: number[]) =>
    ["good", "bad"].filter((version) => {
      const rollback = { ...request(3, "good"), isRollback: true, failedGraph: 2 };
      const asked = [request(1, "good"), request(2, "bad"), rollback, request(4, version, 2)];
      const graphs = requests.map((serviceGeneration, at) => ({
        serviceGeneration,
        generation: at + 1,
        atMs: at * 10 + 11,
      }));
      const witness = { services: () => [], lives: () => [{ service: "alpha", asked, graphs }] };
      return historyFindings(witness as unknown as StateWitness, changes).length === 0;
    });
  assert.deepEqual(accepted(1, 2), ["good"]);
  assert.deepEqual(accepted(1, 2, 3), ["good"]);
  assert.deepEqual(accepted(1, 2, 2), ["bad"]);
});

Deno.test("ProcessChecker reports a process that is started twice, on one host or on two", async () => {
  const { cluster, processes } = await watched();
  const [one, other] = cluster.hosts;
  const web = { argv: ["web"], env: { SERVICE: "only-one" }, unit: "khutulun.only-one.web-0" };
  one.machine.start(web);
  other.clock.freeze();
  other.machine.start(web);
  assert.match(processes.findings.join(), /exclusive .* on h2 is started while it runs on h1/);
  one.machine.start({ ...web, env: {} });
  assert.match(processes.findings.join(), /web-0 on h1 is started while it runs/);
  const port = one.machine.listeners()[0].socket.slice("tcp/".length);
  one.machine.start({ argv: ["web"], env: { PORT: port }, unit: "other" });
  assert.match(processes.findings.join(), /other on h1 takes tcp\/\d+ which khutulun.alpha/);
});

Deno.test("ProcessChecker tolerates a duplicate process on a resumed host only for a grace period", async () => {
  const { cluster, processes } = await watched();
  const [one, other] = cluster.hosts;
  const web = { argv: ["web"], env: { SERVICE: "only-one" }, unit: "khutulun.only-one.web-0" };
  one.machine.start(web);
  one.clock.freeze();
  other.machine.start(web);
  await cluster.clock.advance(120_000);
  assert.deepEqual(processes.findings, []);
  one.clock.thaw();
  await cluster.clock.advance(5_000);
  assert.deepEqual(processes.findings, []);
  await cluster.clock.advance(30_000);
  assert.match(processes.findings.join(), /keeps running on h1 while it runs on h2 for 15 s/);
});

Deno.test("IncarnationChecker reports a host whose incarnation number decreases", async () => {
  const { cluster, incarnations } = await watched();
  const [from, to] = cluster.hosts;
  const say = (incarnation: number) => {
    const alive = {
      type: "alive",
      incarnation,
      node: from.name,
      addr: new Uint8Array([10, 0, 0, 1]),
      port: 7946,
      meta: new Uint8Array(),
      vsn: new Uint8Array([1, 5, 2, 0, 0, 0]),
    } as const;
    const label = labelBytes(cluster.id.slice(0, 16));
    cluster.network.onPacket!(from, to, sealPacket(encodePacketMessage(alive), { label }));
  };
  say(9);
  assert.deepEqual(incarnations.findings, []);
  say(8);
  assert.match(incarnations.findings.join(), /h1 goes back from incarnation 9 to 8/);
});

Deno.test("disagreements() reports an agent whose membership list is wrong", async () => {
  const { cluster } = await watched();
  cluster.hosts[1].powerOff();
  assert.match(disagreements(cluster).join(), /h1 believes h2, which has no power, alive/);
});

Deno.test("dataFindings() finds acknowledged writes in renamed directories, and reports lost writes", async () => {
  const { cluster, witness, client } = await watched({ content: "data" });
  const found = (mayLose = false) =>
    dataFindings(cluster, client.acknowledged, () => mayLose).join("\n");
  assert.deepEqual(settlementFindings(cluster, witness), []);
  assert.deepEqual([...new Set(client.acknowledged.map(({ host }) => host))].sort(), ["h1", "h2"]);
  const [{ directory }] = client.acknowledged;
  const [host] = cluster.hosts;
  const { disk } = host.machine;
  const lines = () => disk.texts(directory)[`${directory}/lines`].split("\n").length;

  const before = lines();
  host.powerOff();
  assert.equal(lines(), before - 1, "what was not acknowledged yet is gone");
  assert.equal(found(), "");
  host.powerOn();
  await cluster.clock.advance(30_000);
  assert.ok(lines() > before, "it goes on where it was");
  assert.equal(found(), "");

  disk.rename(directory, `${directory}.aside`);
  assert.equal(found(), "");
  disk.removeAll(`${directory}.aside`);
  assert.match(
    found(),
    /^alpha\/web-\d on h1 has lost what it wrote into \/\S+data-\d: lines \d+, \d+, \d+ and \d+ more$/,
  );
  assert.equal(found(true), "");
});
