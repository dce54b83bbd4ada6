/** A node that returns gets its set-aside data back. If that is impossible, the plan and `why` report the loss. */
import { deepEqual, doesNotMatch, match, notDeepEqual } from "node:assert/strict";
import type { Nodes } from "../laws/cases/model.ts";
import { backupFolder } from "../laws/cases/values.ts";
import { Service } from "../laws/checks/service.ts";
import { Session } from "../laws/checks/session.ts";
import { node, tosca } from "../laws/directed/notation.ts";
import { SimWorld } from "../laws/sim/sim_world.ts";

const directory = node("Directory", { properties: { path: "/srv/law/b1" } });
const without = { n0: node("Process") };
const nodes = { ...without, n1: node("Process", { links: { n2: "Uses" } }), n2: directory };

async function deployed(world: SimWorld, first: Nodes = nodes) {
  const service = new Service(new Session(world, undefined), tosca(first));
  const { session } = service;
  const run = async (args: readonly string[]): Promise<void> => {
    await session.succeed(args);
    await world.sleep(3_000);
  };
  const deploy = async (version: Nodes): Promise<void> => await run(await service.write(version));
  const data = async () =>
    (await world.observe()).programs.filter(({ role }) => role === "n1")
      .map(({ host, data }) => ({ host, data }));
  const why = async (): Promise<string> => (await session.run(["why", "shop"])).stdout;
  /** Checks that a rollback needs a confirmation, then confirms the rollback. */
  const rollBackWithLoss = async (reason: RegExp, ...options: string[]): Promise<void> => {
    const rollback = service.command("service", "rollback", ...options);
    const { errors, stderr } = await session.run(rollback);
    deepEqual([...new Set(errors)], ["PLAN_DATA_EMPTY"], stderr);
    match(stderr.replaceAll(/\s+/g, " "), reason);
    await run([...rollback, "--confirm"]);
    match(await why(), /does not use all of its data/);
  };
  await deploy(first);
  return { service, run, deploy, data, why, rollBackWithLoss, original: await data() };
}

Deno.test("each deploy of a removed node returns to its data, until the data is purged", () =>
  SimWorld.with(async (world) => {
    const { service, run, deploy, data, why, rollBackWithLoss, original } = await deployed(world);
    for (let round = 0; round < 2; round++) {
      await deploy(without);
      await deploy(nodes);
      deepEqual(await data(), original);
      match(await why(), /is up to date/);
    }
    await deploy(without);
    await run(service.command("data", "purge", "--confirm"));
    await rollBackWithLoss(/has expired or was deleted/);
    match(await why(), /started without its earlier data/);
  }));

Deno.test("a new service of the same name does not get removed data", () =>
  SimWorld.with(async (world) => {
    const { service, run, deploy, data, original } = await deployed(world);
    await deploy(without);
    await run(service.command("service", "delete"));
    await deploy(nodes);
    notDeepEqual((await data())[0].data, original[0].data);
  }));

Deno.test("a rollback needs confirmation if the data's host is lost", () =>
  SimWorld.with(async (world) => {
    const { service, run, deploy, rollBackWithLoss, original } = await deployed(world);
    const host = original[0].host === "h3" ? "h2" : "h3";
    await run(service.command("service", "move", "web1-0", "--to", host));
    await deploy(without);
    await world.powerOff(host, "power-cut");
    await world.sleep(120_000);
    await run(["host", "lost", host, "--confirm"]);
    await rollBackWithLoss(/is lost or has left the cluster/);
  }));

Deno.test("a rollback needs confirmation if another directory has taken the path", () =>
  SimWorld.with(async (world) => {
    const { service, run, deploy, data, rollBackWithLoss, original } = await deployed(world);
    await deploy(without);
    await deploy({ ...nodes, n2: { ...directory, renames: 1 } });
    const [{ host }] = original;
    if ((await data())[0].host !== host) {
      await run(service.command("service", "move", "web1-0", "--to", host));
    }
    await rollBackWithLoss(/another directory now uses/, "--to", "1");
  }));

Deno.test("`why` reports a restored backup only until the directory is replaced", () =>
  SimWorld.with(async (world) => {
    const n2 = node("Directory", { policies: { Backup: { to: backupFolder } } });
    const { service, run, why } = await deployed(world, { ...nodes, n2 });
    await run(service.command("data", "backup"));
    await run(service.command("data", "restore", "data2-0", "--backup", "latest", "--confirm"));
    await run(service.command("service", "restart"));
    match(await why(), /was restored at/);
    await run(service.command("data", "restore", "data2-0", "--empty", "--confirm"));
    doesNotMatch(await why(), /was restored at/);
  }));
