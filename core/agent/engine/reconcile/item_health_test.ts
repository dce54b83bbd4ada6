import { equal } from "node:assert/strict";
import { ItemHealth } from "./item_health.ts";

Deno.test("a check that was interrupted is repeated, and does not count as failed", async () => {
  const clout = { service: { policies: [], groups: [] }, vertexes: new Map() };
  const health = new ItemHealth(
    { clock: { monotonicMs: () => 0 } },
    { state: { graph: { generation: 1, spec: { clout } } } },
    {
      checkHistory: { record() {} },
      provenChecks: { judge: (_, { aborted }) => ({ result: { ok: !aborted } }) },
    },
    { has: () => false },
    () => ({ item: { kind: "instance" } }),
  );
  await health.check("web-0", AbortSignal.abort());
  equal((await health.checkResult("web-0", new AbortController().signal)).ok, true);
});
