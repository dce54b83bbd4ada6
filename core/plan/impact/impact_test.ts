import { deepEqual, equal, match } from "node:assert/strict";
import * as fc from "fast-check";
import { formatSite, parseSite } from "../../base/mod.ts";
import { computeImpact } from "./impact.ts";
import { pathWordsIn, rewritesPath } from "./path_words.ts";

const ref = { namespace: "default", service: "shop" };
const impactOf = (...facts) => computeImpact({ ref, sees: (it) => it === "default", facts });
const linesOf = (...facts) =>
  impactOf(...facts).entries.map(({ level, message }) => `${level}: ${message}`);
const route = (site, settings?) => ({ ...parseSite(site), settings, owner: ref });
const rerouted = (before, after) =>
  linesOf({ before: { routes: before }, after: { routes: after } });
const office = { allow: ["10.9.0.0/24"] };

Deno.test("computeImpact() follows the front's rules for paths and wildcard names", () => {
  const wildcard = route("*.a.org/admin", office);
  deepEqual(rerouted([wildcard], [wildcard, route("www.a.org")]), [
    'harm: The site www.a.org/admin becomes public, through www.a.org of service "shop"',
  ]);
  // A name with a site of its own never uses the wildcard.
  const [open, shop] = [route("*.a.org"), route("x.a.org/shop")];
  deepEqual(rerouted([open, shop, route("x.a.org/admin", office)], [open, shop]), [
    "warning: The site x.a.org/admin ends",
  ]);
  match(rerouted([open, route("x.a.org", office)], [open])[0], /^harm: The site x.a.org becomes/);
  deepEqual(
    rerouted([route("a.org/api", office)], [route("a.org/api", office), route("a.org/apix")]),
    [],
  );
  deepEqual(rerouted([route("a.org", office)], [route("a.org", { redirect: "b.org" })]), []);
});

Deno.test("computeImpact() reports a public path exactly if a request changes from refused to served", async () => {
  const names = ["a.x.org", "b.x.org", "*.x.org"];
  const paths = ["/", "/p", "/p/q", "/pq"];
  const routes = fc.uniqueArray(
    fc.record({
      name: fc.constantFrom(...names),
      path: fc.constantFrom(...paths),
      settings: fc.constantFrom(undefined, office, { login: "staff" }),
      owner: fc.constant(ref),
    }),
    { selector: formatSite, maxLength: 5 },
  );
  const statusOf = (all, name, path) => {
    const own = all.filter((each) => each.name === name);
    const [found] = (own.length > 0 ? own : all.filter((each) => each.name === "*.x.org"))
      .filter((each) => each.path === "/" || path === each.path || path.startsWith(`${each.path}/`))
      .sort((a, b) => b.path.length - a.path.length);
    return found ? found.settings ? 403 : 200 : 404;
  };
  await fc.assert(fc.property(routes, routes, (before, after) => {
    const isExposed = ["a.x.org", "b.x.org", "c.x.org"].some((name) =>
      [...paths, "/p/z", "/p/q/z", "/z"].some((path) =>
        statusOf(before, name, path) === 403 && statusOf(after, name, path) === 200
      )
    );
    equal(rerouted(before, after).some((line) => line.startsWith("harm")), isExposed);
  }));
});

Deno.test("computeImpact() warns if a restricted site or a port admits further clients", () => {
  const site = (before, after) => rerouted([route("a.org", before)], [route("a.org", after)]);
  deepEqual(site(office, { allow: ["10.9.0.128/25", "10.9.0.7"] }), []);
  deepEqual(site(office, { allow: ["10.9.0.0/16", "::1"] }), [
    "warning: The site a.org opens to 10.9.0.0/16, ::1",
  ]);
  deepEqual(site({ ...office, login: "staff" }, office), [
    "warning: The site a.org no longer needs a login",
  ]);
  deepEqual(site(office, { allow: ["0.0.0.0/0"] }), ["harm: The site a.org becomes public"]);

  const side = (node, openTo) => ({ ports: [{ node, program: "db", number: "tcp/5432", openTo }] });
  const port = (before, after) =>
    linesOf({ before: side("sql", before), after: side("pg", after) });
  deepEqual([port(["cluster"], ["connections", "127.0.0.1"]), port(undefined, ["all"])], [[], []]);
  deepEqual(port(["connections"], ["cluster"]), ['warning: The port "pg" of db opens to cluster']);
  deepEqual(port(["cluster"], undefined), ['warning: The port "pg" of db opens to everyone']);
});

Deno.test("computeImpact() summarises the clients of a front in a few lines", () => {
  const needs = Array.from({ length: 1_000 }, (_, at) => ({
    ...{ kind: "front", keys: ["front"], sites: [`s${at}.org`] },
    client: { namespace: at < 100 ? "default" : `team-${at}`, service: `s${at}` },
  }));
  const { entries, problems } = impactOf({ before: { provisions: [{ key: "front" }] }, needs });
  // The clients of other namespaces count as one.
  deepEqual([entries.length, entries.at(-1)!.message], [21, "… and 81 more of this kind"]);
  deepEqual(problems.map(({ code, why }) => [code, why!.split("\n").length]), [
    ["AGENT_SERVICE_USED", 11],
  ]);
});

Deno.test("rewritesPath() holds only if each setting with the old path has the new path", () => {
  const follows = (before, after, from = "/data", to = "/new") =>
    rewritesPath(pathWordsIn(before), pathWordsIn(after), from, to);
  equal(follows({ URL: "sqlite:////data/db" }, { URL: "sqlite:////new/db" }), true);
  equal(follows(["serve --dir=/data -v"], ["serve --dir=/new"]), true);
  equal(follows({}, { BACKUPS: "/new" }), false);
  equal(follows({ A: "/data", B: "/data/x" }, { A: "/new", B: "/data/x" }), false);
  equal(follows({ A: "/srv/data", B: "/database" }, { A: "/srv/new", B: "/newbase" }), false);
  equal(follows(["/data", "/new"], ["/data", "/new"]), false);
});

Deno.test("computeImpact() reports a client that a narrower open_to or a move of its server locks out", () => {
  const client = { namespace: "default", service: "crm" };
  const sources = [{ host: "h2", address: "10.0.0.2" }];
  const needs = [{ kind: "server", keys: ["sql"], node: "db", client, sources }];
  const side = (openTo, hosts = ["h1"]) => ({
    provisions: [{ key: "sql", firewall: { openTo, hosts } }],
  });
  const lost = ['harm: Service "crm" loses the server "db", whose port no longer admits host "h2"'];
  deepEqual(linesOf({ before: side(["connections"]), after: side(["10.1.0.0/16"]), needs }), lost);
  deepEqual(linesOf({ before: side([], ["h2"]), after: side([]), needs }), lost);
  deepEqual(linesOf({ before: side(["cluster"]), after: side(["10.0.0.0/24"]), needs }), []);
  deepEqual(linesOf({ before: side(["10.1.0.0/16"]), after: side([]), needs }), []);
});

Deno.test("computeImpact() reports the downtime of helper programs in one line, and omits peers", () => {
  const update = (id, more) => ({ id, change: "update", host: "h1", reasons: [], ...more });
  const changes = [
    ...["logins-0", "settings-0"].map((id) => update(id, { away: "only" })),
    update("etcd-0", { interrupts: [{ client: "etcd", cause: "address" }] }),
  ];
  const rollout = { changes, restarting: new Set<string>(), problems: [] };
  deepEqual(
    computeImpact({ ref, sees: () => true, facts: [], rollout }).entries.map((it) => it.message),
    [
      "logins-0, settings-0 are single instances: they are down while they restart",
    ],
  );
});

Deno.test("computeImpact() checks a renamed program that shares its directory with a remaining one", () => {
  const mount = (node, path = "/data") => ({ program: `${node}-0`, path, isMounted: true });
  const side = (...directories) => ({
    directories,
    programs: directories.flatMap(({ users }) => users).map(({ program: id }) => (
      { id, node: id.slice(0, -2), outermost: id.slice(0, -2), image: "app", pathWords: [] }
    )),
  });
  const shared = (...users) => ({ id: "store-0", vertex: "store", index: 0, data: ["k"], users });
  const empty = (vertex, ...users) => (
    { id: `${vertex}-1`, vertex, index: 1, data: [], replacement: "empty", users }
  );
  const linesAfter = (...directories) =>
    linesOf({ before: side(shared(mount("api"), mount("web"))), after: side(...directories) });
  deepEqual(linesAfter(shared(mount("api"))), []);
  deepEqual(linesAfter(shared(mount("api"), mount("app"))), []);
  deepEqual(linesAfter(shared(mount("api")), empty("cache", mount("app"))), []);
  deepEqual(linesAfter(shared(mount("api"), mount("app", "/srv"))), [
    'harm: app-0 would start without the data in store-0 at "/data"',
  ]);
  deepEqual(linesAfter(shared(mount("api")), empty("store", mount("app"))), [
    "harm: app-0 would start without the data in store-0",
  ]);
});
