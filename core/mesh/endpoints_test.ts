import assert from "node:assert/strict";
import type { JsonObject } from "../base/mod.ts";
import { type Edge, jsonToClout } from "../clout/mod.ts";
import type { Instance } from "../plan/mod.ts";
import { endpointsOf, isEndpointAttribute, type PlacedService } from "./endpoints.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

function edge(name: string, target: string, types: string[], properties: JsonObject = {}) {
  return { name, index: 0, target, capability: "feature", types: types.map(type), properties };
}

function node(id: string, edges: ReturnType<typeof edge>[] = []) {
  return { id, name: id, index: 0, count: 1, types: [type("Process")], edges };
}

const clout = jsonToClout({
  format: 1,
  vertexes: [
    node("web", [edge("port", "http", ["Reserves"]), edge("port2", "admin", ["Reserves"])]),
    node("http"),
    node("admin"),
    node("front", [
      edge("connection", "web", ["Connections", "Connection"]),
      edge("admin", "web", ["Watch"], { port_name: "admin" }),
    ]),
  ],
});

const instance = (vertex: string, index: number) =>
  ({ id: `${vertex}-${index}`, vertex, index }) as Instance;

/** A service in which each replica of `web` has its own ports. */
function service(attributes: Record<string, JsonObject>): PlacedService {
  return {
    clout,
    attributes: new Map(Object.entries(attributes)),
    relatedTo: ({ vertex, index }) =>
      clout.vertexes.get(vertex)!.edges.map((edge) => ({
        edge,
        target: instance(edge.target, index),
      })),
  };
}

const [connection, admin] = clout.vertexes.get("front")!.edges;
const toWeb = (edge: Edge) => [0, 1].map((index) => ({ edge, target: instance("web", index) }));
const ports = {
  "http-0": { port: 80, address: "10.0.0.1" },
  "http-1": { port: 81, address: "fd00::2" },
  "admin-0": { port: 90, address: "10.0.0.1" },
};

Deno.test("endpointsOf() lists each replica with the port that the relationship names", () => {
  const endpoints = endpointsOf(service(ports), toWeb(connection));
  assert.deepEqual(endpoints, ["10.0.0.1:80", "[fd00::2]:81"]);
  assert.deepEqual(endpointsOf(service(ports), [toWeb(admin)[0]]), ["10.0.0.1:90"]);
});

Deno.test("endpointsOf() returns undefined instead of a partial list while a port is unclaimed", () => {
  assert.equal(endpointsOf(service(ports), toWeb(admin)), undefined);
});

Deno.test("endpointsOf() omits targets that have no port", () => {
  const related = [{ edge: connection, target: instance("http", 0) }];
  assert.deepEqual(endpointsOf(service(ports), related), []);
});

Deno.test("isEndpointAttribute() matches built-in endpoint attributes unless the template defines the same name", () => {
  assert.equal(isEndpointAttribute(connection, "endpoints"), true);
  assert.equal(isEndpointAttribute(admin, "endpoints"), true);
  assert.equal(isEndpointAttribute(connection, "port_name"), false);
  assert.equal(isEndpointAttribute(clout.vertexes.get("web")!.edges[0], "endpoints"), false);
  const own = { properties: new Map([["endpoints", "mine"]]), attributes: new Map() };
  assert.equal(isEndpointAttribute({ ...connection, own }, "endpoints"), false);
});
