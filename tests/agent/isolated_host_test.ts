/** The other hosts report a host that answers gossip, but cannot write to shared storage. */
import { deepEqual, match } from "node:assert/strict";
import { deploySites, siteTemplate } from "../support/simulation/site_cluster.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";

Deno.test("an isolated host degrades its services, and gets no new instances", async () => {
  const web = await WebCluster.started(2);
  const { cluster } = web;
  try {
    const pinned = siteTemplate([], { hosts: ["bravo"] });
    await deploySites(web, "there", pinned);
    await deploySites(web, "here", siteTemplate([], { hosts: ["alpha"] }));
    const statusAfter = async (ms) => {
      await cluster.clock.advance(ms);
      const { causes, phase, services } = await web.run(web.handlers.cluster());
      return [phase, ...services.map(({ phase }) => phase), ...causes.map(({ title }) => title)];
    };
    const ready = ["ready", "ready", "ready"];
    cluster.of("bravo").isStoreAway = true;
    deepEqual(await statusAfter(5_000), ready);
    const degraded = ["degraded", "ready", "degraded", "bravo cannot write to shared storage"];
    deepEqual(await statusAfter(20_000), degraded);
    const [refusal] = (await deploySites(web, "new", pinned)).problems;
    match(refusal.why, /"bravo": it cannot write to shared storage/);
    cluster.of("bravo").isStoreAway = false;
    deepEqual(await statusAfter(20_000), ready);

    // The host is reported without a service too, and its next agent does not inherit the report.
    await web.run(web.handlers.services.delete({ namespace: "default", service: "there" }, {}));
    await cluster.clock.advance(30_000);
    cluster.of("bravo").isStoreAway = true;
    deepEqual(await statusAfter(25_000), ["degraded", "ready", degraded[3]]);
    await cluster.killAgent("bravo");
    cluster.of("bravo").isStoreAway = false;
    await cluster.startAgent("bravo");
    deepEqual(await statusAfter(20_000), ["ready", "ready"]);
  } finally {
    await cluster.close();
  }
});
