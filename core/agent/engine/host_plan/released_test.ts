import { deepEqual, equal } from "node:assert/strict";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { inUse, releasedOf } from "./released.ts";

function built(id: string, want: "running" | "absent", ...owned: string[]): BuiltItem {
  return { item: { id, kind: "instance", want, owned } } as unknown as BuiltItem;
}

Deno.test("releasedOf() finds removed non-program instances and the programs that may use them", () => {
  const items = [
    built("data-0", "absent", "directory:/data"),
    built("disk-0", "absent", "unit:srv-disk.mount", "file:/units/srv-disk.mount"),
    built("net-0", "absent", "network:net", "unit:net-0.service"),
    built("moved-0", "absent", "directory:/moved"),
    built("old-0", "absent", "unit:old-0.service"),
    built("db-0", "running", "unit:db-0.service"),
    built("new-0", "running"),
    built("site-0", "running", "directory:/site"),
  ];
  const released = releasedOf(items, new Set(["moved-0"]));
  deepEqual(released, {
    items: new Set(["data-0", "disk-0", "net-0"]),
    users: new Set(["db-0"]),
  });
  equal(inUse(released, () => false)?.code, "WAIT_USED");
  equal(inUse(released, (id) => id === "db-0"), undefined);
  equal(inUse({ ...released, items: new Set() }, () => false), undefined);
});
