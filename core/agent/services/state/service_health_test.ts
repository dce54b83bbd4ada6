import assert from "node:assert/strict";
import { helloGraph } from "../../../../tests/support/fixtures/hello_graph.ts";
import { jsonToClout } from "../../../clout/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import type { ObservedItem } from "../../../store/mod.ts";
import type { ServiceState } from "./service_state.ts";
import { serviceHealthOf } from "./service_health.ts";

function instance(id: string, host: string, parts: Partial<Instance> = {}): Instance {
  const vertex = id.slice(0, id.lastIndexOf("-"));
  const plugin = { plugin: "process", pluginDigest: "sha256:00" };
  const rest = { index: 0, epoch: 1, want: "running", revision: 1, claims: [] } as const;
  return { id, vertex, host, ...plugin, ...rest, ...parts };
}

/** A web server on host `b` and its client on host `a`, with the given status. */
function standing(
  web: Partial<ObservedItem>,
  client: Partial<ObservedItem>,
  { away = [] as string[], others = [] as Instance[] } = {},
) {
  const item = (id: string, parts: Partial<ObservedItem>) => ({
    ...{ id, epoch: 1, revision: 1, since: "noon", phase: "ready", attributes: {} },
    ...parts,
  });
  const instances = [instance("client-0", "a"), instance("web-0", "b"), ...others];
  const clout = jsonToClout(JSON.parse(helloGraph()));
  return serviceHealthOf({
    ref: { namespace: "default", service: "hello" },
    asked: { generation: 1, spec: {} },
    graph: { generation: 2, spec: { clout, serviceGeneration: 1, instances } },
    instances,
    observed: new Map([
      ["a", { acted: 2, items: [item("client-0", client)], removed: [] }],
      ["b", { acted: 2, items: [item("web-0", web)], removed: [] }],
    ]),
    away: new Set(away),
  } as unknown as ServiceState);
}

Deno.test("serviceHealthOf() lists the hosts of programs, and no issues if all are ready", () => {
  const left = instance("web-0", "c", { want: "absent" });
  assert.deepEqual(standing({}, {}, { others: [left] }), {
    copies: { ready: { client: ["a"], web: ["b"] }, moved: { web: ["c"] } },
    troubles: [],
  });
});

Deno.test("serviceHealthOf() reports the details of a failure, and the instances that wait for the failed instance", () => {
  const log = ["reading", "try 1", "refused", "    at connect (a.js:3:4)", "Node.js v22.1.0"];
  const web = {
    phase: "failed",
    failedSince: "morning",
    code: "AGENT_PROCESS_DIED",
    end: { how: "It ended with exit code 3", exitCode: 3, log },
    fix: "Mend it",
    restarts: 2,
  } as const;
  assert.deepEqual(standing(web, { phase: "pending" }), {
    copies: { waits: { client: ["a"] }, failed: { web: ["b"] } },
    troubles: [
      { id: "client-0", host: "a", how: "waits", isProgram: true, needs: ["web-0"] },
      {
        ...{ id: "web-0", host: "b", how: "failed", isProgram: true, since: "morning" },
        ...{ code: "AGENT_PROCESS_DIED", reason: "It ended with exit code 3", exitCode: 3 },
        ...{ fix: "Mend it", log: ["try 1", "refused"], restarts: 2 },
      },
    ],
  });
});

Deno.test("serviceHealthOf() reports instances on a down host as lost", () => {
  const { copies, troubles } = standing({}, { phase: "pending" }, { away: ["b"] });
  assert.deepEqual(copies, { waits: { client: ["a"] }, failed: { web: ["b"] } });
  assert.deepEqual(troubles.map(({ id, how, needs }) => [id, how, needs]), [
    ["client-0", "waits", ["web-0"]],
    ["web-0", "lost", undefined],
  ]);
});
