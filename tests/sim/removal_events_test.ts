import { deepEqual } from "node:assert/strict";
import { playCase } from "../laws/checks/play_case.ts";
import { directedCases } from "../laws/directed/mod.ts";
import { SimWorld } from "../laws/sim/sim_world.ts";

Deno.test("an instance is reported as removed once, although the removal of its network waits", async () => {
  const directed =
    directedCases["server-stays-on-a-renamed-network-until-a-replaced-client-has-stopped"];
  let events;
  await SimWorld.with((world) => {
    const run = world.khutulun.bind(world);
    world.khutulun = async (args) => {
      if (args.includes("delete")) events ??= (await run(["event", "list", "shop"])).stdout;
      return run(args);
    };
    return playCase(world, directed);
  });
  deepEqual(events.match(/(?<=Removed )box3-\d/g), ["box3-1"]);
});
