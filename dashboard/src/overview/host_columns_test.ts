import { deepEqual } from "node:assert/strict";
import type { OverviewHost } from "../api/types.ts";
import { createStrip } from "./strip.ts";
import { arrangeHosts } from "./host_columns.ts";

const host = (name: string, labels?: Record<string, string>): OverviewHost => ({
  name,
  address: "",
  ...labels && { labels },
});

Deno.test("arrangeHosts() groups hosts by rack, and sorts racks numerically", () => {
  const { columnOf: at, order, groups } = arrangeHosts([
    host("d", { rack: "r10", ssd: "no" }),
    host("a", { rack: "r2", ssd: "yes" }),
    host("c", { rack: "r2", ssd: "no" }),
    host("b", { rack: "r10", ssd: "yes" }),
  ]);
  deepEqual(order.map(({ name }) => name), ["a", "c", "b", "d"]);
  deepEqual(at, [3, 0, 1, 2]);
  deepEqual(groups, [{ name: "r2", size: 2 }, { name: "r10", size: 2 }]);
});

Deno.test("arrangeHosts() sorts hosts by name if no label divides them into groups", () => {
  const ids = ["n10", "n9", "n1"].map((name) => host(name, { id: name, all: "same" }));
  const { order, groups } = arrangeHosts(ids);
  deepEqual(order.map(({ name }) => name), ["n1", "n9", "n10"]);
  deepEqual(groups, [{ name: "", size: 3 }]);
});

Deno.test("draw() makes a failed cell wider than a host's column, and draws each host once", () => {
  const strip = createStrip(300);
  deepEqual(strip.draw([0, 0], "ready"), "M0.3 4h2.4v20h-2.4z");
  deepEqual(strip.draw([10], "failed"), "M29.0 4h5.0v20h-5.0z");
  deepEqual(strip.draw([], "waits"), "");
});
