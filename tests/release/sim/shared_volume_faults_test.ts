/** Backups and restores of a shared volume that meet drains, lost hosts and failures. */
import { deepEqual, equal, match } from "node:assert/strict";
import { FileError } from "../../../core/ports/mod.ts";
import { readText } from "../../laws/sim/disk.ts";
import { path, restoreLatest, test } from "../../support/simulation/shared_volume.ts";

test(
  "a long backup keeps the users stopped on all hosts, and a restarted agent starts them",
  async (it, world) => {
    const started = await it.slowDownTar();
    await it.deploy({ schedule: "*:0/2" });
    await it.until(() => started.length > 0, 5_000);
    for (const _ of [1, 2, 3]) {
      deepEqual(await it.programs(), []);
      await world.sleep(15_000);
    }
    await it.cluster.killAgent(started[0]);
    await it.cluster.startAgent(started[0]);
    await it.until(async () => (await it.json("data", "backups"))[0].kept.length === 1, 5_000);
    await it.until(async () => (await it.programs()).length === 3);
  },
);

test(
  "other hosts continue the scheduled backups after a drain and after a power cut",
  async (it, world) => {
    const started = await it.slowDownTar();
    await it.deploy({ schedule: "*:0/2", stop: false, keep: 10 });
    const series = async () => (await it.json("data", "backups"))[0];
    await it.until(() => started.length > 0, 2_000);
    equal((await it.programs()).length, 3);
    await it.run(["host", "drain", "h1"]);
    await it.until(async () => (await series()).kept.length === 1, 5_000);
    await world.sleep(20_000);
    deepEqual(started, ["h1"]);
    await it.until(async () => (await series()).kept.length === 2, 5_000);
    deepEqual(started, ["h1", (await series()).host]);

    it.disk.syncAll();
    await world.powerOff(started[1], "power-cut");
    await it.until(async () => (await series()).kept.length === 3, 5_000);
    equal(new Set(started).size, 3);
    equal(started.length, 3);
    equal((await series()).why, undefined);
    await it.run(["data", "restore", "shop", "--backup", (await series()).kept[0], "--confirm"]);
  },
);

test(
  "a copy can be restored once while the host that has set it aside is down",
  async (it, world) => {
    await it.deploy();
    await it.run(["host", "drain", "h1"]);
    await it.backUp();
    await it.run(restoreLatest);
    const { copy, host } = (await it.json("data", "list")).find((each) => each.state === "aside");
    it.disk.syncAll();
    await world.powerOff(host, "power-cut");
    await it.until(async () => (await it.programs()).length === 3, 2_000);
    const undo = ["data", "restore", "shop", "uploads-0", "--copy", copy];
    await it.run(undo);
    equal(it.photo(), "new");
    match((await it.session.run(undo)).stderr, /AGENT_DATA_RESTORE[^]*is\s+not\s+there/);
    equal((await it.programs()).length, 3);
  },
);

test("a failed restore keeps all replicas stopped until it is cancelled", async (it, world) => {
  await it.deploy();
  await it.backUp();
  let copy: string | undefined;
  it.onReplace((_, from) => {
    if ((copy ??= from) === from) throw new FileError("EACCES", "rename", path);
  });
  const { errors, stderr } = await it.session.run(restoreLatest);
  deepEqual(errors, ["AGENT_DATA_RESTORE"], stderr);
  await it.run(["service", "scale", "shop", "web=4", "--no-wait"]);
  await it.run(["service", "start", "shop", "--no-wait"]);
  await world.sleep(30_000);
  deepEqual(await it.programs(), []);
  match((await it.session.run(["data", "backup", "shop"])).stderr, /restore .* is in progress/);
  match((await it.session.run(restoreLatest)).stderr, /Another restore/);
  const { stdout } = await it.session.run(["why", "shop"]);
  await it.run(/service restart shop \S+/.exec(stdout.replaceAll(/\s+/g, " "))![0].split(" "));
  deepEqual([it.photo(), (await it.programs()).length], ["new", 4]);
});

test("a shared volume's backup is restored after the volume has left the share", async (it) => {
  await it.deploy();
  await it.backUp();
  // The host of `uploads-0` no longer has the volume.
  await it.run(["host", "drain", "h1"]);
  await it.run([...await it.write({}, { isShared: false }), "--confirm"]);
  await it.run(restoreLatest);
  equal(readText(...await it.localPhoto()), "old");
});

test("a cancelled restore starts no program until the old data is back", async (it, world) => {
  await it.deploy();
  await it.backUp();
  let isFailing = true;
  it.onReplace(() => {
    if (isFailing) throw new FileError("EIO", "rename", path);
  });
  const { stderr } = await it.session.run(restoreLatest);
  await it.run(["service", "restart", "shop", "uploads-0", "--no-wait"]);
  await world.sleep(20_000);
  deepEqual(await it.programs(), []);
  const setAside = /previous data is still set aside in "\S+uploads.aside-/;
  match(stderr.replaceAll(/\s+/g, " "), setAside);
  match((await it.session.run(["why", "shop"])).stdout.replaceAll(/\s+/g, " "), setAside);
  isFailing = false;
  await it.until(async () => (await it.programs()).length === 3, 2_000);
  deepEqual([it.photo(), it.setAside()], ["new", ["old"]]);
});

test("a failed restore does not succeed because its copy is deleted", async (it, world) => {
  await it.deploy();
  await it.backUp();
  let copy: string | undefined;
  it.onReplace((_, from) => {
    if ((copy ??= from) === from) throw new FileError("EACCES", "rename", path);
  });
  await it.session.run(restoreLatest);
  it.disk.removeAll(copy!);
  await world.sleep(20_000);
  deepEqual([it.photo(), await it.programs()], ["new", []]);
  match((await it.session.run(["why", "shop"])).stdout, /is\s+not\s+there/);
});

test("no program starts while the parent of its volume cannot be listed", async (it, world) => {
  await it.deploy();
  let code: "EIO" | "EACCES" | undefined;
  for (const { host: { machine: { disk } } } of it.cluster.hosts) {
    const list = disk.list.bind(disk);
    disk.list = (at) => {
      if (code && `${at}/uploads` === path) throw new FileError(code, "list", at);
      return list(at);
    };
  }
  const startWith = async (failure: typeof code) => {
    await it.run(["service", "stop", "shop"]);
    code = failure;
    await it.run(["service", "start", "shop", "--no-wait"]);
    await world.sleep(15_000);
    const { length } = await it.programs();
    code = undefined;
    await it.until(async () => (await it.programs()).length === 3, 2_000);
    return length;
  };
  equal(await startWith("EIO"), 0);
  // A server that squashes root may always deny the listing, which matters only after a restore.
  equal(await startWith("EACCES"), 3);
  await it.run(["data", "restore", "shop", "uploads-0", "--empty", "--confirm"]);
  equal(await startWith("EACCES"), 0);
});
