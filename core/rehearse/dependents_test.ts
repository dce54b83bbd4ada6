import assert from "node:assert/strict";
import { jsonToClout } from "../clout/mod.ts";
import { DependencyGraph } from "./dependents.ts";

function node(name: string, type: string, targets: readonly string[], parts: object = {}) {
  const edges = targets.map((target, index) => (
    {
      name: "connection",
      index,
      target,
      capability: "feature",
      types: name === "db" && target === "sql" ? ["org.khutulun:1.0::Reserves"] : [],
    }
  ));
  return {
    id: name,
    name,
    index: 0,
    count: 1,
    types: [`org.khutulun:1.0::${type}`],
    edges,
    ...parts,
  };
}

Deno.test("DependencyGraph follows connections through ports and other services, and terminates on a cycle", () => {
  const elsewhere = (service: string, name: string) =>
    node("remote", "Elsewhere", [], { properties: { service, node: name } });
  const graphs = {
    shop: [
      node("sql", "Port", [], { metadata: { "khutulun.follows": "instance" } }),
      node("rows", "Directory", [], { metadata: { "khutulun.follows": "host" } }),
      node("db", "Process", ["sql", "rows"]),
      node("dump", "Process", ["rows"]),
      node("web", "Process", ["sql", "remote"]),
      elsewhere("edge", "proxy"),
    ],
    edge: [node("proxy", "Process", ["remote"]), elsewhere("shop", "web")],
  };
  const graph = new DependencyGraph(
    Object.entries(graphs).map(([name, vertexes]) =>
      [name, jsonToClout({ format: 1, vertexes })] as const
    ),
  );
  assert.deepEqual(graph.dependentsOf({ service: "shop", node: "db" }), [
    { service: "shop", node: "web" },
    { service: "edge", node: "proxy" },
  ]);
  assert.deepEqual(graph.dependentsOf({ service: "shop", node: "web" }), [{
    service: "edge",
    node: "proxy",
  }]);
});
