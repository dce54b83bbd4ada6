/** A command reports a site as working only if the fronts' running reloads keep the site's replica. */
import { deepEqual, equal } from "node:assert/strict";
import { SimWorld } from "../laws/sim/sim_world.ts";

const site = "shop.example.org";
const web = {
  image: "localhost/witness:0",
  command: ["witness", "web", "0", "tcp:http=80"],
  expose: ["80"],
  "x-sites": [site],
  healthcheck: { test: ["CMD", "probe", "80"] },
  restart: "always",
};

Deno.test("service start waits for a front that is still loading the preceding stop", () =>
  SimWorld.with(async (world) => {
    const run = async (line) => {
      const { code, stderr } = await world.khutulun(line.split(" "));
      equal(code, 0, stderr);
    };
    await world.writeFolder("front", world.front.files);
    await run("service deploy front front/service.yaml");
    await world.writeFolder("shop", { "compose.yaml": JSON.stringify({ services: { web } }) });
    await run("service deploy shop shop/compose.yaml");

    for (const { life: { processes } } of world.cluster.hosts) {
      const perform = processes.perform.bind(processes);
      processes.perform = (command, ...rest) =>
        command.argv[1] === "reload"
          ? world.cluster.clock.sleep(8_000).then(() => perform(command, ...rest))
          : perform(command, ...rest);
    }
    await run("service stop shop");
    await run("service start shop");
    deepEqual((await world.underLoad([site], () => world.sleep(20_000))).slice(0, 1), []);
  }));
