import assert from "node:assert/strict";
import { type Clout, jsonToClout } from "../../../clout/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import { awaitedLinks, wire } from "./wiring.ts";

const clout: Clout = jsonToClout({
  format: 1,
  vertexes: [
    { id: "db", name: "db", index: 0, count: 1, types: ["t"] },
    {
      id: "web",
      name: "web",
      index: 0,
      count: 1,
      types: ["t"],
      edges: [{ name: "data", index: 0, types: ["e"], target: "db", capability: "feature" }],
    },
  ],
});

function instance(id: string, host: string, want: Instance["want"] = "running"): Instance {
  const [vertex, index] = id.split("-");
  return {
    id,
    vertex,
    index: Number(index),
    host,
    epoch: 1,
    want,
    revision: 1,
    plugin: "p",
    pluginDigest: "d",
    claims: [],
  };
}

function targets(...instances: Instance[]): string[] {
  return [...wire(clout, instances).byId.values()].map(({ id, target }) => `${id} → ${target.id}`);
}

Deno.test("wire() prefers a target on the same host", () => {
  assert.deepEqual(
    targets(instance("web-0", "b"), instance("db-0", "a"), instance("db-1", "b")),
    ["web-0.data.0 → db-1"],
  );
});

Deno.test("wire() assigns targets round-robin if none is on the same host", () => {
  const sources = [0, 1, 2].map((index) => instance(`web-${index}`, "a"));
  assert.deepEqual(
    targets(...sources, instance("db-0", "b"), instance("db-1", "c")),
    ["web-0.data.0 → db-0", "web-1.data.0 → db-1", "web-2.data.0 → db-0"],
  );
});

Deno.test("wire() picks a target that is being removed only if there is no other target", () => {
  assert.deepEqual(
    targets(instance("web-0", "a"), instance("db-0", "a", "absent"), instance("db-1", "b")),
    ["web-0.data.0 → db-1"],
  );
  assert.deepEqual(
    targets(instance("web-0", "a"), instance("db-0", "a", "absent")),
    ["web-0.data.0 → db-0"],
  );
});

/** Returns the links that a web server waits for if it depends on all database replicas. */
function awaited(databases: readonly Instance[], out: readonly string[] = []): string[] {
  const metadata = new Map([["khutulun.leads_to", "all"]]);
  const web = clout.vertexes.get("web")!;
  const [data] = web.edges;
  const types = ["org.khutulun:1.0::Dependency"];
  const edges = [{ ...data, types, metadata }, { ...data, name: "look", metadata }];
  const vertexes = new Map([...clout.vertexes, ["web", { ...web, edges }]]);
  const { byId } = wire({ ...clout, vertexes }, [instance("web-0", "a"), ...databases]);
  return awaitedLinks([...byId.values()], ({ id }) => out.includes(id)).map(({ id }) => id);
}

Deno.test("awaitedLinks() skips unavailable replicas if others are available, and links that impose no order", () => {
  const all = [0, 1, 2].map((index) => instance(`db-${index}`, "b"));
  const ids = (...found: number[]) => found.map((index) => `web-0.data.0.db-${index}`);
  assert.deepEqual(awaited(all), ids(0, 1, 2));
  assert.deepEqual(awaited(all, ["db-1"]), ids(0, 2));
  assert.deepEqual(awaited(all, ["db-0", "db-1", "db-2"]), ids(0, 1, 2));
  assert.deepEqual(awaited([all[0], { ...all[1], want: "stopped" }]), ids(0));
});
