/** A compose service that loses its replicas keeps its restricted site and its data, as after a scale-down. */
import { deepEqual, equal, match } from "node:assert/strict";
import { backupFolder } from "../laws/cases/values.ts";
import { SimWorld } from "../laws/sim/sim_world.ts";

const admin = "a.law.test/admin";
const program = (role, more) => ({
  image: "localhost/witness:0",
  command: ["witness", role, "0", "tcp:http=8000", "write:own=/own"],
  expose: [8000],
  ...more,
});

Deno.test("an inactive compose service keeps its restricted site, its data and its backups", () =>
  SimWorld.with(async (world) => {
    const succeed = async (line) => {
      const { code, stderr } = await world.khutulun(line.split(" "));
      equal(code, 0, `${line}\n${stderr}`);
    };
    const deploy = async (more) => {
      const web = program("web", { "x-sites": ["a.law.test"], volumes: ["common:/common"] });
      const ops = program("ops", {
        "x-sites": [{ site: admin, allow: ["127.0.0.2"] }],
        "x-khutulun": { backup: { to: backupFolder, before: ["true"] } },
        volumes: ["own:/own", "common:/common"],
        ...more,
      });
      const project = { services: { web, ops }, volumes: { own: {}, common: {} } };
      await world.writeFolder("shop", { "compose.yaml": JSON.stringify(project) });
      return "service deploy shop shop --min-uptime 0s";
    };
    const observe = async () => [
      (await world.requestAll([admin]))[admin].status,
      (await world.witnesses()).filter(({ role }) => role === "ops").map(({ data }) => data.own),
    ];
    await world.writeFolder("front", world.front.files);
    await succeed(`service deploy front ${world.front.template}`);
    await succeed(await deploy());
    const active = await observe();

    for (const form of [{ profiles: ["ops"] }, { deploy: { replicas: 0 } }]) {
      await succeed(await deploy(form));
      deepEqual(await observe(), [403, []]);
    }
    await succeed("data backup shop");
    // The conversion leaves out an inactive service with an unsupported setting.
    for (const more of [{ "x-sites": [] }, { "x-khutulun": { unknown: 1 } }]) {
      const command = await deploy({ profiles: ["ops"], ...more });
      match((await world.khutulun(command.split(" "))).stderr, /PLAN_SITE_PUBLIC$/m);
    }
    await succeed(await deploy());
    deepEqual(await observe(), active);
  }));
