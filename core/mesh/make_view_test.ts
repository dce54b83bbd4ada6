import assert from "node:assert/strict";
import type { JsonObject } from "../base/mod.ts";
import { jsonToClout } from "../clout/mod.ts";
import { type Instance, Targets } from "../plan/mod.ts";
import { type KnownService, replicasOfService, viewFrom } from "./make_view.ts";
import type { Replica, ReplicasByNode } from "./view.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

function edge(name: string, target: string, types: readonly string[], isToAll = false): JsonObject {
  return {
    ...{ name, target, index: 0, capability: "feature", types: types.map(type) },
    metadata: isToAll ? { "khutulun.leads_to": "all" } : {},
  };
}

function node(name: string, edges: readonly JsonObject[] = [], metadata: JsonObject = {}) {
  return { id: name, name, index: 0, count: 1, types: [type("Process")], edges, metadata };
}

const clout = jsonToClout({
  format: 1,
  vertexes: [
    node("http", [], { "khutulun.follows": "instance" }),
    node("web", [edge("port", "http", ["Reserves"])]),
    node("db"),
    node("front", [
      edge("connection", "web", ["Connections", "Connection"], true),
      edge("dependency", "db", ["Dependency"]),
    ]),
  ],
});

function instance(id: string, parts: Partial<Instance> = {}): Instance {
  const [vertex, index] = id.split("-");
  return { id, vertex, index: Number(index), host: "alpha", want: "running", ...parts } as Instance;
}

/** A service with three replicas of `web` and their ports. The last replica is on another host. */
function shop(
  phases: Record<string, Replica["phase"]>,
  changes: Record<string, Partial<Instance>> = {},
) {
  const instances = ["front-0", "db-0", "web-2", "web-0", "web-1", "http-0", "http-1", "http-2"]
    .map((id) => instance(id, { ...(id.endsWith("2") && { host: "bravo" }), ...changes[id] }));
  const targets = new Targets(clout, instances);
  const ports = [0, 1, 2].map((index) => [`http-${index}`, { port: 80 + index }] as const);
  const service: KnownService = {
    ref: { namespace: "default", service: "shop" },
    ...{ generation: 7, asOf: "2026-01-01T00:00:00Z", inputs: { copies: 3 }, clout, instances },
    relatedTo: (source) =>
      clout.vertexes.get(source.vertex)!.edges.flatMap((edge) =>
        edge.name === "port"
          ? { edge, target: instances.find(({ id }) => id === `http-${source.index}`)! }
          : targets.of(source, edge).map((target) => ({ edge, target }))
      ),
    attributes: new Map<string, JsonObject>([...ports, ["web-0", { load: 0.4 }]]),
    addresses: new Map([["alpha", "10.0.0.1"], ["bravo", "10.0.0.2"]]),
    propertiesOf: ({ id }) => ({ command: [id] }),
    phaseOf: ({ id }) => phases[id] ?? "ready",
  };
  return { service, front: instances[0] };
}

function ids(copies: ReplicasByNode): Record<string, string[]> {
  return Object.fromEntries(
    Object.entries(copies).map(([node, each]) => [
      node,
      each.map(({ instance, doubtful }) => `${instance}${doubtful ? "?" : ""}`),
    ]),
  );
}

Deno.test("viewFrom() includes only the targets of the instance's relationships", () => {
  const { service, front } = shop({ "web-1": "starting" });
  const view = viewFrom(service, front);
  assert.deepEqual(view, {
    ...{ instance: "front-0", service: "shop", generation: 7, asOf: "2026-01-01T00:00:00Z" },
    inputs: { copies: 3 },
    self: {
      ...{ host: "alpha", address: "10.0.0.1", ports: {} },
      ...{ properties: { command: ["front-0"] }, attributes: {} },
    },
    to: { web: [view.all.web[0], view.all.web[2]] },
    all: view.all,
  });
  assert.deepEqual(ids(view.all), { web: ["web-0", "web-1", "web-2"] });
  assert.deepEqual(view.all.web[0], {
    ...{ instance: "web-0", index: 0, host: "alpha", address: "10.0.0.1" },
    ...{ port: 80, ports: { http: 80 }, phase: "ready", attributes: { load: 0.4 } },
  });
});

Deno.test("if no replica is serving, the view lists all replicas that should be running", () => {
  const { service, front } = shop(
    { "web-0": "failed", "web-1": "lost" },
    { "web-2": { want: "stopped" } },
  );
  assert.deepEqual(ids(viewFrom(service, front).to), { web: ["web-0?", "web-1?"] });
  const { service: stopped } = shop({}, {
    ...{ "web-0": { want: "stopped" }, "web-1": { want: "stopped" }, "web-2": { want: "stopped" } },
  });
  assert.deepEqual(ids(viewFrom(stopped, front).to), { web: [] });
});

Deno.test("the view follows the damped readiness, so a brief failure or recovery changes no target", () => {
  const { service, front } = shop({ "web-0": "failed" });
  const steadiness = { isServing: ({ id }: Pick<Instance, "id">) => id !== "web-1" };
  assert.deepEqual(ids(viewFrom({ ...service, steadiness }, front).to), {
    web: ["web-0", "web-2"],
  });
});

Deno.test("a node without replicas has an empty list, so that templates can iterate over it", () => {
  const gone = { want: "absent" } as const;
  const { service, front } = shop({}, { "web-0": gone, "web-1": gone, "web-2": gone });
  assert.deepEqual(ids(viewFrom(service, front).to), { web: [] });
  assert.deepEqual(ids(replicasOfService(service).all), {
    web: [],
    db: ["db-0"],
    front: ["front-0"],
  });
});

Deno.test("an instance that is being removed is not in the view", () => {
  const { service, front } = shop({}, { "web-1": { want: "absent" } });
  assert.deepEqual(ids(viewFrom(service, front).all), { web: ["web-0", "web-2"] });
});

Deno.test("replicasOfService() lists the replicas of every program in the service", () => {
  const { service } = shop({ "db-0": "failed" });
  const view = replicasOfService(service);
  assert.deepEqual(ids(view.to), {
    ...{ front: ["front-0"], db: ["db-0?"], web: ["web-0", "web-1", "web-2"] },
  });
});
