import assert from "node:assert/strict";
import { falseAlarms, unannounced } from "./impact.ts";
import { lossesOf } from "./losses.ts";

const replica = (service, node, fields = {}) => ({
  ...{ service, node, index: 0, role: `${service}-role`, data: {}, peers: {} },
  ...fields,
});
const harm = (kind, fields) => ({ level: "harm", kind, message: kind, ...fields });

/** Returns the kinds of the unannounced losses, and of the false alarms, for a change of the service `shop`. */
function judge(before, after, entries) {
  const earlier = before.replicas.filter(({ service }) => service === "shop");
  const losses = lossesOf({ service: "shop", before, after, earlier });
  return [
    ...unannounced(losses, entries).map(({ kind }) => kind),
    ...falseAlarms(losses, entries.filter(({ level }) => level === "harm"))
      .map(({ kind }) => `false ${kind}`),
  ];
}

const running = (...replicas) => ({ replicas });
const web = (data, fields) => replica("shop", "web", { data, ...fields });

Deno.test("a container that finds its data at another path has lost the data", () => {
  const before = running(web({ "/data/a": "t1", "/data/b": "! missing" }));
  const after = running(web({ "/data/a": "! missing", "/data/b": "t1" }));
  const entry = (path) => harm("data", { instances: ["web-0"], path });
  assert.deepEqual(judge(before, after, []), ["unannounced data"]);
  assert.deepEqual(judge(before, after, [entry("/data/a")]), []);
  assert.deepEqual(judge(before, after, [entry("/data/b")]), ["unannounced data", "false data"]);
  assert.deepEqual(judge(before, before, [entry("/data/a")]), ["false data"]);
});

Deno.test("a renamed program loses its data, but a removed program does not", () => {
  const before = running(web({ v1: "t1" }));
  const entry = harm("data", { instances: ["app-0"] });
  const renamed = running(web({ v1: "t2" }, { node: "app" }));
  const replaced = running(web({ v2: "t2" }, { node: "app", role: "other" }));
  assert.deepEqual(judge(before, renamed, []), ["unannounced data"]);
  assert.deepEqual(judge(before, running(), []), []);
  assert.deepEqual(judge(before, running(), [entry]), ["false data"]);
  assert.deepEqual([judge(before, replaced, []), judge(before, replaced, [entry])], [[], []]);
});

Deno.test("an entry for a public site must name an address that was restricted", () => {
  const replicas = [replica("shop", "web"), replica("blog", "web")];
  const open = { status: 200, body: "blog-role 0" };
  const serving = (admin) => ({
    replicas,
    sites: { "any.law.test": open, "any.law.test/admin": admin },
  });
  const [before, after] = [serving({ status: 403, body: "shop-role 0" }), serving(open)];
  assert.deepEqual(judge(before, after, []), ["unannounced public", "unannounced site"]);
  assert.deepEqual(judge(before, after, [harm("public", { site: "*.law.test/admin" })]), []);
  assert.deepEqual(judge(before, after, [harm("public", { site: "*.law.test" })]), [
    "false public",
  ]);
  assert.deepEqual(judge(before, { replicas }, []), ["unannounced front"]);
  assert.deepEqual(judge(before, { replicas }, [harm("front", { client: "blog" })]), []);
});

Deno.test("a rejected login needs an entry for its client and its account", () => {
  const client = (answer) =>
    running(replica("team/blog", "web", { peers: { "shop/account/crm": [answer] } }));
  const [before, after] = [client("shop-role 0"), client("! rejected by shop-role")];
  const entry = (account) => harm("account", { client: "team/blog", account });
  assert.deepEqual(judge(before, after, [entry("crm")]), []);
  assert.deepEqual(judge(before, after, [entry("wiki")]), ["unannounced account", "false account"]);
  assert.deepEqual(judge(before, before, [entry("crm")]), ["false account"]);
});

Deno.test("a plan may announce a further loss for a failing connection, but only once", () => {
  const peers = { "shop/account/crm": ["! rejected by shop-role"] };
  const failing = running(replica("blog", "web", { peers }));
  const losses = lossesOf({ service: "shop", before: failing, after: failing, earlier: [] });
  const [account, server] = ["account", "server"]
    .map((kind) => harm(kind, { client: "blog", account: "crm" }));
  assert.deepEqual(unannounced(losses, []), []);
  assert.deepEqual(falseAlarms(losses, [account, server], [account]), [account]);
});

Deno.test("a new container that finds the data of a removed one at another path may be a rename", () => {
  const before = running(web({ "/data/a": "t1" }));
  const heir = (data) => running(web(data, { node: "app", role: "other" }));
  const entry = (path) => harm("data", { instances: ["app-0"], path });
  const moved = heir({ "/data/b": "t1" });
  assert.deepEqual([judge(before, moved, []), judge(before, moved, [entry("/data/a")])], [[], []]);
  assert.deepEqual(judge(before, moved, [entry("/data/b")]), ["false data"]);
  assert.deepEqual(judge(before, heir({ "/data/a": "t1" }), [entry("/data/a")]), ["false data"]);
});

Deno.test("a service may lose its front while its site has no replica, but not after the site has ended", () => {
  const serving = (status, body = "") => ({ replicas: [], sites: { "a.test": { status, body } } });
  const history = [{ ...serving(200, "blog-role 0"), replicas: [replica("blog", "web")] }];
  const entries = [harm("front", { client: "blog" })];
  const lossesAfter = (before) =>
    lossesOf({ service: "front", before, after: running(), earlier: [], history });
  assert.deepEqual(falseAlarms(lossesAfter(serving(503)), entries), []);
  assert.deepEqual(falseAlarms(lossesAfter(serving(404)), entries), entries);
});
