import { equal } from "node:assert/strict";
import { ItemRecords } from "./item_records.ts";
import { recordRepairs } from "./repair_events.ts";

async function isDrift(file) {
  const built = {
    item: { id: "db-0", artifacts: {}, properties: {}, relations: [] },
    plugin: { digest: "1" },
  };
  const [records, events] = [new ItemRecords(), []];
  records.of("db-0").observation = { phase: "ready" };
  await recordRepairs({
    records,
    generation: 1,
    items: [built],
    item: () => built,
    previous: () => ({ phase: "ready" }),
    portsToOpen: () => [],
    subject: { previousStatus: { acted: 1 }, lastApplied: () => [built] },
    context: { hooks: { call: () => [] }, files: { stat: () => Promise.resolve(file) } },
    memory: { crashLoops: { exitCount: () => 0 }, lastPlanAtMs: 10 },
    record: (event) => events.push(event),
  }, {
    steps: [{
      item: "db-0",
      why: "write the unit",
      needs: [],
      owns: [],
      do: { write: { path: "/unit", mode: "0644" } },
    }],
  });
  return events.length > 0;
}

Deno.test("a rewritten file has drifted only if someone else has changed or removed it", async () => {
  equal(await isDrift({ modifiedMs: 9, mode: 0o644 }), false);
  for (const file of [undefined, { modifiedMs: 11, mode: 0o644 }, { modifiedMs: 9, mode: 0o666 }]) {
    equal(await isDrift(file), true);
  }
});
