import assert from "node:assert/strict";
import { processorTime, systemGauges } from "./gauges.ts";

Deno.test("processorTime() excludes idle time and I/O wait, and counts guest time once", () => {
  const text = "cpu  10 20 30 400 50 6 7 8 5 5\ncpu0 1 2 3 4 5 6 7 8 9 10\n";
  assert.deepEqual(processorTime(text), { used: 81, total: 531 });
});

Deno.test("systemGauges reports plausible CPU, memory and disk usage", async () => {
  const uses = [
    systemGauges.processors(),
    systemGauges.memory(),
    await systemGauges.disk("/"),
  ];
  for (const { used, total } of uses) assert.ok(used > 0 && used <= total, `${used} of ${total}`);
  await assert.rejects(systemGauges.disk("/no/such/mount"));
});
