import assert from "node:assert/strict";
import { helloGraph, type HelloOptions } from "../../../../tests/support/fixtures/hello_graph.ts";
import { jsonToClout } from "../../../clout/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import type { ObservedSpec } from "../../../store/mod.ts";
import type { ServiceState } from "./service_state.ts";
import { blockedInstances } from "./blocked_instances.ts";

const ref = { namespace: "default", service: "hello" };

function instance(id: string, host: string, parts: Partial<Instance> = {}): Instance {
  const vertex = id.slice(0, id.lastIndexOf("-"));
  const plugin = { plugin: "process", pluginDigest: "sha256:00" };
  const rest = { index: 0, epoch: 1, want: "running", revision: 1, claims: [] } as const;
  return { id, vertex, host, ...plugin, ...rest, ...parts };
}

/** A web server on the dead host `b`, and its client on host `a` with the status `client`. */
function state(
  web: Partial<Instance>,
  client: Partial<ObservedSpec["items"][number]>,
  { acted = 2, others = [] as readonly Instance[], ...options }: HelloOptions & {
    readonly acted?: number;
    readonly others?: readonly Instance[];
  } = {},
): ServiceState {
  const instances = [instance("client-0", "a"), instance("web-0", "b", web), ...others];
  const item = { id: "client-0", epoch: 1, revision: 1, phase: "ready", attributes: {}, ...client };
  const clout = jsonToClout(JSON.parse(helloGraph(options)));
  return {
    ref,
    asked: { generation: 1, spec: {} },
    graph: { generation: 2, spec: { clout, serviceGeneration: 1, instances } },
    instances,
    observed: new Map([["a", { acted, items: [item], removed: [] }]]),
    away: new Set(["b"]),
  } as unknown as ServiceState;
}

Deno.test("blockedInstances() returns a stranded instance if all other instances are ready", () => {
  assert.deepEqual(blockedInstances(state({ stranded: true }, {})), ["web-0"]);
});

Deno.test("blockedInstances() includes the dependents of a stranded instance", () => {
  const stranded = { stranded: true } as const;
  assert.deepEqual(blockedInstances(state(stranded, { phase: "pending" })), ["client-0", "web-0"]);
  assert.deepEqual(blockedInstances(state(stranded, { outdated: "it waits" })), [
    "client-0",
    "web-0",
  ]);
});

Deno.test("blockedInstances() is empty while the service can still make progress", () => {
  const stranded = { stranded: true } as const;
  assert.deepEqual(blockedInstances(state({}, {})), [], "another host may take it yet");
  assert.deepEqual(blockedInstances(state(stranded, { phase: "starting" })), []);
  assert.deepEqual(blockedInstances(state(stranded, { phase: "failed" })), []);
  assert.deepEqual(blockedInstances(state(stranded, {}, { acted: 1 })), []);
  const going = instance("client-1", "a", { want: "absent" });
  assert.deepEqual(blockedInstances(state(stranded, {}, { others: [going] })), []);
});
