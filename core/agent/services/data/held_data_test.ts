import { deepEqual } from "node:assert/strict";
import { graph, host, plan } from "../../../plan/_shop.ts";
import type { ServiceState } from "../state/service_state.ts";
import { heldData } from "./held_data.ts";

const clout = graph({ db: { to: { directory: "data" } }, data: { type: "Directory" } });

Deno.test("heldData() names who comes back to data that was brought to a host and rests there", () => {
  const instances = plan(clout, [host("a")]).instances.map((each) => ({
    ...each,
    want: "absent" as const,
    ...(each.id === "data-0" && { rests: true as const, restores: "moved 0123456789ab" }),
  }));
  const state = { graph: { spec: { clout } }, instances, observed: new Map() };
  const held = heldData(state as unknown as ServiceState);
  deepEqual(held.map(({ directory, host, users }) => [directory.id, host, users]), [
    ["data-0", "a", ["db-0"]],
  ]);
});

Deno.test("heldData() does not take data that was brought to a host for that of an instance that went before", () => {
  const placed = plan(clout, [host("a")]).instances;
  const brought = placed.map((each) => ({
    ...each,
    ...(each.id === "data-0" && { restores: "moved 0123456789ab" }),
  }));
  const gone = placed.map((each) => ({
    ...each,
    id: each.id.replace("-0", "-1"),
    index: 1,
    host: "b",
    want: "absent" as const,
    ...(each.id === "data-0" && { rests: true as const }),
  }));
  const state = {
    graph: { spec: { clout } },
    instances: [...brought, ...gone],
    observed: new Map(),
  };
  const held = heldData(state as unknown as ServiceState);
  deepEqual(held.map(({ directory, host, users }) => [directory.id, host, users]), [
    ["data-0", "a", ["db-0"]],
  ]);
});
