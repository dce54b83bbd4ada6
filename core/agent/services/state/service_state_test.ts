import { deepEqual } from "node:assert/strict";
import type { Store } from "../../../store/mod.ts";
import { readServiceState } from "./service_state.ts";

Deno.test("readServiceState() reads the status of an instance's host even if a stale listing omits the host", async () => {
  const graph = { generation: 1, spec: { serviceGeneration: 1, instances: [{ host: "a" }] } };
  const document = (found: unknown) => () => ({
    listed: () => Promise.resolve(found),
    newest: () => Promise.resolve(found),
  });
  const store = {
    asked: document({ generation: 1, spec: {} }),
    graph: document(graph),
    observers: () => Promise.resolve([]),
    observed: (_: unknown, host: string) => ({ read: () => Promise.resolve({ holds: [host] }) }),
  } as unknown as Store;
  const ref = { namespace: "default", service: "shop" };
  const { observed } = await readServiceState(store, ref, undefined, "newest");
  deepEqual([...observed.keys()], ["a"]);
});

Deno.test("readServiceState() reads the newest request if the listed request is older than the graph", async () => {
  const graph = { generation: 2, spec: { serviceGeneration: 2, instances: [] } };
  const store = {
    asked: () => ({
      listed: () => Promise.resolve({ generation: 1, spec: {} }),
      newest: () => Promise.resolve({ generation: 2, spec: {} }),
    }),
    graph: () => ({ listed: () => Promise.resolve(graph) }),
    observers: () => Promise.resolve([]),
  } as unknown as Store;
  const { asked } = await readServiceState(store, { namespace: "default", service: "shop" });
  deepEqual(asked?.generation, 2);
});
