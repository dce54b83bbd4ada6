import assert from "node:assert/strict";
import type { Edge } from "../../clout/mod.ts";
import { graph, host, plan } from "../_shop.ts";
import type { Instance } from "./instance.ts";
import { Targets } from "./targets.ts";

const shop = graph({
  db: { count: 2 },
  cache: {},
  web: { to: { connection: ["db[1]", "cache"] } },
}, { copies: { type: "Redundancy", targets: ["cache"], properties: { min: 3, max: 3 } } });
const { instances } = plan(shop, [host("a")]);
const web = instances.find(({ vertex }) => vertex === "web")!;
const metadata = new Map([["khutulun.leads_to", "all"]]);
const [toDb, toCache] = shop.vertexes.get("web")!.edges;

function targets(edge: Edge, all: readonly Instance[] = instances): string[] {
  return new Targets(shop, all).of(web, edge).map(({ id }) => id);
}

Deno.test("a relationship targets one replica, unless its type targets all replicas", () => {
  assert.deepEqual([targets(toDb), targets(toCache)], [["db-1"], ["cache-0"]]);
  assert.deepEqual(targets({ ...toDb, metadata }), ["db-0", "db-1"]);
  assert.deepEqual(targets({ ...toDb, metadata, isExact: true }), ["db-1"]);
  assert.deepEqual(targets({ ...toCache, metadata }), ["cache-0", "cache-1", "cache-2"]);
});

Deno.test("replicas that are being removed are targets only if there are no other replicas", () => {
  const without = (...gone: string[]) =>
    instances.map((each) => gone.includes(each.id) ? { ...each, want: "absent" as const } : each);
  assert.deepEqual(targets({ ...toDb, metadata }, without("db-0")), ["db-1"]);
  assert.deepEqual(targets({ ...toDb, metadata }, without("db-0", "db-1")), ["db-0", "db-1"]);
});
