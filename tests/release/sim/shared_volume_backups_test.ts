/** Backups and restores of a shared volume. */
import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import { FileError } from "../../../core/ports/mod.ts";
import { openStore } from "../../../core/store/mod.ts";
import { shareFolder } from "../../laws/cases/values.ts";
import { namesIn, writeText } from "../../laws/sim/disk.ts";
import { path, restoreLatest, test } from "../../support/simulation/shared_volume.ts";

test(
  "a shared volume has one backup, and is replaced while no host runs its users",
  async (it, world) => {
    await it.deploy();
    const doctor = async () =>
      JSON.stringify(await it.cluster.clock.run(it.cluster.agent("h2").handlers.doctor()));
    match(await doctor(), /No backup is configured for uploads-0 of shop/);
    await it.backUp();
    doesNotMatch(await doctor(), /No backup is configured/);
    const [series, ...others] = await it.json("data", "backups");
    deepEqual([series.directory, series.kept.length, others], ["uploads-0", 1, []]);
    match((await it.run(["data", "restore", "shop", "uploads-2", "--trial"])).stdout, /succeeded/);
    equal(it.photo(), "new");

    const running: number[] = [];
    it.onReplace(() => void it.programs().then(({ length }) => running.push(length)));
    await it.run(restoreLatest);
    deepEqual([it.photo(), (await it.programs()).length], ["old", 3]);
    await world.sleep(1_000);
    deepEqual(it.setAside(), ["new"]);

    await it.run(["data", "restore", "shop"]);
    deepEqual([it.photo(), it.setAside(), running], ["new", ["old"], [0, 0]]);
    await it.run(["data", "restore", "shop", "uploads-1", "--empty", "--confirm"]);
    deepEqual([namesIn(it.disk, path), it.setAside()], [[], ["new", "old"]]);
    equal((await it.programs()).length, 3);
  },
);

test(
  "another host finishes a restore whose host was lost between the two renames",
  async (it, world) => {
    await it.deploy();
    await it.run(["host", "drain", "h1"]);
    await it.backUp();
    let lost: string | undefined;
    it.onReplace((host) => {
      if ((lost ??= host) === host) throw new FileError("EIO", "rename", path);
    });
    await it.run([...restoreLatest, "--no-wait"]);
    await it.until(() => lost);
    it.disk.syncAll();
    await world.powerOff(lost!, "power-cut");
    equal(it.photo(), undefined);
    await it.until(async () => (await it.programs()).length > 0);
    deepEqual([it.photo(), it.setAside()], ["old", ["new"]]);
  },
);

test("a local volume's backup is restored on the share, and a stop outlasts it", async (it) => {
  await it.run(await it.write({}, { isShared: false }));
  writeText(...await it.localPhoto(), "local");
  await it.run(["data", "backup", "shop"]);
  await it.run(["service", "stop", "shop"]);
  await it.run([...await it.write(), "--confirm"]);
  await it.run(restoreLatest);
  deepEqual([it.photo(), await it.programs()], ["local", []]);
});

test("backups and restores that cannot be safe are refused", async (it) => {
  const refuses = async (args: readonly string[], why: RegExp) => {
    const { code, stderr } = await it.session.run(args);
    ok(code !== 0, stderr);
    match(stderr.replaceAll(/\s+/g, " "), why);
  };
  await refuses(await it.write({ pause: true }), /PLAN_POLICY.*A pause works on one host/);
  await refuses(await it.write({ to: `${path}/backups` }), /PLAN_POLICY.*inside the shared volume/);
  await it.deploy();
  await it.backUp();
  const pids = async () => (await it.programs()).map(({ pid }) => pid);
  const before = await pids();

  it.disk.rename(`${shareFolder}/shop`, `${shareFolder}/other`);
  it.disk.symlink(`${shareFolder}/other`, `${shareFolder}/shop`);
  await refuses(["data", "backup", "shop"], /shop" is a symbolic link/);
  await refuses(restoreLatest, /shop" is a symbolic link/);
  it.disk.remove(`${shareFolder}/shop`);
  it.disk.rename(`${shareFolder}/other`, `${shareFolder}/shop`);
  deepEqual(await pids(), before);

  const reader = {
    image: "localhost/witness:0",
    command: ["witness", "reader", "0"],
    volumes: [`${path}:/in:ro`],
  };
  await it.session.writeFolder("viewer", {
    "compose.yaml": JSON.stringify({ services: { reader } }),
  });
  await it.run(["service", "deploy", "viewer", "viewer/compose.yaml"]);
  await refuses(restoreLatest, /service "viewer" uses .* too/);

  const { ports } = it.cluster.of("h3").host.ports();
  const writer = { host: "h3", boot: "test" };
  const host = (await it.cluster.clock.run(openStore({ ...ports, root: "/state", writer }))).host(
    "h3",
  );
  await it.cluster.clock.run(
    host.read().then((spec) =>
      host.write({
        ...spec,
        capabilities: spec.capabilities.filter((each) => each !== "shared-backups"),
      })
    ),
  );
  await refuses(restoreLatest, /AGENT_HOST_OLDER/);
  await refuses(await it.write({ keep: 2 }), /AGENT_HOST_OLDER/);
  equal(it.photo(), "new");
});

test(
  "a new deploy lists the deleted service's backups, and a lost host has no files",
  async (it, world) => {
    await it.deploy();
    await it.backUp();
    const [{ kept, last }] = await it.json("data", "backups");
    await it.run(["service", "delete", "shop", "--volumes"]);
    await it.deploy();
    await world.sleep(5_000);
    const [again] = await it.json("data", "backups");
    deepEqual([again.kept, again.last], [kept, last]);

    await world.powerOff("h3", "power-cut");
    await it.until(
      async () => (await it.json("data", "list")).every(({ host }) => host !== "h3"),
      2_000,
    );
  },
);
