import { deepEqual, equal } from "node:assert/strict";
import { playCase } from "../laws/checks/play_case.ts";
import { checked, compose, edit, inside, link, node } from "../laws/directed/notation.ts";
import { SimWorld } from "../laws/sim/sim_world.ts";

Deno.test("a compose service's new first site never leads to the old version's port", async () => {
  const directed = compose(
    {
      n0: node("Network"),
      n1: node("Container", {
        links: { n0: "Uses", n3: inside(8003) },
        policies: { ...checked, Redundancy: { max: 2 } },
      }),
      n3: node("Port", { properties: { sites: ["old.example.org"] } }),
    },
    edit("port", {
      n2: node("Port", { properties: { sites: ["new.example.org"] } }),
      "n1.links": { n0: link("Uses"), n2: inside(8002), n3: inside(8003) },
      "n1.version": 1,
    }),
  );
  const answers = new Set();
  const { failure } = await SimWorld.with((world) => {
    const request = async () => {
      answers.add(await world.request("new.example.org"));
      if (world.nowMs() < 40_000) world.cluster.clock.schedule(20, request);
    };
    request();
    return playCase(world, directed);
  });
  equal(failure, undefined);
  deepEqual([...answers].filter((each) => !each.startsWith("!")), ["n1 1"]);
});
