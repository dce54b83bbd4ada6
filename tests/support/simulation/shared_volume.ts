/** A compose volume on a share with a backup, whose three replicas run on three simulated hosts. */
import { equal, ok } from "node:assert/strict";
import type { DataView } from "../../../core/api/mod.ts";
import type { FakeCommand } from "../../../core/sim/mod.ts";
import { backupFolder, shareFolder } from "../../laws/cases/values.ts";
import { Session } from "../../laws/checks/session.ts";
import { namesIn, readText, writeText } from "../../laws/sim/disk.ts";
import { SimWorld } from "../../laws/sim/sim_world.ts";

export const path = `${shareFolder}/shop/uploads`;
export const restoreLatest = ["data", "restore", "shop", "--backup", "latest", "--confirm"];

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
    async localPhoto() {
      const { host, path } = (await json("data", "list")).find((each: DataView) =>
        each.state === "used"
      );
      return [cluster.of(host).host.machine.disk, `${path}/photo`] as const;
    },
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

export function test(
  name: string,
  work: (it: ReturnType<typeof setUp>, world: SimWorld) => Promise<void>,
) {
  Deno.test(name, () => SimWorld.with((world) => work(setUp(world), world)));
}
