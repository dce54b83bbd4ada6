/** A replica keeps serving the proxies of other services that wait for their turn in a rolling update. */
import { deepEqual, equal, match } from "node:assert/strict";
import { models } from "../support/plugins/model_plugins.ts";
import { withVisibleStops } from "../support/plugins/visible_stops.ts";
import {
  deploySites,
  routesOn,
  siteFrontTemplate,
  siteTemplate,
} from "../support/simulation/site_cluster.ts";
import { appTemplate, frontTemplate, WebCluster } from "../support/simulation/web_cluster.ts";

const hosts = ["alpha", "bravo"];
const site = "shop.example.org";
const process = (request, host) => models.process(request, withVisibleStops(request, host));

/** Returns a version of a template whose proxies are updated 25 seconds apart. */
function slowProxies(template, version) {
  return template.replace("command: [ client ]", `$&, environment: { VERSION: "${version}" }`) +
    "    - slow: { type: Update, targets: [ proxy ], properties: { min_uptime: 25 s } }\n";
}

const cases = [{
  kind: "front",
  name: "edge/gate",
  key: site,
  proxies: siteFrontTemplate(...hosts),
  shop: (version) => siteTemplate([site], { replicas: 2, version, order: "stop-first" }),
}, {
  kind: "proxy",
  name: "gate",
  key: "shop",
  proxies: frontTemplate("shop").replace("1.0", "1.1")
    .replace("command: [ client ]", "$&, reload_signal: USR2")
    .replace("[ alpha ]", `[ ${hosts} ], each_host: true`),
  // Without systemd, only a removal drains a replica from a proxy.
  shop: (version) => appTemplate(version === 1 ? 2 : 1),
}];

for (const { kind, name, key, proxies, shop } of cases) {
  Deno.test(`a change during the rolling update of a ${kind} loses no request`, async () => {
    const web = await WebCluster.started(2, undefined, { process });
    await deploySites(web, "shop", shop(1));
    await deploySites(web, name, slowProxies(proxies, 1), 40_000);
    const lost = hosts.map((host) => web.watchRequests(() => routesOn(web, host)[key]));
    await deploySites(web, name, slowProxies(proxies, 2), 2_000);
    web.startMs = 3_000;
    await deploySites(web, "shop", shop(2), 12_000);
    const why = (await web.run(web.handlers.why("shop", "default"))).lines.join("\n");
    await web.cluster.clock.advance(90_000);
    deepEqual(lost.flat(), []);
    equal((await web.run(web.handlers.why("shop", "default"))).phase, "ready");
    // A front of another namespace stays anonymous.
    if (kind === "front") match(why, /until all replicas of a front have been updated/);
    await web.cluster.close();
  });
}
