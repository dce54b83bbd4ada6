import { deepEqual } from "node:assert/strict";
import { graph, host, plan } from "../../../plan/_shop.ts";
import type { ServiceState } from "../state/service_state.ts";
import { heldData } from "./held_data.ts";

const clout = graph({ db: { to: { directory: "data" } }, data: { type: "Directory" } });

Deno.test("heldData() lists the future users of an idle directory that was moved to a host", () => {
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

Deno.test("heldData() does not attribute moved data to a removed instance", () => {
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
