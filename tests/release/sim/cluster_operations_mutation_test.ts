/**
 * Mutation tests for the order of lifecycle scripts: the checker must detect each injected bug, and report nothing
 * without it.
 */
import assert from "node:assert/strict";
import type { Files } from "../../../core/ports/mod.ts";
import type { ClusterParts } from "../../../core/sim/cluster/mod.ts";
import { MeshedCluster } from "../../support/cluster/meshed_cluster.ts";
import { overridden } from "../../support/cluster/overridden.ts";

type Mutation = NonNullable<ClusterParts["wrapPorts"]>;

const hosts = 2;

/** Deploys, updates and deletes a service, and returns the findings. */
async function lifecycleFindings(bend?: Mutation): Promise<string> {
  const meshed = await MeshedCluster.started(1, { wrapPorts: bend }, hosts);
  const { cluster, scripts: { operations }, service } = meshed;
  const ref = { namespace: "default", service };
  const { agent } = cluster.hosts[0].agentProcess!;
  const { services } = agent!.handlers;
  await cluster.clock.run(services.deploy({ ref, inputs: { version: "v2" } }));
  await cluster.clock.advance(30_000);
  const zone = `khutulun.${service}.zone-0`;
  const versions = cluster.hosts.map(({ name }) => operations.versionOf(zone, name));
  if (!bend) assert.deepEqual(versions.filter(Boolean), ["v2"]);
  await cluster.clock.run(services.delete(ref, {}));
  await cluster.clock.advance(30_000);
  if (!bend) assert.ok(operations.succeeded.get(`${zone} delete`)?.size);
  return operations.findings.join("\n");
}

Deno.test("lifecycle operations run once and in order", async () => {
  assert.equal(await lifecycleFindings(), "");
});

Deno.test("a script that is running when the data disk is remounted leaves the disk's records unchanged", async () => {
  const { cluster, scripts: { operations }, service } = await MeshedCluster.started(1, {}, 1);
  const [host] = cluster.hosts;
  const { dataDisk, disk } = host.machine;
  const folder = `/own/data/khutulun.${service}.zone-0`;
  const noted =
    () => [operations.versionOf(`khutulun.${service}.zone-0`, host.name), disk.texts(folder)];
  const before = noted();
  host.powerOff();
  dataDisk!.unmount();
  host.powerOn();
  const isRunning = () =>
    disk.find("/run") && disk.list("/run").some((name) => name.startsWith("script-"));
  for (let look = 0; look < 600 && !isRunning(); look++) await cluster.clock.advance(100);
  assert.ok(isRunning());
  dataDisk!.mount();
  await cluster.clock.advance(30_000);
  assert.deepEqual(noted(), before);
  assert.deepEqual(operations.findings, []);
});

Deno.test("a relationship's script folder is removed from a host after the target has moved away", async () => {
  for (const isDeleted of [false, true]) {
    const { cluster, scripts: { operations }, service } = await MeshedCluster.started(3, {}, hosts);
    const zone = `khutulun.${service}.zone-0`;
    const from = cluster.hosts.find(({ name }) => operations.versionOf(zone, name))!;
    const to = cluster.hosts.find((each) => each !== from)!;
    const left = () =>
      from.machine.disk.list("/own/data").filter((name) => /zonefile.*target$/.test(name));
    assert.equal(left().length, 1);
    const { services } = from.agentProcess!.agent!.handlers;
    const ref = { namespace: "default", service };
    await cluster.clock.run(services.move(ref, { instance: "zone-0", to: to.name }));
    await cluster.clock.advance(1_000);
    // At this point the script is still running, and outlasts the reconcile pass.
    if (isDeleted) await cluster.clock.run(services.delete(ref, {}));
    await cluster.clock.advance(120_000);
    if (!isDeleted) assert.ok(from.machine.running().length > 0, "it still has other parts");
    assert.deepEqual(left(), []);
    assert.deepEqual(operations.findings, []);
  }
});

Deno.test("mutation: the checkers detect an operation that runs again after it succeeded", async () => {
  // Delete the completion record as soon as it is read.
  const forgetful: Mutation = (ports) => ({
    ...ports,
    files: overridden(ports.files, {
      readText: async (path) => {
        const text = await ports.files.readText(path);
        if (path.endsWith("/create.done")) await ports.files.remove(path);
        return text;
      },
    }),
  });
  assert.match(await lifecycleFindings(forgetful), /zone-0 create runs again on h\d/);
});

Deno.test("mutation: the checkers detect an operation that does not wait for its dependency", async () => {
  const hasty: Mutation = (ports) => ({
    ...ports,
    stateFiles: overridden(
      ports.stateFiles,
      {
        readText: async (path) => {
          const text = await ports.stateFiles.readText(path);
          return /\/clout\.\d+$/.test(path) ? text.replaceAll("::Dependency", "::Other") : text;
        },
      } satisfies Partial<Files>,
    ),
  });
  assert.match(
    await lifecycleFindings(hasty),
    /add_target runs on h\d before .* add_source has succeeded/,
  );
});
