import { deepEqual } from "node:assert/strict";
import { siteTemplate } from "../support/simulation/site_cluster.ts";
import { refOf, WebCluster } from "../support/simulation/web_cluster.ts";

Deno.test("a move without a host chooses another host that the policies allow", async () => {
  const web = await WebCluster.started(3);
  const hosts = ["alpha", "charlie"];
  await web.deploy("shop", siteTemplate([], { hosts }));
  const [before] = web.hostsOfServers();
  const { generation } = await web.run(
    web.handlers.services.move(refOf("shop"), { instance: "web-0" }),
  );
  await web.follow("shop", generation);
  deepEqual(web.hostsOfServers(), hosts.filter((each) => each !== before));
  await web.cluster.close();
});
