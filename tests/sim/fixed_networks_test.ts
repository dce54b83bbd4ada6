import { deepEqual, equal } from "node:assert/strict";
import { playCase } from "../laws/checks/play_case.ts";
import { edit, node, tosca } from "../laws/directed/notation.ts";
import { SimWorld } from "../laws/sim/sim_world.ts";

Deno.test("the plan refuses to modify a network, or to replace it with the same subnet", async () => {
  const directed = tosca(
    {
      n0: node("Network", { properties: { subnet: "10.120.0.0/16" } }),
      n1: node("Container", { links: { n0: "Uses" } }),
    },
    edit("network", { "n0.properties.across_hosts": true }),
    edit("network", { "n0.properties.subnet": "10.121.0.0/16" }),
    edit("rename", { "n0.renames": 1 }),
    edit("network", { "n0.properties.isolated": true }),
  );
  const { failure, transcript } = await SimWorld.with((world) => playCase(world, directed));
  equal(failure, undefined);
  deepEqual([...new Set(transcript.join("\n").match(/(?<=what: )Cannot .* network .*/g))], [
    'Cannot change "across_hosts" of network "net0"',
    'Cannot change "subnet" of network "net0"',
    'Cannot create a new network for "anet0" with the subnet 10.120.0.0/16',
  ]);
});

Deno.test("a refused plan that renames a node has its own error", async () => {
  const directed = tosca({
    n0: node("Network", { properties: { elastic: true } }),
    n1: node("Container", {
      links: { n0: "Uses" },
      policies: { Redundancy: { min: 2, max: 2 }, Scattering: { mode: "strict" } },
    }),
  }, edit("network", { "n0.properties.elastic": undefined, "n0.renames": 1 }));
  const { failure, hasRefusal } = await SimWorld.with((world) => playCase(world, directed));
  deepEqual({ failure, hasRefusal }, { failure: undefined, hasRefusal: true });
});
