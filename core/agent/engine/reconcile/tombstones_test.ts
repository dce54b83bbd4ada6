import { deepEqual } from "node:assert/strict";
import type { Instance } from "../../../plan/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { edgeItemId } from "../../services/state/evaluation.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import { HookChain } from "../hook_chain.ts";
import { ItemRecords } from "./item_records.ts";
import type { PassState } from "./pass_state.ts";
import { finishTombstones, isWantedOn } from "./tombstones.ts";

Deno.test("isWantedOn() treats the target side of a relationship as wanted on any host while its source is wanted", () => {
  const instances = [
    { id: "web-0", host: "a", want: "running" },
    { id: "client-0", host: "b", want: "running" },
    { id: "client-1", host: "b", want: "absent" },
  ] as unknown as readonly Instance[];
  const on = (host: string) => (item: string) => isWantedOn(host, item, instances);
  const [far, near] = (["target", "source"] as const).map((side) =>
    edgeItemId("client-0.connection.0", side)
  );
  deepEqual(["web-0", far, near, "client-0", "client-1"].map(on("a")), [
    true,
    true,
    false,
    false,
    false,
  ]);
  deepEqual([near, "client-0", "client-1", "client-1.connection.0"].map(on("b")), [
    true,
    true,
    false,
    false,
  ]);
});

Deno.test("finishTombstones() keeps the shared storage files of an instance that has been deployed again", async () => {
  const deleted: string[] = [];
  const instance = (id: string, host: string, want: string) => ({
    id,
    host,
    want,
    epoch: 1,
    claims: [],
  });
  const graph = (...instances: readonly unknown[]) => ({
    generation: 1,
    spec: { serviceGeneration: 1, instances },
  });
  const nothing = () => Promise.resolve();
  const context = {
    host: "a",
    hooks: new HookChain(),
    own: { ledger: { set: nothing } },
    fence: { forget: nothing },
    recorder: { record: nothing },
    store: {
      graph: () => ({
        newest: () => Promise.resolve(graph(instance("web-0", "b", "running"))),
      }),
      removeKept: (_: unknown, name: string) => Promise.resolve(void deleted.push(name)),
    },
  } as unknown as EngineContext;
  const going = ["web-0", "web-1"].map((id) => instance(id, "a", "absent"));
  const state = {
    ref: { namespace: "default", service: "shop" },
    asked: { generation: 1, spec: {} },
    graph: graph(...going),
    instances: going,
    observed: new Map(),
  } as unknown as ServiceState;
  const records = new ItemRecords();
  const items = going.map(({ id }) => {
    records.of(id).answer = { id, phase: "absent", owned: [] };
    return { item: { id, name: id }, plugin: { manifest: { contract: 2 } } };
  }) as unknown as readonly BuiltItem[];
  const pass = { context, items, records, subject: { state } } as unknown as PassState;
  const { finish } = await finishTombstones(pass, []);
  await finish({ acted: 1, items: [], removed: [], holds: [] });
  deepEqual(deleted, ["web-1"]);
});
