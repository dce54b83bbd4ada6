import { deepEqual, equal } from "node:assert/strict";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { inUse, releasedOf, waitingForOldPrograms } from "./released.ts";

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

Deno.test("waitingForOldPrograms() keeps a renamed pod, its successor and its network until the old container has its turn", () => {
  const full = ({ item }: BuiltItem, fields = {}, needs: string[] = []) =>
    ({
      needs,
      item: { ...item, name: item.id, types: [], attributes: {}, ...fields },
    }) as BuiltItem;
  const joined = { attributes: { joined: ["old-0.service"] } };
  const items = [
    full(built("net-0", "absent", "network:net")),
    full(built("old-0", "absent", "pod:old-0")),
    full(built("old-1", "absent", "pod:old-1")),
    full(built("new-0", "running"), { types: ["org.khutulun:1.0::Pod"] }),
    full(built("web-0", "running", "unit:web-0.service"), joined, ["new-0"]),
  ];
  const waiting = (held: string) => [...waitingForOldPrograms(items, (id) => id !== held).keys()];
  deepEqual(waiting("web-0"), ["old-0", "new-0", "net-0"]);
  deepEqual(waiting("old-1"), ["net-0"]);
  deepEqual(waiting(""), []);
});
