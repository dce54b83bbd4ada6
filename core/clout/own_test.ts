import assert from "node:assert/strict";
import type { JsonObject } from "../base/mod.ts";
import { ownNames, withAllValues } from "./own.ts";
import { jsonToClout } from "./read.ts";
import { cloutToJson } from "./write.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

function graph(processTypes: readonly string[], parts: JsonObject = {}): JsonObject {
  const node = { name: "web", index: 0, count: 1 };
  const values = { cpu_limit: 2, user: "www" };
  return {
    format: 1,
    policies: [{
      name: "slowly",
      types: ["Slowly", type("Update")],
      properties: { min_uptime: 5 },
      targets: ["web"],
    }],
    vertexes: [
      { ...node, id: "web", types: ["Gate", ...processTypes], properties: values, ...parts },
      {
        ...node,
        id: "site",
        types: ["Pages", type("Directory")],
        properties: { content: "scratch" },
      },
    ],
  };
}

function read(json: JsonObject) {
  const { service, vertexes } = jsonToClout(json);
  return [...vertexes.values(), ...service.policies]
    .map((each) => [[...each.properties.keys()], [...ownNames(each)]]);
}

Deno.test("jsonToClout() separates user-defined values in a first-release Clout from later profile properties of the same name", () => {
  assert.deepEqual(read(graph([type("Process")])), [
    [["user"], ["cpu_limit"]],
    [[], ["content"]],
    [[], ["min_uptime"]],
  ]);
  const clout = jsonToClout(graph([type("Process")]));
  assert.deepEqual(jsonToClout(cloutToJson(clout)), clout);
  assert.deepEqual(withAllValues(clout.vertexes.get("web")!).properties.get("cpu_limit"), 2n);
});

Deno.test("jsonToClout() separates only the values listed under `own` in a Clout of the current profile", () => {
  const today = [type("Process"), type("Workload")];
  assert.deepEqual(read(graph(today)), [
    [["cpu_limit", "user"], []],
    [["content"], []],
    [["min_uptime"], []],
  ]);
  assert.deepEqual(read(graph(today, { own: ["cpu_limit"] }))[0], [["user"], ["cpu_limit"]]);
});

Deno.test("jsonToClout() recognises a first-release Clout even if it has no Process node", () => {
  const { vertexes: [, site], ...rest } = graph([]) as { vertexes: JsonObject[] };
  const released = { ...rest, vertexes: [site] };
  assert.deepEqual(read(released)[0], [[], ["content"]]);
  assert.deepEqual(read({ ...released, tellsOwn: true })[0], [["content"], []]);
});

Deno.test("jsonToClout() separates a second-release Clout's user-defined values from later profile properties of the same name", () => {
  const node = (id: string, types: string[], properties: JsonObject, own: string[] = []) => (
    { id, name: id, index: 0, count: 1, types, properties, own }
  );
  const stored = {
    format: 1,
    tellsOwn: true,
    policies: [{ name: "u", types: ["Ordered", type("Update")], properties: { order: 2 } }],
    vertexes: [
      node("a", ["Mine", type("Port")], { port: 80, sites: "east", metrics: 1 }, ["metrics"]),
      node("b", [type("Port")], { sites: ["example.org"] }),
      node("c", ["Check", type("Process")], { start: 1, order: 1 }),
    ],
  };
  assert.deepEqual(read(stored), [
    [["port"], ["sites", "metrics"]],
    [["sites"], []],
    [["start", "order"], []],
    [[], ["order"]],
  ]);
  assert.deepEqual(read(cloutToJson(jsonToClout(stored))), read(stored));
  assert.deepEqual(read({ ...stored, profileRevision: 3 })[0], [["port", "sites"], ["metrics"]]);
});
