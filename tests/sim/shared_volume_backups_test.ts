/** Backups and restores of a compose volume on a share, whose three replicas run on three hosts. */
import { deepEqual, equal, match, ok } from "node:assert/strict";
import type { FakeCommand } from "../../core/sim/mod.ts";
import { openStore } from "../../core/store/mod.ts";
import { backupFolder, shareFolder } from "../laws/cases/values.ts";
import { FileError } from "../../core/ports/mod.ts";
import { Session } from "../laws/checks/session.ts";
import { namesIn, readText, writeText } from "../laws/sim/disk.ts";
import { SimWorld } from "../laws/sim/sim_world.ts";

const path = `${shareFolder}/shop/uploads`;
const restoreLatest = ["data", "restore", "shop", "--backup", "latest", "--confirm"];

function setUp(world: SimWorld) {
  const { cluster } = world;
  const [disk, ...others] = cluster.hosts.map(({ host }) => host.machine.disk);
  for (const each of others) {
    const parent = each.find("/mnt")!;
    if (parent.kind === "directory") parent.entries.set("share", disk.find(shareFolder)!);
    each.syncAll();
  }
  const session = new Session(world, undefined);
  const write = async (backup = {}, { isShared = true } = {}) => {
    const extension = {
      ...(isShared && { share: shareFolder }),
      backup: { to: backupFolder, schedule: "by-hand", ...backup },
    };
    const web = {
      image: "localhost/witness:0",
      command: ["witness", "web", "0"],
      volumes: ["uploads:/uploads"],
      deploy: { replicas: 3 },
    };
    const project = { services: { web }, volumes: { uploads: { "x-khutulun": extension } } };
    await session.writeFolder("shop", { "compose.yaml": JSON.stringify(project) });
    return ["service", "deploy", "shop", "shop/compose.yaml"];
  };
  const run = async (args: readonly string[]) => {
    const outcome = await session.run(args);
    equal(outcome.code, 0, outcome.stderr);
    return outcome;
  };
  const json = async (...args: string[]) => JSON.parse((await run([...args, "-o", "json"])).stdout);
  const programs = async () => (await world.observe()).programs;
  const until = async (isDone: () => unknown, stepMs = 100) => {
    const deadlineMs = world.nowMs() + 300_000;
    while (!await isDone()) {
      ok(world.nowMs() < deadlineMs, `Timed out: ${isDone}`);
      await world.sleep(stepMs);
    }
  };
  return {
    ...{ cluster, disk, session, write, run, json, programs, until },
    async deploy(backup = {}) {
      await run(await write(backup));
      equal(new Set((await programs()).map(({ host }) => host)).size, 3);
      writeText(disk, `${path}/photo`, "old");
    },
    /** Makes a backup, and then changes the volume. */
    async backUp() {
      await run(["data", "backup", "shop"]);
      writeText(disk, `${path}/photo`, "new");
    },
    photo: () => readText(disk, `${path}/photo`),
    setAside: () =>
      namesIn(disk, `${shareFolder}/shop`).filter((name) => name !== "uploads")
        .map((name) => readText(disk, `${shareFolder}/shop/${name}/photo`)).sort(),
    /** Makes tar take a minute, which is longer than an idle export may keep programs stopped. Returns the hosts that have started tar. */
    async slowDownTar() {
      const started: string[] = [];
      for (const { host, name } of cluster.hosts) {
        const { commands } = host.surroundings;
        const tar: FakeCommand = (...args) => {
          started.push(name);
          return { ...commands!.tar(...args), lasts: { forMs: 60_000 } };
        };
        host.surroundings = { ...host.surroundings, commands: { ...commands, tar } };
        await cluster.stopAgent(name, { isRestart: true });
        await cluster.startAgent(name);
      }
      await world.sleep(10_000);
      return started;
    },
    /** Calls `before` whenever a host renames a copy to the volume's path. */
    onReplace(before: (host: string, from: string) => void) {
      for (const { host: { machine: { disk } }, name } of cluster.hosts) {
        const rename = disk.rename.bind(disk);
        disk.rename = (from, to) => {
          if (to === path) before(name, from);
          rename(from, to);
        };
      }
    },
  };
}

function test(
  name: string,
  work: (it: ReturnType<typeof setUp>, world: SimWorld) => Promise<void>,
) {
  Deno.test(name, () => SimWorld.with((world) => work(setUp(world), world)));
}

test(
  "a shared volume has one backup, and is replaced while no host runs its users",
  async (it, world) => {
    await it.deploy();
    await it.backUp();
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

test("backups outlast a move to the share and back, and a stopped service stays stopped", async (it) => {
  await it.run(await it.write({}, { isShared: false }));
  const localPhoto = async () => {
    const { host, path } = (await it.json("data", "list")).find((each) => each.state === "used");
    return [it.cluster.of(host).host.machine.disk, `${path}/photo`] as const;
  };
  writeText(...await localPhoto(), "local");
  await it.run(["data", "backup", "shop"]);
  await it.run(["service", "stop", "shop"]);
  await it.run([...await it.write(), "--confirm"]);
  await it.run(restoreLatest);
  deepEqual([it.photo(), await it.programs()], ["local", []]);

  // The first replica then uses another instance of the volume than `uploads-0`.
  await it.run(["service", "start", "shop"]);
  await it.run(["service", "move", "shop", "web-1", "--to", "h1"]);
  await it.run(["service", "move", "shop", "web-0", "--to", "h2"]);
  writeText(it.disk, `${path}/photo`, "shared");
  await it.run(["data", "backup", "shop"]);
  await it.run([...await it.write({}, { isShared: false }), "--confirm"]);
  await it.run(restoreLatest);
  equal(readText(...await localPhoto()), "shared");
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
