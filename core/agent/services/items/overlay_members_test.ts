import { deepEqual } from "node:assert/strict";
import type { ItemValues } from "./item_values.ts";
import type { Instance } from "../../../plan/mod.ts";
import { networkProperties } from "./overlay_members.ts";

function vertex(id, edges, metadata = []) {
  return [id, { id, edges, metadata: new Map(metadata), properties: new Map(), types: [] }];
}

/** Returns whether host `a` lists each replica of `web` on host `b`. All replicas are ready. */
function listed(exited: readonly boolean[]): boolean[] {
  const common = { epoch: 1, want: "running" };
  const parts = ["a", "b"].map((host, index) => ({
    ...{ ...common, id: `net-${index}`, vertex: "net", host },
    claims: [{ kind: "subnet", name: "subnet", key: "10.48.0.0/19" }],
  }));
  const replicas = exited.map((exited, index) => ({
    ...{ ...common, id: `web-${index}`, vertex: "web", host: "b" },
    ...{ phase: "ready", attributes: { exited } },
    claims: [{ name: "network-address", key: String(index + 2) }],
  }));
  const values = {
    snapshot: {
      clout: {
        vertexes: new Map([
          vertex("net", [], [["khutulun.hosts", "one"]]),
          vertex("web", [{ target: "net", metadata: new Map() }]),
        ]),
      },
      owned: new Map(),
      instances: [...parts, ...replicas],
      addresses: new Map(),
      nameOf: (id: string) => id,
      state: { away: new Set(), observed: new Map([["b", { items: replicas }]]) },
    },
    properties: () => ({ json: {} }),
  } as unknown as ItemValues;
  const { overlay } = networkProperties(values, parts[0] as unknown as Instance);
  return (overlay as { members: { isListed: boolean }[] }).members.map(({ isListed }) => isListed);
}

Deno.test("other hosts do not resolve a replica that has exited, even if no replica runs", () => {
  deepEqual(listed([false, false]), [true, true]);
  deepEqual(listed([true, false]), [false, true]);
  deepEqual(listed([true, true]), [false, false]);
});
