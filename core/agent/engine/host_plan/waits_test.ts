import { deepEqual } from "node:assert/strict";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { waitsOf } from "./host_planner.ts";

function going(id: string, owned: readonly string[]): BuiltItem {
  const item = { id, kind: "instance", want: "absent", types: [], owned };
  return { item, needs: [], remoteUsers: [] } as unknown as BuiltItem;
}

Deno.test("waitsOf() stops programs before removing data if both nodes were removed from the template", () => {
  const items = [
    going("data-0", ["directory:/data"]),
    going("db-0", ["unit:db-0.service"]),
    going("job-0", ["process:job-0"]),
  ];
  deepEqual(waitsOf(items), [{ item: "data-0", gate: "stop", for: ["db-0", "job-0"] }]);
});
