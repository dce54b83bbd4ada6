/** Tests data on unmounted disks, on a simulated cluster of three hosts. */
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { directoryByCommands } from "../support/plugins/model_plugins.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import {
  deployAndFollow,
  helloRef,
  helloRequest,
} from "../support/simulation/simulated_service.ts";
import type { Problem } from "../../core/base/mod.ts";
import type { MemoryDisk } from "../../core/sim/mod.ts";
import type { DataView } from "../../core/agent/mod.ts";
import { copySourceId } from "../../core/agent/features/data/directories/moved_data.ts";
import { testSize } from "../support/test_size.ts";

/** The time for the cluster to react. The full size also covers the periodic work that follows. */
const settleMs = testSize({ sample: 20_000, full: 60_000 });

const site = "/own/data/khutulun.hello.site-0";

/**
 * Creates a cluster with a web server that has written a page, and reboots its host without the data disk. With
 * `isNews`, the host has recorded only that the data arrived by a move.
 */
async function withoutDisk(path?: string, isNews = false) {
  const plugins = { directory: directoryByCommands };
  const cluster = await TestCluster.started(3, plugins, undefined, "/own/data");
  const { clock } = cluster;
  for (const { host } of cluster.hosts) {
    if (path !== undefined) host.machine.disk.makeDirectory(path, 0o755, true);
  }
  const options = { isAlone: true, content: "data", path } as const;
  await clock.run(deployAndFollow(cluster.agent("alpha"), options));
  const home = cluster.running("web")[0];
  const [to, helper] = ["alpha", "bravo", "charlie"].filter((each) => each !== home);
  const { machine } = cluster.of(home).host;
  const write = (text: string) => {
    machine.disk.append(`${path ?? site}/page`, new TextEncoder().encode(text), 0o644, true);
    machine.disk.syncAll();
  };
  write("old");
  await clock.advance(20_000);
  const boot = async (change: "mount" | "unmount" | "replace") => {
    await cluster.powerOff(home);
    if (isNews && change === "unmount") forgetMade(machine.disk);
    machine.dataDisk![change]();
    await cluster.boot(home);
    await clock.advance(settleMs);
  };
  const { handlers } = cluster.agent(helper);
  const data = async () => (await clock.run(handlers.data.list({}))).map(formatData);
  const pages = () =>
    Object.entries(machine.disk.texts()).filter(([path]) =>
      path.startsWith("/own/data/") && path.endsWith("/page")
    ).map(([path, text]) => `${path.includes(".aside-") ? "aside" : "in place"}: ${text}`);
  const deployHere = async () => {
    const options = { isAlone: true, content: "data", policies: onHost(home) } as const;
    await clock.run(handlers.services.deploy(helloRequest(options)));
    await clock.advance(settleMs);
  };
  const remove = async (purge?: true) => {
    await clock.run(handlers.services.delete(helloRef, { purge }));
    await clock.advance(settleMs);
    deepEqual(await clock.run(handlers.services.list()), [], "the deletion ends");
  };
  await boot("unmount");
  return { cluster, clock, home, to, handlers, boot, data, deployHere, pages, remove, write };
}

/** Removes `isMade` from a host's directory records. */
function forgetMade(disk: MemoryDisk): void {
  const made = /^ *isMade: true\n/gm;
  const notes = Object.entries(disk.texts()).filter(([, text]) => text.search(made) >= 0);
  ok(notes.length > 0);
  for (const [path, text] of notes) {
    disk.remove(path);
    disk.writeNew(path, new TextEncoder().encode(text.replaceAll(made, "")), 0o600);
  }
  disk.syncAll();
}

function onHost(host: string) {
  const types = ["org.khutulun:1.0::Placement"];
  return [{ name: "here", types, properties: { hosts: [host] }, targets: ["web"] }];
}

function formatData({ directory, host, state, usedBy, unmounted }: DataView): string {
  return [directory, host, state, ...usedBy, ...unmounted ? ["not mounted"] : []].join(" ");
}

Deno.test("a service can be deleted while its data disk is missing, and the data is set aside when the disk returns", async () => {
  for (const purge of [undefined, true] as const) {
    const { cluster, home, boot, data, deployHere, pages, remove } = await withoutDisk();
    deepEqual(await data(), [`site-0 ${home} used web-0 not mounted`]);
    await remove(purge);
    deepEqual(await data(), [`site-0 ${home} left not mounted`]);
    await deployHere();
    deepEqual(cluster.running("web"), [], "nothing begins below the mount point");
    await boot("mount");
    deepEqual([cluster.running("web"), pages()], [[home], ["aside: old"]]);
    deepEqual(await data(), [`site-0 ${home} used web-0`, `site-0 ${home} aside`]);
    await cluster.close();
  }
});

Deno.test("moved data on a missing disk is set aside when the disk returns", async () => {
  const { home, cluster, boot, data, pages, remove } = await withoutDisk(undefined, true);
  await remove();
  deepEqual(await data(), [`site-0 ${home} left not mounted`]);
  await boot("mount");
  deepEqual([pages(), await data()], [["aside: old"], [`site-0 ${home} aside`]]);
  await cluster.close();
});

Deno.test("data is set aside even if a power loss interrupts the rename and the disk is missing at the next boot", async () => {
  for (const hasLasted of [false, true]) {
    const { cluster, clock, home, handlers, boot, data, pages } = await withoutDisk();
    await boot("mount");
    const { host, life } = cluster.of(home);
    const { disk } = host.machine;
    const rename = disk.rename.bind(disk);
    let isCut = false;
    disk.rename = (from, to) => {
      if (from !== site || isCut) return rename(from, to);
      if (hasLasted) rename(from, to);
      disk.syncAll();
      isCut = true;
      life!.faults.stop();
    };
    await clock.run(handlers.services.delete(helloRef, {}));
    await clock.advance(5_000);
    ok(isCut);
    await boot("unmount");
    deepEqual(await clock.run(handlers.services.list()), [], "the deletion ends");
    await boot("mount");
    deepEqual([pages(), await data()], [["aside: old"], [`site-0 ${home} aside`]]);
    await cluster.close();
  }
});

Deno.test("a power loss does not restore a host's claim to the data of a deleted service", async () => {
  const { cluster, clock, home, to, handlers, boot, data, remove } = await withoutDisk();
  await boot("mount");
  await remove();
  const options = { isAlone: true, content: "data", policies: onHost(to) } as const;
  await clock.run(handlers.services.deploy(helloRequest(options)));
  await clock.advance(20_000);
  await boot("unmount");
  deepEqual(await data(), [`site-0 ${to} used web-0`, `site-0 ${home} aside not mounted`]);
  const { disk } = cluster.of(home).host.machine;
  deepEqual(disk.texts("/own/marks"), {});
  await cluster.close();
});

Deno.test("a host still tracks data whose disk returns during the deletion", async () => {
  const { cluster, clock, home, to, handlers, boot, data, pages } = await withoutDisk();
  const [policy] = onHost(to);
  const policies = [{ ...policy, targets: ["client"] }];
  await clock.run(handlers.services.deploy(helloRequest({ content: "data", policies })));
  await clock.advance(10_000);
  await cluster.powerOff(to);
  await clock.run(handlers.services.delete(helloRef, {}));
  await clock.advance(1_000);
  await boot("mount");
  deepEqual([pages(), await data()], [["aside: old"], [`site-0 ${home} aside`]]);
  await cluster.close();
});

Deno.test("mounting a replacement disk ends the wait for the lost disk's data", async () => {
  const { cluster, home, boot, data, deployHere, remove } = await withoutDisk();
  await remove();
  await boot("replace");
  deepEqual(await data(), []);
  await deployHere();
  deepEqual([cluster.running("web"), await data()], [[home], [`site-0 ${home} used web-0`]]);
  await cluster.close();
});

Deno.test("a service starts with an empty directory on a new disk only on request", async () => {
  const path = "/own/data/disk";
  const plugins = { directory: directoryByCommands };
  const cluster = await TestCluster.started(3, plugins, undefined, path);
  const { clock } = cluster;
  const options = { isAlone: true, content: "data", path, disk: "/dev/sdb1" } as const;
  await clock.run(deployAndFollow(cluster.agent("alpha"), options));
  const [home] = cluster.running("web");
  const { disk, dataDisk } = cluster.of(home).host.machine;
  disk.append(`${path}/page`, new TextEncoder().encode("old"), 0o644, true);
  disk.syncAll();
  await clock.run(cluster.agent(home).handlers.services.restart(helloRef, []));
  await clock.advance(settleMs);
  await cluster.powerOff(home);
  dataDisk!.unmount();
  dataDisk!.replace();
  await cluster.boot(home);
  await clock.advance(settleMs);
  deepEqual(cluster.running("web"), []);
  const { data } = cluster.agent(home).handlers;
  await clock.run(data.restore(helloRef, { directory: "site-0", empty: true }));
  await clock.advance(settleMs);
  deepEqual(cluster.running("web"), [home]);
  await cluster.close();
});

Deno.test("a deletion reports an unreadable disk, and finishes when the disk is unmounted", async () => {
  const { cluster, clock, home, handlers, boot, data } = await withoutDisk();
  await boot("mount");
  const { host, life } = cluster.of(home);
  const lift = life!.faults.add({ subject: /\/own\/data/, fault: { fail: "EIO" } });
  await clock.run(handlers.services.delete(helloRef, {}));
  await clock.advance(settleMs);
  const { lines } = await clock.run(handlers.why("hello", "default"));
  match(lines.join(), /site-0 is not removed from host .* EIO: /);
  lift();
  host.machine.dataDisk!.unmount();
  await clock.advance(180_000);
  deepEqual(await clock.run(handlers.services.list()), []);
  deepEqual(await data(), [`site-0 ${home} left not mounted`]);
  await cluster.close();
});

Deno.test("purged data on a missing disk is deleted when the disk returns", async () => {
  const { cluster, clock, handlers, boot, data, pages, remove } = await withoutDisk();
  await remove();
  const { purged } = await clock.run(handlers.data.purge({ service: "hello" }));
  deepEqual([purged.length, await data()], [1, []]);
  await boot("mount");
  deepEqual([pages(), await data()], [[], []]);
  await cluster.close();
});

Deno.test("a move and a drain report an unmounted disk", async () => {
  const { cluster, clock, home, to, handlers } = await withoutDisk();
  const refused = async (to: string): Promise<Problem> => {
    const move = handlers.services.move(helloRef, { instance: "web-0", to });
    return await clock.run(move.then(() => ok(false), ({ problem }) => problem));
  };
  const { what, why } = await refused(to);
  match(why!, /"\/own\/data", which is not mounted/);
  const drained = await clock.run(handlers.hosts.change(home, { drained: true, data: "move" }));
  deepEqual(drained.services.flatMap(({ problems }) => problems.map((each) => each.what)), [what]);
  await clock.run(handlers.hosts.change(home, { cordoned: false }));
  await clock.run(handlers.data.restore(helloRef, { directory: "site-0", empty: true, to }));
  await clock.advance(settleMs);
  deepEqual(cluster.running("web"), [to]);
  match((await refused(home)).why!, /"\/own\/data", which is not mounted/);
  await cluster.close();
});

Deno.test("an instance that started empty does not switch to its old data when the disk returns", async () => {
  const { cluster, clock, home, handlers, boot, data, pages, write } = await withoutDisk();
  const { disk } = cluster.of(home).host.machine;
  const { inode } = disk.find("/.disk/content/khutulun.hello.site-0")!;
  await clock.run(handlers.data.restore(helloRef, { directory: "site-0", empty: true }));
  await clock.advance(settleMs);
  deepEqual(cluster.running("web"), [home]);
  write("new");
  // Two disks can use the same inode number.
  Object.assign(disk.find(site)!, { inode });
  await clock.run(handlers.services.restart(helloRef, []));
  await clock.advance(20_000);
  await boot("mount");
  deepEqual([cluster.running("web"), pages()], [[], ["aside: old"]]);
  const { lines } = await clock.run(handlers.why("hello", "default"));
  match(lines.join(), /is hidden: another file system is mounted on "\/own\/data" now/);
  await clock.run(handlers.data.restore(helloRef, {}));
  await clock.advance(settleMs);
  deepEqual([cluster.running("web"), pages()], [[home], ["in place: old"]]);
  deepEqual(await data(), [`site-0 ${home} used web-0`]);
  await cluster.close();
});

Deno.test("a program does not start without the disk that its data was copied to, even if there are files below the mount point", async () => {
  const { cluster, clock, home, handlers, boot, pages, write } = await withoutDisk();
  const { disk } = cluster.of(home).host.machine;
  await clock.run(handlers.data.restore(helloRef, { directory: "site-0", empty: true }));
  await clock.advance(settleMs);
  write("new");
  await clock.advance(20_000);
  const copy = "/.disk/content/khutulun.hello.site-0";
  disk.removeAll(copy);
  disk.makeDirectory(copy, 0o755, true);
  disk.append(`${copy}/page`, new TextEncoder().encode("copied"), 0o644, true);
  disk.syncAll();
  await boot("mount");
  deepEqual([cluster.running("web"), pages()], [[home], ["in place: copied"]]);
  await boot("unmount");
  deepEqual([cluster.running("web"), pages()], [[], ["in place: new"]]);
  await cluster.close();
});

Deno.test("data that an administrator moved to a new disk is set aside on the new disk", async () => {
  const { clock, cluster, home, handlers, boot, pages, remove, write } = await withoutDisk();
  await clock.run(handlers.data.restore(helloRef, { directory: "site-0", empty: true }));
  await clock.advance(settleMs);
  write("new");
  await clock.advance(20_000);
  await boot("replace");
  deepEqual([cluster.running("web"), pages()], [[home], ["in place: new"]]);
  await boot("unmount");
  await remove();
  await boot("mount");
  deepEqual(pages(), ["aside: new"]);
  await cluster.close();
});

Deno.test("set-aside data that was moved to another disk stays listed while that disk is unmounted", async () => {
  const { clock, cluster, home, handlers, boot, data, pages, remove, write } = await withoutDisk();
  await clock.run(handlers.data.restore(helloRef, { directory: "site-0", empty: true }));
  await clock.advance(settleMs);
  write("new");
  await remove();
  await boot("replace");
  deepEqual(await data(), [`site-0 ${home} aside`]);
  await boot("unmount");
  deepEqual(await data(), [`site-0 ${home} aside not mounted`]);
  await boot("mount");
  deepEqual([pages(), await data()], [["aside: new"], [`site-0 ${home} aside`]]);
  await cluster.close();
});

Deno.test("the copy of a cancelled move is not used as data when its disk returns", async () => {
  const { cluster, clock, home, to, handlers } = await withoutDisk();
  const { machine } = cluster.of(to).host;
  const { disk, dataDisk } = machine;
  const write = (path: string, text: string) =>
    disk.append(path, new TextEncoder().encode(text), 0o644, true);
  disk.makeDirectory(site, 0o755, true);
  write(`${site}/page`, "copied");
  const notes = { root: `${site}.incoming-0123456789ab`, mount: "/own/data" };
  const placed = disk.find(site)!.inode;
  const folder = `/own/copies/0123456789ab.${copySourceId(helloRef, "site-0")}`;
  disk.makeDirectory(folder, 0o700, true);
  write(`${folder}/copy.json`, JSON.stringify({ ...notes, placed }));
  disk.syncAll();
  await cluster.powerOff(to);
  dataDisk!.unmount();
  await cluster.boot(to);
  await clock.advance(settleMs);
  await clock.run(handlers.data.restore(helloRef, { directory: "site-0", empty: true, to }));
  await clock.advance(settleMs);
  deepEqual(cluster.running("web"), [], "the new host first reports its own missing disk");
  await clock.run(handlers.data.restore(helloRef, { directory: "site-0", empty: true, to }));
  await clock.advance(settleMs);
  deepEqual(cluster.running("web"), [to], `not on ${home}`);
  await cluster.powerOff(to);
  dataDisk!.mount();
  await cluster.boot(to);
  await clock.advance(settleMs);
  deepEqual(cluster.running("web"), []);
  await cluster.close();
});

Deno.test("moved data is still used when its disk returns, despite leftover records of the move", async () => {
  const { cluster, home, boot, pages } = await withoutDisk();
  const { disk } = cluster.of(home).host.machine;
  const placed = disk.find("/.disk/content/khutulun.hello.site-0")!.inode;
  const notes = { root: `${site}.incoming-0123456789ab`, mount: "/own/data", placed };
  const folder = `/own/copies/0123456789ab.${copySourceId(helloRef, "site-0")}`;
  disk.makeDirectory(folder, 0o700, true);
  disk.append(`${folder}/copy.json`, new TextEncoder().encode(JSON.stringify(notes)), 0o644, true);
  disk.syncAll();
  await boot("unmount");
  await boot("mount");
  deepEqual([cluster.running("web"), pages()], [[home], ["in place: old"]]);
  await cluster.close();
});

Deno.test("a scratch directory is never reported as missing", async () => {
  const { cluster, clock, home, handlers } = await withoutDisk();
  deepEqual(cluster.running("web"), []);
  const scratch = helloRequest({ isAlone: true, content: "scratch", policies: onHost(home) });
  await clock.run(handlers.services.deploy(scratch));
  await clock.advance(settleMs);
  deepEqual(cluster.running("web"), [home]);
  await cluster.close();
});

Deno.test("a directory that is older than its service stays in place on a missing disk", async () => {
  const { cluster, data, boot, pages, remove } = await withoutDisk("/own/data/site");
  await remove();
  await boot("mount");
  deepEqual([pages(), await data()], [["in place: old"], ["site-0 bravo kept"]]);
  await cluster.close();
});

Deno.test("a directory on a missing disk stays in place if another service uses it", async () => {
  const { cluster, clock, home, handlers, boot, pages } = await withoutDisk();
  await boot("mount");
  const options = { isAlone: true, content: "data", path: site, policies: onHost(home) } as const;
  const ref = { ...helloRef, service: "other" };
  await clock.run(handlers.services.deploy({ ...helloRequest(options), ref }));
  await clock.advance(settleMs);
  deepEqual(cluster.running("web"), [home, home]);
  await boot("unmount");
  await clock.run(handlers.services.delete(helloRef, {}));
  await clock.advance(settleMs);
  await boot("mount");
  deepEqual([cluster.running("web"), pages()], [[home], ["in place: old"]]);
  await cluster.close();
});

Deno.test("no data is copied from below the mount point of a missing disk", async () => {
  const { cluster, clock, home } = await withoutDisk();
  cluster.of(home).host.machine.disk.makeDirectory(site, 0o755, true);
  const answer = cluster.agent(home).peer.copyData(copySourceId(helloRef, "site-0"), {
    ask: "size",
  });
  const code = await clock.run(answer.then(() => "copied", ({ problem }) => problem.code));
  equal(code, "COPY_UNMOUNTED");
  await cluster.close();
});

Deno.test("superseded data is set aside even if its host first returns without the disk", async () => {
  const { cluster, clock, home, to, handlers, boot, data } = await withoutDisk();
  await cluster.powerOff(home);
  await clock.advance(settleMs);
  await clock.run(handlers.data.restore(helloRef, { directory: "site-0", empty: true, to }));
  await clock.advance(settleMs);
  deepEqual(cluster.running("web"), [to]);
  await cluster.boot(home);
  await clock.advance(settleMs);
  deepEqual(await data(), [`site-0 ${to} used web-0`, `site-0 ${home} left not mounted`]);
  await boot("mount");
  deepEqual(await data(), [`site-0 ${to} used web-0`, `site-0 ${home} aside`]);
  await cluster.close();
});
