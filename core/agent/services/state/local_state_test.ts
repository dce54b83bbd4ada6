import { deepEqual, equal } from "node:assert/strict";
import type { JsonObject } from "../../../base/mod.ts";
import { jsonToClout } from "../../../clout/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import { hasIndependentReplicas, isIndependentRemoval } from "./local_state.ts";
import confinement from "../../../../profiles/confinement.json" with { type: "json" };
import locality from "../../../../profiles/locality.json" with { type: "json" };

const typed = (...names: string[]) => names.map((name) => `org.khutulun:1.0::${name}`);
const edge = {
  name: "port",
  index: 0,
  target: "port",
  capability: "port",
  types: typed("Reserves"),
};

interface Variant {
  hosts?: number;
  web?: JsonObject;
  port?: JsonObject;
  instance?: Partial<Instance>;
}

/** A program and its port on each host. */
function isIndependent({ hosts = 9, web, port, instance }: Variant, want = "running"): boolean {
  const metadata = { "khutulun.follows": "host", "khutulun.content": "none" };
  const vertexes = [
    { id: "web", types: typed("Process", "Workload"), edges: [edge], ...web },
    { id: "port", types: typed("Port"), metadata, ...port },
  ].map((node) => ({ name: node.id, index: 0, count: 1, ...node }));
  const instances = vertexes.flatMap(({ id: vertex }) =>
    Array.from({ length: hosts }, (_, index) => ({
      ...{ id: `${vertex}-${index}`, vertex, index, host: `h${index}`, want },
      ...{ plugin: "process", claims: [], links: {}, ...(index === 0 && instance) },
    }))
  );
  const clout = jsonToClout({ format: 1, policies: [], outputs: {}, vertexes } as never);
  return (want === "absent" ? isIndependentRemoval : hasIndependentReplicas)(
    { clout, instances } as never,
  );
}

Deno.test("replicas are independent only if nothing links them to another host", () => {
  equal(isIndependent({}), true);
  equal(isIndependent({}, "absent"), true);
  equal(isIndependent({ instance: { want: "running" } }, "absent"), false);
  const linked: Record<string, Variant> = {
    "few hosts": { hosts: 8 },
    "a second program": { port: { metadata: {} } },
    "a node that the program does not use": { web: { edges: [] } },
    "data": { port: { metadata: { "khutulun.follows": "host" } } },
    "a network across hosts": { port: { properties: { across_hosts: true } } },
    "a port for connections": { port: { properties: { open_to: ["connections"] } } },
    "an unclassified property": { web: { properties: { novelty: 1 } } },
    "an unclassified type": { port: { types: typed("Novelty", "Port") } },
    "a schedule": { web: { properties: { schedule: "daily" } } },
    "the mesh": { web: { properties: { mesh: true } } },
    "a custom relationship": { web: { edges: [{ ...edge, types: ["Custom"] }] } },
    "a third-party plugin": { instance: { plugin: "custom" } },
    "a held update": { instance: { onHold: true } },
  };
  for (const [name, variant] of Object.entries(linked)) {
    for (const want of ["running", "absent"]) equal(isIndependent(variant, want), false, name);
  }
});

// The confinement tests prove that `confinement.json` lists all types and properties of the profiles.
Deno.test("profiles/locality.json classifies each type, and each property of a local node type", () => {
  const { localProperties, localTypes, otherProperties, otherTypes } = locality;
  const types = Object.keys({ ...confinement.node, ...confinement.relationship });
  deepEqual([...localTypes, ...otherTypes].sort(), types.sort());
  const properties = Object.entries(confinement.node).flatMap(([type, rules]) =>
    localTypes.includes(type) && "properties" in rules ? Object.keys(rules.properties) : []
  );
  deepEqual([...localProperties, ...otherProperties].sort(), [...new Set(properties)].sort());
});
