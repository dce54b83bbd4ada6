/** A pass must not wait for something that only a later pass does. Such a wait ends at the readiness timeout of 90 seconds. */
import { equal, ok } from "node:assert/strict";
import { playCase } from "../../laws/checks/play_case.ts";
import { directedCases } from "../../laws/directed/mod.ts";
import { checked, compose, edit, inside, link, node, tosca } from "../../laws/directed/notation.ts";
import { SimWorld } from "../../laws/sim/sim_world.ts";

const on = (host: string) => ({ Placement: { hosts: [host] } });

const cases = {
  "a drain moves a database and its client": compose({
    n0: node("Network"),
    n1: node("Container", {
      links: { n0: "Uses", n2: link("Uses", { properties: { inside: "/data" } }) },
    }),
    n2: node("Directory"),
    n3: node("Container", { links: { n0: "Uses", n1: "Dependency" } }),
  }, { operation: "drain", node: "n1" }),
  "a delete runs a teardown script while another program of its host waits for another host": tosca(
    {
      n0: node("Process", {
        links: { n1: "Dependency" },
        policies: on("h3"),
        scripts: "configure",
      }),
      n1: node("Process", { links: { n2: "Dependency" }, policies: on("h2") }),
      n2: node("Process", { policies: on("h3") }),
    },
  ),
  "a stop waits for an idle job whose host waits for another program": tosca({
    n0: node("Process", {
      properties: { schedule: "*-02-29 03:00" },
      links: { n1: "Dependency" },
      policies: on("h3"),
    }),
    n1: node("Process", { links: { n2: "Dependency" }, policies: on("h2") }),
    n2: node("Process", { policies: on("h3") }),
  }, { operation: "stop-start", node: "n1" }),
  "a second stop waits for a finished job whose host waits for another program": tosca(
    {
      n0: node("Process", {
        properties: { schedule: "once" },
        links: { n1: "Dependency" },
        policies: on("h3"),
      }),
      n1: node("Process", { links: { n2: "Dependency" }, policies: on("h2") }),
      n2: node("Process", { policies: on("h3") }),
    },
    { operation: "stop-start", node: "n1" },
    { operation: "stop-start", node: "n1" },
  ),
  "a delete releases an adopted container whose host waits for another program": tosca({
    n0: node("Unit", {
      properties: { container: "law-own-n0" },
      links: { n1: "Dependency" },
    }),
    n1: node("Process", { links: { n2: "Dependency" }, policies: on("h2") }),
    n2: node("Process", { policies: on("h1") }),
  }),
  "an exclusive server moves away from its client": tosca({
    n0: node("Process", {
      properties: { exclusive: true },
      links: { n1: "Reserves" },
      policies: { ...checked, Redundancy: { max: 3 }, Placement: { hosts: ["h3"] } },
    }),
    n1: node("Port", { properties: { sites: ["s.example.org"] } }),
    n2: node("Process", { links: { n0: "Connection" }, policies: on("h3") }),
  }, edit("policy", { "n0.policies.Placement.properties.hosts": ["h1"] })),
  "a client indirectly needs a local replica that awaits its image": tosca({
    n0: node("Process", { links: { n1: "Connection" }, policies: on("h3") }),
    n1: node("Process", { links: { n2: "Connections", n4: "Reserves" }, policies: on("h2") }),
    n2: node("Container", {
      links: { n3: inside(8000) },
      policies: { Redundancy: { max: 2 }, Placement: { hosts: ["h1", "h3"] } },
      isBuilt: true,
    }),
    n3: node("Port"),
    n4: node("Port"),
  }),
  "a deploy adopts a unit whose host waits for the unit's client": tosca({
    n0: node("Unit", { properties: { unit: "law-own-n0.service" } }),
    n1: node("Process", { links: { n0: "Dependency" }, policies: on("h2") }),
    n2: node("Process", { links: { n1: "Dependency" }, policies: on("h1") }),
  }),
  "a drain moves a database whose client has relationship scripts":
    directedCases["drain-moves-a-database-and-a-client-that-starts-late"],
  "a scale-down runs the teardown scripts of relationships on other hosts": tosca({
    n0: node("Process", { links: { n1: "Reserves" }, policies: { Redundancy: { max: 3 } } }),
    n1: node("Port"),
    n2: node("Process", {
      links: { n0: link("Connections", { scripts: "grant" }) },
      policies: { Redundancy: { max: 3 } },
    }),
  }, { operation: "scale", node: "n2", replicas: 1 }),
};

for (const [name, directed] of Object.entries(cases)) {
  Deno.test(`${name} without a readiness timeout`, () =>
    SimWorld.with(async (world) => {
      const { failure, hasRefusal } = await playCase(world, directed);
      equal(failure ?? hasRefusal, false);
      ok(world.nowMs() < 90_000, `the case took ${world.nowMs()} ms of virtual time`);
    }));
}
