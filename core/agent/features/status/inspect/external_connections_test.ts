import assert from "node:assert/strict";
import { problem } from "../../../../base/mod.ts";
import { jsonToClout } from "../../../../clout/mod.ts";
import type { Replica } from "../../../../mesh/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import type { ExternalNodes } from "../../../services/items/built_item.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { explainExternalConnection, viewExternalConnections } from "./external_connections.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;
const edge = { name: "connection", index: 0, target: "stock", capability: "connectable" };
const clout = jsonToClout({
  format: 1,
  vertexes: [
    {
      ...{ id: "report", name: "report", index: 0, count: 1, types: [type("Process")] },
      edges: [{ ...edge, types: [type("Connection")] }],
    },
    {
      ...{ id: "stock", name: "stock", index: 0, count: 1, types: [type("Elsewhere")] },
      properties: { service: "warehouse", node: "db" },
    },
  ],
});
const state = {
  ref: { namespace: "default", service: "office" },
  graph: { generation: 1, spec: { clout } },
  instances: [{ id: "report-0", vertex: "report", host: "a", epoch: 1, want: "running" }],
  observed: new Map(),
  away: new Set(),
} as unknown as ServiceState & { instances: Instance[] };

function found(phase: Replica["phase"]): ExternalNodes {
  const place = { host: "b", address: "10.0.0.2", port: 5432, ports: { sql: 5432 } };
  const copy = { instance: "db-0", index: 0, ...place, phase, attributes: {} };
  const copies = new Map([["stock", { to: [], all: [copy] }]]);
  return { copies, openedBy: new Map(), problems: [] };
}

Deno.test("a connection to another service is listed, with the reason if it is not ready", () => {
  const row = (found: ExternalNodes) => {
    const [{ id, source, target, phase, why }, ...others] = viewExternalConnections(state, found);
    assert.deepEqual([id, source, others], ["report-0.connection.0", "report-0", []]);
    return [target, phase, why];
  };
  assert.deepEqual(row(found("ready")), ["warehouse/db-0", "ready", undefined]);
  assert.deepEqual(row(found("lost")), [
    "warehouse/db-0",
    "lost",
    'db-0 is lost: host "b" is down',
  ]);
  const missing = problem("AGENT_ELSEWHERE", {
    what: 'Cannot connect "stock" to "db" of service "warehouse"',
    why: "There is no such service",
    fix: "Deploy that service",
    where: { subject: "stock" },
  });
  const absent = { copies: new Map(), openedBy: new Map(), problems: [missing] };
  const why = 'Cannot connect "stock" to "db" of service "warehouse": there is no such service';
  assert.deepEqual(row(absent), ["warehouse/db", "pending", why]);
  assert.equal(
    explainExternalConnection("report-0.connection", state, absent)?.fix,
    "Deploy that service",
  );
});

Deno.test("the explanation of a connection to another service points to that service", () => {
  const explained = explainExternalConnection("office/report-0.connection", state, found("failed"));
  assert.deepEqual(explained?.lines, [
    "report-0 uses warehouse/db-0, at 10.0.0.2:5432",
    'db-0 is failed on host "b"',
  ]);
  assert.equal(String(explained.fix), "See why: khutulun why warehouse/db-0");
  assert.equal(explainExternalConnection("report-0.port", state, found("ready")), undefined);
});

Deno.test("the fix for a connection to another service includes the namespace", () => {
  const namespaced = { ...state, ref: { namespace: "team-a", service: "office" } };
  const explained = explainExternalConnection("report-0.connection", namespaced, found("failed"));
  assert.equal(String(explained?.fix), "See why: khutulun why team-a/warehouse/db-0");
});
