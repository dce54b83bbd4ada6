/** No program starts while the disk of its data directory is not mounted, even if the directory has never been used. */
import { deepEqual, match, ok } from "node:assert/strict";
import { directoryByCommands } from "../../../../../tests/support/plugins/model_plugins.ts";
import { TestCluster } from "../../../../../tests/support/simulation/test_cluster.ts";
import {
  deployAndFollow,
  helloRef,
  helloRequest,
} from "../../../../../tests/support/simulation/simulated_service.ts";
import { MemoryDisk, MemoryFiles, VirtualClock } from "../../../../sim/mod.ts";
import { DataDisks } from "./data_disks.ts";
import { fstabEntries } from "../../../services/data/host_shares.ts";

const site = "/own/data/khutulun.hello.site-0";

/** Starts hosts that have a data disk on `/own/data`. */
async function started(hosts = 1) {
  const plugins = { directory: directoryByCommands };
  const cluster = await TestCluster.started(hosts, plugins, undefined, "/own/data");
  const { clock } = cluster;
  const { machine } = cluster.of("alpha").host;
  const handlers = () => cluster.agent("alpha").handlers;
  const deploy = async (path?: string): Promise<void> => {
    const request = helloRequest({ isAlone: true, content: "data", path });
    await clock.run(handlers().services.deploy(request));
    await clock.advance(10_000);
  };
  const why = async (): Promise<string> =>
    (await clock.run(handlers().why("hello", "default"))).lines.join("\n");
  const restoreEmpty = () =>
    clock.run(handlers().data.restore(helloRef, { directory: "site-0", empty: true }));
  return { cluster, clock, machine, handlers, deploy, why, restoreEmpty };
}

Deno.test("a first deploy waits for a disk that was mounted before the last boot", async () => {
  const { cluster, clock, machine, deploy, why } = await started();
  await cluster.powerOff("alpha");
  machine.dataDisk!.unmount();
  await cluster.boot("alpha");
  await deploy();
  deepEqual([cluster.running("web"), machine.disk.find(site)], [[], undefined]);
  match(await why(), /"\/own\/data", which is not mounted/);
  machine.dataDisk!.mount();
  await clock.advance(60_000);
  deepEqual(cluster.running("web"), ["alpha"]);
  await cluster.close();
});

Deno.test("a first deploy waits for a disk that only /etc/fstab lists", async () => {
  const { cluster, machine: { disk }, deploy, why } = await started();
  disk.makeDirectory("/etc", 0o755, true);
  const line = "/dev/sdc1 /own/data/big ext4 nofail 0 2\n";
  disk.writeNew("/etc/fstab", new TextEncoder().encode(line), 0o644);
  await deploy("/own/data/big/site");
  deepEqual(cluster.running("web"), []);
  match(await why(), /"\/own\/data\/big", which is not mounted/);
  await cluster.close();
});

Deno.test("data restore --empty starts a first deploy without a disk that is reported as missing", async () => {
  const { cluster, clock, machine, deploy, restoreEmpty } = await started();
  machine.dataDisk!.unmount();
  await deploy();
  deepEqual(cluster.running("web"), []);
  await restoreEmpty();
  await clock.advance(10_000);
  deepEqual(cluster.running("web"), ["alpha"]);
  await cluster.close();
});

Deno.test("data restore --empty does not give up a disk that goes missing after the request", async () => {
  const { cluster, clock, deploy } = await started(2);
  await deploy();
  const [home] = cluster.running("web");
  const { dataDisk } = cluster.of(home).host.machine;
  const { data } = cluster.agent(home === "alpha" ? "bravo" : "alpha").handlers;
  await cluster.powerOff(home);
  await clock.run(data.restore(helloRef, { directory: "site-0", empty: true }));
  dataDisk!.unmount();
  await cluster.boot(home);
  await clock.advance(10_000);
  deepEqual(cluster.running("web"), []);
  dataDisk!.mount();
  await clock.advance(60_000);
  deepEqual(cluster.running("web"), [home]);
  await cluster.close();
});

Deno.test("a slow request for an empty directory does not give up a disk that goes missing meanwhile", async () => {
  const plugins = { directory: directoryByCommands };
  const cluster = await TestCluster.started(2, plugins, undefined, "/own/data");
  const { clock } = cluster;
  await clock.run(deployAndFollow(cluster.agent("alpha"), { isAlone: true, content: "data" }));
  const [home] = cluster.running("web");
  const { agent, faults } = cluster.of(home === "alpha" ? "bravo" : "alpha").life!;
  const resume = faults.add({ subject: /\/service\/hello$/, fault: { hang: true } });
  const request = agent.handlers.data.restore(helloRef, { directory: "site-0", empty: true });
  await clock.advance(100);
  await cluster.powerOff(home);
  cluster.of(home).host.machine.dataDisk!.unmount();
  await cluster.boot(home);
  await clock.advance(10_000);
  resume();
  ok((await clock.run(request)).changed);
  await clock.advance(30_000);
  deepEqual(cluster.running("web"), []);
  await cluster.close();
});

Deno.test("a program does not start if its disk is unmounted between the plan and the start", async () => {
  const { cluster, machine: { disk, dataDisk }, deploy, why } = await started();
  const makeDirectory = disk.makeDirectory.bind(disk);
  disk.makeDirectory = (path, ...rest) => {
    const made = makeDirectory(path, ...rest);
    if (path === site && dataDisk!.isMounted) {
      dataDisk!.unmount();
      // With a directory below the mount point, the plugin still reports the directory as ready.
      makeDirectory(path, ...rest);
    }
    return made;
  };
  await deploy();
  ok(!dataDisk!.isMounted);
  deepEqual(cluster.running("web"), []);
  match(await why(), /"\/own\/data", which is not mounted/);
  await cluster.close();
});

Deno.test("a move waits until the disk of the new host is mounted", async () => {
  const { cluster, clock, handlers, deploy } = await started(2);
  await deploy();
  const [from] = cluster.running("web");
  const to = from === "alpha" ? "bravo" : "alpha";
  const { disk, dataDisk } = cluster.of(to).host.machine;
  dataDisk!.unmount();
  await clock.run(handlers().services.move(helloRef, { instance: "web-0", to }));
  await clock.advance(20_000);
  deepEqual([cluster.running("web"), disk.list("/own/data")], [[from], []]);
  dataDisk!.mount();
  await clock.advance(60_000);
  deepEqual(cluster.running("web"), [to]);
  await cluster.close();
});

Deno.test("fstabEntries() returns mount points, without comments, swap and the root file system", () => {
  const text = [
    "# /dev/sdz1 /old ext4 defaults 0 0",
    "UUID=1 / ext4 defaults 0 1",
    "/swapfile none swap sw 0 0",
    "",
    "  LABEL=big\t/srv/my\\040disk/  xfs nofail",
    "server:/export /mnt/share nfs",
  ].join("\n");
  deepEqual(fstabEntries(text), [
    { at: "/srv/my disk", source: "LABEL=big", type: "xfs" },
    { at: "/mnt/share", source: "server:/export", type: "nfs" },
  ]);
});

Deno.test("an empty directory is not offered instead of a share", async () => {
  const { cluster, clock, machine: { disk }, deploy, handlers } = await started();
  disk.makeDirectory("/etc", 0o755, true);
  const line = "h1:/shared /own/data/share glusterfs nofail 0 0\n";
  disk.writeNew("/etc/fstab", new TextEncoder().encode(line), 0o644);
  await deploy("/own/data/share/site");
  await clock.advance(60_000);
  const why = JSON.stringify(await clock.run(handlers().why("hello", "default")));
  match(why, /Start the share's server/);
  ok(!why.includes("--empty"));
  await cluster.close();
});

Deno.test("the mount unit of a missing share is started again, but not that of a disk", async () => {
  const [clock, files, commands] = [new VirtualClock(), new MemoryFiles(new MemoryDisk()), []];
  for (const path of ["/etc", "/proc/self"]) await files.makeDirectory(path, { parents: true });
  await files.append("/etc/fstab", "h1:/shared /share glusterfs\n/dev/sdb /disk ext4\n");
  await files.append("/proc/self/mountinfo", "1 0 8:1 / / rw - ext4 /dev/sda rw\n");
  const run = async ({ argv }) => {
    if (commands.push(argv.join(" ")) === 1) return;
    await files.append(
      "/proc/self/mountinfo",
      "2 1 0:9 / /share rw - fuse.glusterfs h1:/shared rw\n",
    );
  };
  const own = { disks: { read: () => Promise.resolve() } };
  const disks = new DataDisks({
    clock,
    files,
    options: { systemd: "system" },
    own,
    processes: { run },
  });
  for (const path of ["/disk/a", "/share/a", "/share/b"]) ok(await disks.missingAfterMount(path));
  deepEqual(commands, ["systemctl start -- /share"]);
  await clock.advance(10_000);
  deepEqual(await disks.missingAfterMount("/share/a"), undefined);
});
