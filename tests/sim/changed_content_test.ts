/** A directory that had data gets another `content`. The warning of a later drain must state what happens to its files. */
import { doesNotMatch, equal, match } from "node:assert/strict";
import { Service } from "../laws/checks/service.ts";
import { Session } from "../laws/checks/session.ts";
import { node, tosca } from "../laws/directed/notation.ts";
import { SimWorld } from "../laws/sim/sim_world.ts";

const path = "/srv/law/b1";

function nodesWith(content: string) {
  return {
    n0: node("Process", { links: { n1: "Uses" } }),
    n1: node("Directory", { properties: { path, content } }),
  };
}

for (const [content, outcome] of [["scratch", "is deleted"], ["shared", "stays in place"]]) {
  Deno.test(`a drain warns that former data with "content: ${content}" ${outcome}`, () =>
    SimWorld.with(async (world) => {
      const service = new Service(new Session(world, undefined), tosca(nodesWith("data")));
      const { session } = service;
      await session.succeed(await service.write(nodesWith("data")));
      await world.sleep(5_000);
      const [{ host }] = (await world.observe()).programs;
      await session.succeed(await service.write(nodesWith(content)));

      const { code, stderr } = await session.run(["host", "drain", host, "--leave-data"]);
      equal(code, 0);
      match(stderr, new RegExp(`PLAN_DATA_LEFT[^]*directory on host "${host}" ${outcome}`));
      doesNotMatch(stderr, /set aside|data restore/);
      await world.sleep(5_000);
      doesNotMatch((await session.run(["data", "list"])).stdout, /set aside/);
      const files = Object.keys(world.cluster.of(host).host.files());
      equal(files.some((each) => each.startsWith(path)), content === "shared");
    }));
}
