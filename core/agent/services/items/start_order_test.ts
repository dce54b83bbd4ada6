import { deepEqual } from "node:assert/strict";
import type { Instance } from "../../../plan/mod.ts";
import type { ItemValues } from "./item_values.ts";
import { needsOf } from "./start_order.ts";

Deno.test("a removed replica stops before the network that is removed from its own host", () => {
  const instances = [
    { id: "net-0", vertex: "net", host: "a", want: "running" },
    { id: "net-1", vertex: "net", host: "b", want: "absent" },
    { id: "net-2", vertex: "net", host: "c", want: "absent" },
    { id: "unused-0", vertex: "unused", host: "b", want: "absent" },
    { id: "web-1", vertex: "web", host: "b", want: "absent" },
  ] as Instance[];
  const follower = { edges: [], metadata: new Map([["khutulun.follows", "host"]]) };
  const web = { edges: [{ target: "net" }], metadata: new Map() };
  const vertexes = new Map(Object.entries({ net: follower, unused: follower, web }));
  const values = {
    snapshot: { clout: { vertexes }, instances },
    outgoing: () => [],
    implementedItems: (ids: string[]) => ids,
  } as unknown as ItemValues;
  deepEqual(needsOf(values, instances.at(-1)!), ["net-1"]);
});
