/** Rollouts to so many hosts that each host reads only its own status. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { RolloutCluster } from "../../support/cluster/rollout_cluster.ts";

/** A quarter of the replicas are updated at once. */
const [hosts, parallel] = [12, 3];
const everywhere = (version: string) => Array(hosts).fill(version);
const summary = /\/rollout\//;

async function deployed(isBroken = (_host: string, _version: string) => false) {
  const rollout = await RolloutCluster.start(hosts, {
    program: (host) => (_, { VERSION }) =>
      isBroken(host, VERSION) ? { exitsAfterMs: 10, exitCode: 1 } : {},
  });
  await rollout.follow(await rollout.deploy("v1"));
  return rollout;
}

const updatedCount = (rollout: RolloutCluster) =>
  rollout.versions().filter((each) => each === "v2").length;

Deno.test("the file operations of a host do not grow with the cluster", async () => {
  const counts = [];
  for (const size of [10, 60]) {
    using rollout = await RolloutCluster.start(size);
    counts.push([
      await rollout.countOperations("v1"),
      await rollout.countOperations("v2"),
      await rollout.countOperations(undefined),
    ]);
  }
  const [small, large] = counts;
  // One read of every status would add two operations for each further host.
  ok(large.every((count, at) => count <= small[at] + 20), String(counts));
  ok(small[0] <= 250 && small[1] <= 500 && small[2] <= 250, String(small));
});

Deno.test("a wide rolling update keeps its limit, and leaves no polling behind", async () => {
  using rollout = await deployed();
  await rollout.deploy("v2");
  equal(await rollout.mostUnavailable(25_000), parallel);
  deepEqual(rollout.versions(), everywhere("v2"));
  let polls = 0;
  rollout.onOperation = (_, path) => polls += Number(summary.test(path));
  await rollout.cluster.clock.advance(60_000);
  equal(polls, 0);
  await rollout.delete();
  await rollout.cluster.clock.advance(5_000);
  equal(await rollout.exists(), false);
});

for (const isFirstHostLost of [false, true]) {
  Deno.test(`a wide deletion waits for a slow host, ${isFirstHostLost ? "without" : "with"} its first host`, async () => {
    using rollout = await deployed();
    const { clock, hosts: all } = rollout.cluster;
    const subject = /\/observed\//;
    const repair = all[5].injectFault({ operations: ["rename"], subject, fault: { fail: "EIO" } });
    await rollout.delete();
    await clock.advance(40_000);
    equal(await rollout.exists(), true);
    if (isFirstHostLost) all[0].powerOff();
    repair();
    await clock.advance(100_000);
    equal(await rollout.exists(), false);
  });
}

Deno.test("the hosts of a stalled deletion do not read the statuses all at once", async () => {
  using rollout = await deployed();
  const { clock, hosts: all } = rollout.cluster;
  all[5].injectFault({ operations: ["rename"], subject: /\/observed\//, fault: { fail: "EIO" } });
  await rollout.delete();
  await clock.advance(25_000);
  const stalled = `/observed/${all[5].name}.yaml`;
  const reads: number[] = [];
  rollout.onOperation = (operation, path) => {
    if (operation === "stat" && path.endsWith(stalled)) reads[reads.length - 1]++;
  };
  for (let seconds = 0; seconds < 20; seconds++) {
    reads.push(0);
    await clock.advance(1_000);
  }
  ok(reads.reduce((sum, each) => sum + each) >= hosts - 1, String(reads));
  ok(Math.max(...reads) < hosts / 2, String(reads));
});

Deno.test("a wide rolling update keeps its pause", async () => {
  using rollout = await deployed();
  await rollout.deploy("v2", { Update: { parallel: 6, pause: "20 s" } });
  await rollout.cluster.clock.advance(19_000);
  equal(updatedCount(rollout), 6);
  await rollout.cluster.clock.advance(6_000);
  equal(updatedCount(rollout), hosts);
});

for (const skip of [0, 4]) {
  Deno.test(`a wide rolling update ends if the summary stops after ${skip} writes`, async () => {
    using rollout = await deployed();
    for (const host of rollout.cluster.hosts) {
      host.injectFault({ operations: ["rename"], subject: summary, skip, fault: { fail: "EIO" } });
    }
    await rollout.deploy("v2");
    equal(await rollout.mostUnavailable(60_000), parallel);
    deepEqual(rollout.versions(), everywhere("v2"));
  });
}

Deno.test("a wide rolling update ends if the summary's writer loses power", async () => {
  using rollout = await deployed();
  await rollout.deploy("v2");
  await rollout.cluster.clock.advance(2_000);
  rollout.cluster.hosts[0].powerOff();
  await rollout.cluster.clock.advance(60_000);
  equal(updatedCount(rollout), hosts - 1);
});

Deno.test("an outdated summary gives no host its turn", async () => {
  using rollout = await deployed();
  const { clock, hosts: all } = rollout.cluster;
  const path = "/state/namespaces/default/service/everywhere/rollout";
  const { stateFiles } = all[0].open().ports;
  const spec = { generation: 2, nonce: 1, progress: "d".repeat(hosts) };
  await clock.run(stateFiles.makeDirectory(path, { parents: true }));
  await clock.run(stateFiles.remove(`${path}/summary.yaml`).catch(() => {}));
  await clock.run(
    stateFiles.append(`${path}/summary.yaml`, JSON.stringify({ format: 1, kind: "rollout", spec })),
  );
  for (const host of all) {
    host.injectFault({ operations: ["rename"], subject: summary, fault: { fail: "EIO" } });
  }
  await rollout.deploy("v2");
  equal(await rollout.mostUnavailable(20_000), parallel);
});

Deno.test("a failed replica counts against the limit of a wide rolling update", async () => {
  using rollout = await deployed((host) => host === "h9");
  await rollout.cluster.clock.advance(20_000);
  await rollout.deploy("v2", { Update: { parallel, rollback: false } });
  equal(await rollout.mostUnavailable(40_000), parallel);
  ok(updatedCount(rollout) >= hosts - 1);
});

Deno.test("a wide update to a bad version is rolled back after the first batch", async () => {
  const reached = new Set();
  using rollout = await deployed((host, version) => version === "v2" && !!reached.add(host));
  equal((await rollout.follow(await rollout.deploy("v2"))).at(-1)!.kind, "failed");
  await rollout.cluster.clock.advance(30_000);
  deepEqual(rollout.versions(), everywhere("v1"));
  ok(reached.size <= parallel, [...reached].join());
});
