/** The removal of programs that have lifecycle scripts. */
import { deepEqual } from "node:assert/strict";
import { ScriptedCluster, scriptsFor, templateOf } from "../support/simulation/scripted_cluster.ts";
import { refOf } from "../support/simulation/web_cluster.ts";

const shop = refOf("shop");

Deno.test("a process with scripts leaves a host together with its dependency", async () => {
  await ScriptedCluster.with(2, async (cluster) => {
    const { web } = cluster;
    await cluster.deploy(templateOf(
      [
        "cache: { type: Process, properties: { command: [client] } }",
        `web: { type: Process, properties: { command: [client] }, requirements: [{ dependency: cache }], ${
          scriptsFor("standard", "configure", "delete")
        } }`,
      ],
      {},
      ["together: { type: Colocation, targets: [cache, web] }"],
    ));
    const from = cluster.running()[0].split(" ").at(-1)!;
    const to = from === "alpha" ? "bravo" : "alpha";

    const { services } = await web.run(web.handlers.hosts.change(from, { drained: true }));
    deepEqual(services.flatMap(({ problems }) => problems), []);
    await web.follow("shop", services[0].generation);
    deepEqual(cluster.running(), [`cache-0 on ${to}`, `web-0 on ${to}`]);

    const { generation, problems } = await web.run(web.handlers.services.delete(shop, {}));
    deepEqual(problems, []);
    await web.follow("shop", generation);
    deepEqual([cluster.running(), cluster.scripts.at(-1)], [[], "end delete web-0"]);
  });
});
