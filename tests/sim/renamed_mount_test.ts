import { deepEqual, equal } from "node:assert/strict";
import { playCase } from "../laws/checks/play_case.ts";
import { edit, node, tosca } from "../laws/directed/notation.ts";
import { SimWorld } from "../laws/sim/sim_world.ts";

Deno.test("the plan of a renamed directory leaves its mount in place", async () => {
  const mount = { source: "tmpfs", filesystem: "tmpfs", options: "mode=777" };
  const directed = tosca({
    n0: node("Process", { links: { n1: "Uses" } }),
    n1: node("Directory", { properties: { path: "/srv/law/a1", content: "scratch", ...mount } }),
  }, edit("rename", { "n1.renames": 1 }));
  const commands = [];
  const { failure } = await SimWorld.with((world) => {
    const run = world.khutulun.bind(world);
    world.khutulun = async (args) => {
      const output = await run(args);
      if (args.includes("--dry-run")) {
        const steps = JSON.parse(output.stdout).hosts.flatMap(({ steps }) => steps);
        commands.push(...steps.flatMap((step) => step.do.exec?.argv.join(" ") ?? []));
      }
      return output;
    };
    return playCase(world, directed);
  });
  equal(failure, undefined);
  deepEqual(commands, ["systemctl daemon-reload"]);
});
