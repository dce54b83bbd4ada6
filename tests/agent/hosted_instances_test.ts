/** Tests of programs hosted inside other instances, on three simulated hosts. */
import { deepEqual, equal } from "node:assert/strict";
import type { JsonObject } from "../../core/base/mod.ts";
import { TestCluster } from "../support/simulation/test_cluster.ts";
import { uploadOf } from "../support/simulation/simulated_host.ts";
import { follow, helloRef } from "../support/simulation/simulated_service.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

/** The simulated command that each node runs. */
const programs = { box: "web", inner: "client" };

function node(name: keyof typeof programs, edges: JsonObject[], version: string): JsonObject {
  const properties = { command: [programs[name]], environment: { VERSION: version } };
  return { id: name, name, index: 0, count: 1, types: [type("Process")], properties, edges };
}

/** Returns a template with two `box` instances on different hosts, each hosting one program. */
function boxes(version: string): string {
  const inside = {
    name: "inside",
    index: 0,
    target: "box",
    capability: "enterable",
    types: [type("Inside"), type("Dependency")],
    metadata: { "khutulun.follows": "target" },
  };
  return JSON.stringify({
    format: 1,
    policies: [
      { name: "two", types: [type("Redundancy")], properties: { min: 2 }, targets: ["box"] },
      { name: "apart", types: [type("Scattering")], properties: {}, targets: ["box"] },
    ],
    vertexes: [node("inner", [inside], version), node("box", [], version)],
  });
}

Deno.test("a hosted program starts after its hosting instance and stops before it, even if that instance moves", async () => {
  const cluster = await TestCluster.started(3);
  const { clock } = cluster;
  const homes =
    () => [cluster.running(programs.box).sort(), cluster.running(programs.inner).sort()];
  /** Advances time, asserting that no hosted program runs without its `box` instance. */
  const pass = async (seconds: number) => {
    for (let tick = 0; tick < seconds * 10; tick++) {
      await clock.advance(100);
      const [around, inner] = homes();
      deepEqual(inner.filter((host) => !around.includes(host)), []);
    }
  };
  const together = async (hosts: number) => {
    const [around, inner] = homes();
    deepEqual([around.length, new Set(around).size, inner], [2, hosts, around]);
    const [{ phase }] = await clock.run(cluster.agent("alpha").handlers.services.list());
    equal(phase, "ready");
  };
  const deploy = async (version: string) => {
    const template = { upload: uploadOf({ "service.yaml": boxes(version) }) };
    const { handlers } = cluster.agent("alpha");
    const { generation } = await handlers.services.deploy({ ref: helloRef, template });
    return await follow(handlers, generation);
  };
  for (const version of ["v1", "v2"]) {
    const deployed = deploy(version);
    await pass(60);
    equal((await deployed)?.kind, "settled");
    await together(2);
  }

  const gone = cluster.running(programs.box).find((host) => host !== "alpha")!;
  const drained = cluster.agent("alpha").handlers.hosts.change(gone, { drained: true });
  await pass(60);
  await drained;
  equal(cluster.running(programs.box).includes(gone), false);
  await together(2);

  const lost = cluster.running(programs.box).find((host) => host !== "alpha")!;
  await cluster.powerOff(lost);
  await pass(120);
  await together(1);
  await cluster.close();
});
