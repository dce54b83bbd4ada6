import { deepEqual, equal } from "node:assert/strict";
import type { ConnectionView, InstanceView, State } from "../api/types.ts";
import { boxesOf, instanceSuffix, isBlockedBy, isHealthy, portsOf } from "./boxes.ts";

const ref = { namespace: "default", service: "shop" };

function instance(id: string, more: Partial<InstanceView> = {}): InstanceView {
  return {
    ...{ ref, id, node: id.replace(/-\d+$/, ""), runs: true, type: "Process", host: "alpha" },
    ...{ want: "running", phase: "ready", state: "ready" as State, plugin: "systemd" },
    ...{ claims: [], owned: [], attributes: {} },
    ...more,
  };
}

function held(id: string, attributes: InstanceView["attributes"] = {}): InstanceView {
  const { runs: _, ...rest } = instance(id, { type: "Port", attributes });
  return rest;
}

function connection(source: string, target: string): ConnectionView {
  return { ref, id: source + target, type: "", source, target, phase: "ready", attributes: {} };
}

const instances = [
  instance("web-0"),
  instance("web-1", { state: "waits" }),
  instance("api-0", { state: "failed" }),
  held("port-0", { port: 8080 }),
  held("tables-0"),
];
const connections = [
  connection("web-0", "api-0"),
  connection("web-1", "api-0"),
  connection("web-1", "port-0"),
  connection("api-0", "tables-0"),
  connection("api-0", "stock/db-0"),
];

Deno.test("boxesOf() builds one box per node, with the node's resources and dependencies", () => {
  const boxes = boxesOf(instances, connections);
  deepEqual([...boxes.keys()], ["web", "api"]);
  const [web, api] = boxes.values();
  deepEqual(web.instances.map(({ id }) => id), ["web-1", "web-0"]);
  deepEqual(web.edges, [{ target: "api" }]);
  deepEqual([web.resources, api.resources], [[], ["tables"]]);
  equal(isBlockedBy(web, api), true);
  equal(isBlockedBy(api, web), false);
});

Deno.test("boxesOf() merges the healthy nodes of a large service into one box per type", () => {
  const many = Array.from({ length: 70 }, (_, at) => instance(`n${at}-0`));
  const dependencies = many.slice(1).map(({ id }) => connection("n0-0", id));
  const bad = instance("bad-0", { state: "failed" });
  const boxes = boxesOf([...many, bad], [...dependencies, connection("n3-0", "bad-0")]);
  deepEqual([...boxes.values()].map(({ id, nodes }) => [id, nodes]), [
    ["Process …", 70],
    ["bad", undefined],
  ]);
  deepEqual(boxes.get("Process …")!.edges, [{ target: "Process …" }, { target: "bad" }]);
});

Deno.test("isHealthy() treats a stopped instance as healthy", () => {
  const [box] = boxesOf([instance("a-0", { state: "stopped" })], []).values();
  equal(isHealthy(box), true);
});

Deno.test("portsOf() finds the port that an instance has reserved", () => {
  deepEqual([...portsOf(instances, connections)], [["web-1", ":8080"]]);
});

Deno.test("instanceSuffix() returns the part of an instance id that follows the node name", () => {
  equal(instanceSuffix(instance("web-12")), "12");
  equal(instanceSuffix({ id: "web", node: "web" }), "");
});
