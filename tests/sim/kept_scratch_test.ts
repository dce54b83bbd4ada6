import { deepEqual } from "node:assert/strict";
import { playCase } from "../laws/checks/play_case.ts";
import { node, tosca } from "../laws/directed/notation.ts";
import { SimWorld } from "../laws/sim/sim_world.ts";

Deno.test("a scale-down lists kept scratch directories, but no directory with shared content", async () => {
  const directed = tosca({
    n0: node("Process", {
      links: { n1: "Uses", n2: "Uses" },
      policies: { Redundancy: { max: 3 } },
    }),
    n1: node("Directory", { properties: { keep: true, content: "scratch" } }),
    n2: node("Directory", { properties: { keep: true, content: "shared" } }),
  }, { operation: "scale", node: "n0", replicas: 1 });
  let listed;
  const { failure } = await SimWorld.with((world) => {
    const run = world.khutulun.bind(world);
    world.khutulun = async (args) => {
      if (args.includes("delete")) listed = (await run(["data", "list"])).stdout;
      return run(args);
    };
    return playCase(world, directed);
  });
  deepEqual(listed.match(/data\d-\d(?= .* kept for)/g), ["data1-0", "data1-2"]);
  // The case's last check reports what the purge has left. The manual says that shared content stays in place.
  deepEqual(failure.detail.match(/data\d-\d/g), ["data2-0", "data2-2"]);
});
