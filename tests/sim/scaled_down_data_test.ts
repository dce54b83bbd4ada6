/** The data of a replica that was scaled down has no instance. Changes that affect the data must still name it. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { Service } from "../laws/checks/service.ts";
import { Session } from "../laws/checks/session.ts";
import { backupFolder } from "../laws/cases/values.ts";
import { node, tosca } from "../laws/directed/notation.ts";
import { SimWorld } from "../laws/sim/sim_world.ts";

const nodes = {
  n0: node("Process", { links: { n1: "Uses" }, policies: { Redundancy: { max: 2 } } }),
  n1: node("Directory", { properties: { path: "/srv/law/b1" } }),
};

/** Deploys two replicas with data, and scales down to one. */
async function scaledDown(world: SimWorld) {
  const service = new Service(new Session(world, undefined), tosca(nodes));
  const { session } = service;
  const scale = async (count: number) => {
    await session.succeed(service.command("service", "scale", `web0=${count}`));
    await world.sleep(5_000);
    return (await world.observe()).programs.map(({ host, data }) => ({ host, data }));
  };
  await session.succeed(await service.write(nodes));
  const both = await scale(2);
  const [running] = await scale(1);
  const idleHost = both.find(({ host }) => host !== running.host)!.host;
  return { service, session, scale, both, idleHost };
}

Deno.test("a drain warns about the data of a replica that was scaled down", () =>
  SimWorld.with(async (world) => {
    const { session, both, idleHost } = await scaledDown(world);
    for (const options of [["--dry-run"], ["--with-data"], []]) {
      const { code, stderr } = await session.run(["host", "drain", idleHost, ...options]);
      equal(code, 0);
      match(stderr, /PLAN_DATA_LEFT[^]*data1-\d of "shop" stays on host[^]*service scale shop/);
    }
    const empty = ["h1", "h2", "h3"].find((each) => both.every(({ host }) => host !== each))!;
    doesNotMatch((await session.run(["host", "drain", empty])).stderr, /PLAN_DATA_LEFT/);
  }));

for (const renamed of ["n0", "n1"] as const) {
  const what = nodes[renamed].type;
  Deno.test(`a renamed ${what} does not take a scaled-down replica's data without a confirmation`, () =>
    SimWorld.with(async (world) => {
      const { service, session, scale, both } = await scaledDown(world);
      const deploy = await service.write({
        ...nodes,
        [renamed]: { ...nodes[renamed], renames: 1 },
      });
      const { errors, stderr } = await session.run(deploy);
      deepEqual(errors, ["PLAN_DATA_EMPTY"]);
      match(stderr, /web0-1 of "shop" would start without the data in data1-\d[^]*scale up/);
      deepEqual(await scale(2), both);
      await session.succeed(deploy);
    }));
}

Deno.test("a replica that cannot return to its data needs a confirmation, and its data is then set aside", () =>
  SimWorld.with(async (world) => {
    const sharing = {
      n0: { ...nodes.n0, links: { ...nodes.n0.links, n2: nodes.n0.links.n1 } },
      n1: node("Directory"),
      n2: node("Directory", { properties: { single_copy: true } }),
    };
    const service = new Service(new Session(world, undefined), tosca(sharing));
    const { session } = service;
    const observe = async () => {
      await world.sleep(5_000);
      return (await world.observe()).programs;
    };
    const scale = (count: number) => service.command("service", "scale", `web0=${count}`);
    const move = (to: string) =>
      session.succeed(service.command("service", "move", "web0-0", "--to", to));
    const tokensOf = (programs) => programs.map(({ data }) => data.n1).sort();
    await session.succeed(await service.write(sharing));
    const first = await observe();
    const [from, to] = [first[0].host, first[0].host === "h2" ? "h3" : "h2"];
    await session.succeed(scale(1));
    await move(to);

    const { errors, stderr } = await session.run(scale(2));
    deepEqual(errors, ["PLAN_DATA_EMPTY"]);
    match(stderr, /web0-1 of "shop" would start without the data in data1-1/);
    await move(from);
    await session.succeed(scale(2));
    deepEqual(tokensOf(await observe()), tokensOf(first));

    await session.succeed(scale(1));
    await move(to);
    await session.succeed([...scale(2), "--confirm"]);
    await observe();
    match(
      (await session.run(["data", "list"])).stdout,
      new RegExp(`data1-1 .*${from} .*set aside`),
    );
    await move(from);
  }));

Deno.test("a backup of a directory without replicas names the scale-down, and not a missing policy", () =>
  SimWorld.with(async (world) => {
    const backedUp = {
      n0: node("Process", { links: { n1: "Uses" } }),
      n1: node("Directory", { policies: { Backup: { to: backupFolder } } }),
      n2: node("Process", { links: { n3: "Uses" } }),
      n3: node("Directory", { policies: { Backup: { to: backupFolder } } }),
    };
    const service = new Service(new Session(world, undefined), tosca(backedUp));
    const { session } = service;
    const scale = async (...counts: string[]) => {
      await session.succeed(service.command("service", "scale", ...counts));
      await world.sleep(5_000);
    };
    const backup = (...rest: string[]) => service.command("data", "backup", ...rest);
    const expectUnused = async (command: string[]) => {
      const { errors, stderr } = await session.run(command);
      deepEqual(errors, ["AGENT_BACKUP_UNKNOWN"]);
      match(stderr, /No replica of "shop" uses "data1"[^]*service scale shop web0=1/);
    };
    await session.succeed(await service.write(backedUp));
    await scale("web0=0");
    await expectUnused(backup("data1-0"));
    match((await session.run(backup("other-0"))).stderr, /has no backups of "other-0"/);
    await scale("web2=0");
    await expectUnused(backup());
    await scale("web0=1");
    await session.succeed(backup());
  }));

Deno.test("the removal of a host with a scaled-down replica's data needs a confirmation", () =>
  SimWorld.with(async (world) => {
    const service = new Service(new Session(world, undefined), tosca(nodes));
    const { session } = service;
    const scale = (count: number) => service.command("service", "scale", `web0=${count}`);
    // The commands run on h1, which cannot remove itself.
    await session.succeed(["host", "cordon", "h1"]);
    await session.succeed(await service.write(nodes));
    await session.succeed(scale(1));
    await session.succeed(["host", "uncordon", "h1"]);
    await world.sleep(5_000);
    const [{ host }] = (await world.observe()).programs;
    const idleHost = host === "h2" ? "h3" : "h2";
    await world.powerOff(idleHost, "power-cut");
    await world.sleep(30_000);
    await session.succeed(["host", "lost", idleHost, "--confirm"]);

    const { errors, stderr } = await session.run(["host", "remove", idleHost]);
    deepEqual(errors, ["AGENT_HOST_USED"]);
    match(stderr, /data1-\d of "shop"[^]*host remove h\d --confirm/);
    await session.succeed(["host", "remove", idleHost, "--confirm"]);
    await session.succeed(service.command("service", "delete"));
  }));
