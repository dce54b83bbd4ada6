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
