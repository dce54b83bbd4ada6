/** Tests that completion records become invalid if their node was deleted while their disk was not mounted. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { fullDeployRequest, refOf } from "../../../../../tests/support/cluster/cluster_service.ts";
import { MeshedCluster } from "../../../../../tests/support/cluster/meshed_cluster.ts";

const item = "khutulun.alpha.zone-0";
const folder = `/own/data/${item}`;

/** Deploys a service with scripts on one host, then boots the host without its data disk and deletes the service. */
async function deletedWithoutDisk(prepare?: (meshed: MeshedCluster) => void) {
  const meshed = await MeshedCluster.started(1, {}, 1);
  const { cluster: { clock, hosts: [host] }, scripts: { operations }, service } = meshed;
  const { disk, dataDisk } = host.machine;
  prepare?.(meshed);
  host.powerOff();
  dataDisk!.unmount();
  host.powerOn();
  await clock.advance(25_000);
  await meshed.ask(({ handlers }) => handlers.services.delete(refOf(service), {}));
  await clock.advance(25_000);
  deepEqual(await meshed.ask(({ handlers }) => handlers.services.list()), []);
  equal(operations.succeeded.get(`${item} create`)?.size, 0);
  const deploy = async (): Promise<void> => {
    const request = fullDeployRequest(service, { version: "v1", count: 1 }, { isMeshed: true });
    await meshed.ask(({ handlers }) => handlers.services.deploy(request));
    await clock.advance(30_000);
  };
  return { meshed, clock, host, disk, dataDisk: dataDisk!, operations, deploy };
}

Deno.test("a node that was deleted without its disk runs create and add_source when it is deployed again", async () => {
  const { clock, host, dataDisk, operations, deploy } = await deletedWithoutDisk();
  host.powerOff();
  dataDisk.mount();
  host.powerOn();
  await clock.advance(5_000);
  await deploy();
  equal(operations.succeeded.get(`${item} create`)?.size, 1);
  const link = "khutulun.alpha.zonefile-0.dependency.0.scripts.target";
  equal(operations.succeeded.get(`${link} add_source`)?.size, 1);
  deepEqual(operations.findings, []);
});

Deno.test("files that scripts wrote into a stale folder are set aside when the disk returns", async () => {
  const { clock, disk, dataDisk } = await deletedWithoutDisk(({ cluster }) => {
    const { disk } = cluster.hosts[0].machine;
    disk.writeNew(`${folder}/table`, new TextEncoder().encode("rows"), 0o644);
    disk.syncAll();
  });
  dataDisk.mount();
  await clock.advance(65_000);
  const left = disk.list("/own/data").filter((name) => name.includes(".zone"));
  equal(left.length, 1);
  ok(left[0].startsWith(`${item}.aside-`));
  deepEqual(disk.list(`/own/data/${left[0]}`), ["table"]);
});

Deno.test("the records of a later deployment remain valid if they are copied to a new disk", async () => {
  const { meshed, clock, disk, dataDisk, deploy } = await deletedWithoutDisk();
  await deploy();
  const record = disk.find(`${folder}/create.done`);
  ok(record);
  dataDisk.replace();
  await clock.advance(65_000);
  equal(disk.find(`${folder}/create.done`), record);
  equal(disk.find("/own/stale-folders.yaml"), undefined);
  await meshed.ask(({ handlers }) => handlers.services.delete(refOf(meshed.service), {}));
  await clock.advance(25_000);
  deepEqual(disk.list("/own/data").filter((name) => name.includes(".zone")), []);
});
