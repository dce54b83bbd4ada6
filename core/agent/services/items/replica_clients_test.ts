import assert from "node:assert/strict";
import type { JsonObject } from "../../../base/mod.ts";
import { jsonToClout } from "../../../clout/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import { clientsOfReplica } from "./replica_clients.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

function node(name: string, edges: readonly string[], parts: JsonObject = {}): JsonObject {
  return {
    ...{ id: name, name, index: 0, count: 1, types: [type("Process")], ...parts },
    edges: edges.map((each) => ({
      ...{ name: "connection", index: 0, target: "web", capability: "feature" },
      types: each.split(" ").map(type),
      metadata: { "khutulun.leads_to": "all" },
    })),
  };
}

const artifacts = { config: { types: [type("RenderedFile")], file: "web.j2" } };
const connections = ["Connections Connection Dependency"];

const clout = jsonToClout({
  format: 1,
  vertexes: [
    node("web", []),
    node("other", []),
    node("operator", ["Watch"]),
    node("reader", connections),
    node("writer", ["Watch"], { artifacts }),
    node("balancer", connections, { artifacts, properties: { reload_signal: "USR2" } }),
  ],
});

function instance(id: string, want: Instance["want"] = "running"): Instance {
  const [vertex, index] = id.split("-");
  return { id, vertex, index: Number(index), host: "alpha", want } as Instance;
}

function usersOf(copy: Instance, systemd: "system" | "none" = "system", ...others: Instance[]) {
  const nodes = ["other", "operator", "reader", "writer", "balancer"];
  const instances = [copy, ...others, ...nodes.map((name) => instance(`${name}-0`))];
  const service = { ref: { namespace: "default", service: "shop" }, clout, instances };
  return clientsOfReplica(copy, service, service, { systemd }).map(({ vertex }) => vertex).join();
}

Deno.test("clientsOfReplica() returns the clients that can switch replicas, and none if there is no other replica", () => {
  const web1 = instance("web-1");
  assert.equal(usersOf(instance("web-0", "absent"), "system", web1), "reader,writer,balancer");
  assert.equal(usersOf(instance("web-0", "stopped"), "system", web1), "writer,balancer");
  assert.equal(usersOf(instance("web-0"), "system", web1), "balancer");
  assert.equal(usersOf(instance("web-0"), "none", web1), "", "they would restart for a restart");
  assert.equal(usersOf(instance("web-0")), "");
  assert.equal(usersOf(instance("web-0", "absent"), "system", instance("web-1", "stopped")), "");
  assert.equal(usersOf(instance("other-0", "absent"), "system", instance("other-1")), "");
});
