import assert from "node:assert/strict";
import type { HostPlan, Step } from "../../../plan/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { blockedStarts } from "./blocked_starts.ts";

function step(key: string, item: string, needs: readonly string[] = []): Step {
  const rest = { why: "", owns: [], timeoutMs: 1, do: { exec: { argv: ["true"] } } };
  return { ...rest, key, item, needs };
}

function item(id: string, needs: readonly string[] = []): Pick<BuiltItem, "item" | "needs"> {
  return { item: { id, want: "running" } as BuiltItem["item"], needs };
}

const items = [item("db"), item("tables", ["db"]), item("web", ["tables"]), item("front", ["web"])];
const plan = {
  steps: [step("a", "db"), step("b", "web"), step("c", "front"), step("d", "other", ["c"])],
  later: [{ item: "tables", code: "WAIT_VALUE", why: "an input waits" }],
} as unknown as HostPlan;

Deno.test("instances that depend on an instance waiting for a value are postponed to a later round", () => {
  const blocked = blockedStarts(plan, items, () => false);
  assert.deepEqual([...blocked].map(([id, { why }]) => `${id}: ${why}`), [
    "web: it waits for tables",
    "front: it waits for web",
  ]);
});

Deno.test("an instance that is serving while it waits for a value does not postpone its dependants", () => {
  assert.equal(blockedStarts(plan, items, (id) => id === "tables").size, 0);
});

Deno.test("the dependants of a deferred instance are postponed, but its own steps run", () => {
  const answer = { id: "db", phase: "pending", again: { afterMs: 1 } } as const;
  const blocked = blockedStarts(
    { ...plan, later: [] },
    items,
    () => false,
    new Map([["db", answer]]),
  );
  assert.deepEqual([...blocked.keys()], ["web", "front"]);
});
