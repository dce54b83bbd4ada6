import assert from "node:assert/strict";
import type { JsonObject } from "../../base/mod.ts";
import { graph, host, plan } from "../_shop.ts";

const bytes = (amount: number) => ({ "$.scalar": [amount, "B"] });
const node = (properties: JsonObject) => graph({ web: { properties } });
const small = host("a", { capacity: { cpus: 2, memoryBytes: 1_000 } });

Deno.test("planService() caps a resource request at its limit, with a warning", () => {
  const { instances, problems } = plan(
    node({ memory: bytes(4_000), memory_limit: bytes(900), cpus: 8, cpu_limit: 1 }),
    [small],
  );
  assert.deepEqual(instances.map(({ host }) => host), ["a"]);
  assert.deepEqual(problems.map(({ code, severity, why }) => `${code} ${severity}: ${why}`), [
    `PLAN_LIMIT warning: "memory" is 4000 B, but "memory_limit" is 900 B: only the limit is reserved`,
    `PLAN_LIMIT warning: "cpus" is 8, but "cpu_limit" is 1: only the limit is reserved`,
  ]);
});

Deno.test("planService() reserves no resources for a limit without a request", () => {
  assert.deepEqual(plan(node({ memory_limit: bytes(4_000), cpu_limit: 8 }), [small]).problems, []);
});

Deno.test("planService() ignores limit properties on nodes that are not workloads", () => {
  const properties = { memory: bytes(4_000), memory_limit: bytes(900) };
  const own = graph({ web: { type: "Machine", properties } });
  assert.equal(plan(own, [small]).problems[0].code, "PLAN_REFUSED");
});
