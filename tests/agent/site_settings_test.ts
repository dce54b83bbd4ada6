/** No front serves a site without its restrictions. */
import { deepEqual, match, rejects } from "node:assert/strict";
import {
  deploySites,
  parseRef,
  routedHosts,
  siteFrontTemplate,
  siteTemplate,
} from "../support/simulation/site_cluster.ts";
import { WebCluster } from "../support/simulation/web_cluster.ts";
import { openStore } from "../../core/store/mod.ts";

const oldFront = siteFrontTemplate("alpha");
const newFront = oldFront.replace(
  "serves_sites: true",
  "$&, site_features: [ allow, login, wildcard ]",
);
const withSettings = (settings, sites = ["a.org", "b.org/x"]) =>
  siteTemplate(sites, {
    port: `open_to: [ connections ], site_settings: { a.org/admin: { ${settings} } }`,
  });
const restricted = withSettings("allow: [ 10.9.0.0/24 ]");

async function withFront(front, test) {
  const web = await WebCluster.started(1);
  await deploySites(web, "front", front);
  const problemsOf = async (name, template) =>
    (await deploySites(web, name, template)).problems.map(({ severity, what, why }) =>
      `${severity}: ${what}. ${why}`
    ).join("\n");
  await test(web, problemsOf);
  await web.cluster.close();
}

Deno.test("a front without a restriction refuses the site's deploy, and later gets no replica for the name", () =>
  withFront(oldFront, async (web, problemsOf) => {
    match(await problemsOf("shop", restricted), /^error: .* does not support "allow"$/);
    deepEqual(routedHosts(web), {});
    match(
      await problemsOf("shop", withSettings("compress: true")),
      /^warning: .* is served without "compress"/,
    );
    await deploySites(web, "front", newFront);
    deepEqual((await web.deploy("shop", restricted)).at(-1).kind, "settled");
    deepEqual(routedHosts(web), {
      "a.org/admin": ["alpha"],
      "a.org": ["alpha"],
      "b.org/x": ["alpha"],
    });
    match(
      await problemsOf("front", oldFront),
      /^warning: This front will not serve all sites.*: allow$/,
    );
    deepEqual(routedHosts(web), { "a.org/admin": [], "a.org": [], "b.org/x": ["alpha"] });
  }));

Deno.test("invalid settings, a missing secret and an older agent refuse the deploy", () =>
  withFront(newFront, async (web, problemsOf) => {
    match(await problemsOf("shop", withSettings("allow: []")), /^error: .*"allow" is invalid$/);
    match(await problemsOf("shop", withSettings("alow: [ 10.9.0.1 ]")), /^error: .*alow/);
    match(await problemsOf("shop", withSettings("login: staff")), /^error: .*no secret "staff"/);
    match(
      await problemsOf("shop", withSettings("compress: true", ["a.org/admin/"])),
      /^error: .* twice/,
    );
    const { ports } = web.cluster.of("alpha").host.ports();
    const store = await web.run(
      openStore({ ...ports, root: "/state", writer: { host: "alpha", boot: "test" } }),
    );
    const host = store.host("alpha");
    await web.run(host.read().then((spec) => host.write({ ...spec, capabilities: [] })));
    match(await problemsOf("shop", restricted), /^error: .*ignores the settings/);
    deepEqual(routedHosts(web), {});
  }));

Deno.test("a wildcard and a name that it matches belong to one namespace, which alone reads their logs", () =>
  withFront(newFront, async (web, problemsOf) => {
    deepEqual(await problemsOf("team/shop", siteTemplate(["x.a.org", "*.b.org"])), "");
    for (const site of ["*.a.org/x", "x.b.org"]) {
      match(await problemsOf("other/shop", siteTemplate([site])), /^error: .*overlaps a name/);
    }
    deepEqual(await problemsOf("other/shop", siteTemplate(["b.org", "x.y.b.org", "y.a.org"])), "");
    deepEqual(await problemsOf("team/blog", siteTemplate(["x.b.org"])), "");
    const logs = web.handlers.services.logs({ namespace: "other", service: "shop" }, undefined, {
      follow: false,
      site: "x.a.org",
    });
    await rejects(web.run(logs), /has no site "x.a.org"/);
  }));

Deno.test("a deploy warns of each way around a restriction, and its removal needs confirmation", () =>
  withFront(newFront.replace("allow,", "allow, strip_prefix,"), async (web, problemsOf) => {
    const safe = withSettings("allow: [ 10.9.0.0/24 ]", ["a.org"]);
    match(
      await problemsOf("shop", safe.replace("open_to: [ connections ],", "")),
      /^warning: .*direct connections/,
    );
    match(
      await problemsOf("shop", safe.replace('"a.org"', '"b.org"')),
      /^warning: .* b.org\/admin is public/,
    );
    const stripped = safe.replace("site_settings: {", "$& a.org/api: { strip_prefix: true },");
    match(
      await problemsOf("shop", stripped.replace("a.org/api:", "b.org/api:")),
      /^warning: .* b.org\/api\/admin is public/,
    );
    deepEqual(await problemsOf("shop", stripped), "");
    deepEqual(routedHosts(web), {
      "a.org/api/admin": [],
      "a.org/admin": ["alpha"],
      "a.org/api": ["alpha"],
      "a.org": ["alpha"],
    });
    match(
      await problemsOf("shop", siteTemplate(["a.org"])),
      /^error: The site "a.org\/admin" becomes public/,
    );

    await problemsOf("wiki", siteTemplate(["w.org"]));
    deepEqual(await problemsOf("wiki", safe.replaceAll("a.org", "w.org")), "");
    for (const confirm of [false, true]) {
      const { changed, problems } = await web.run(
        web.handlers.services.rollback(parseRef("wiki"), { confirm }),
      );
      deepEqual([changed, problems[0].code], [confirm, "PLAN_SITE_PUBLIC"]);
    }
  }));
