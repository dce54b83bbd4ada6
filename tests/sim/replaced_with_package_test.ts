import { equal } from "node:assert/strict";
import { playCase } from "../laws/checks/play_case.ts";
import { SimWorld } from "../laws/sim/sim_world.ts";

Deno.test("a process of a service user replaces a unit after its package is installed", async () => {
  const plain = { properties: {}, links: {}, policies: {} };
  const nodes = {
    n0: {
      ...plain,
      type: "Process",
      properties: { replaces: "law-old-0.service" },
      links: { n1: { type: "Uses", properties: {} } },
    },
    n1: { ...plain, type: "Package" },
    n2: { ...plain, type: "Account" },
  };
  nodes.n0.links.n2 = { type: "Connection", properties: {} };
  const { failure } = await SimWorld.with((world) =>
    playCase(world, { format: "tosca", packaging: {}, nodes, steps: [] })
  );
  equal(failure, undefined);
});
