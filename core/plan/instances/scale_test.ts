import { deepEqual } from "node:assert/strict";
import { graph } from "../_shop.ts";
import { scalableNodes } from "./scale.ts";

Deno.test("scalableNodes() lists the nodes that can be scaled, and a reason for each node that cannot", () => {
  const clout = graph({
    web: { to: { port: "http" } },
    http: { type: "Port" },
    database: {},
    agent: {},
    worker: { count: 3 },
  }, {
    many: { type: "Redundancy", targets: ["web"], properties: { min: 2, max: 3 } },
    all: { type: "Placement", targets: ["agent"], properties: { each_host: true } },
  });
  const countOf = (node: string) => node === "agent" ? 5 : node === "worker" ? 3 : 1;
  const found = scalableNodes(clout, { scale: { database: 4 }, countOf });
  deepEqual(found.map(({ node, count, min, why }) => [node, count, min, why]), [
    ["agent", 5, undefined, 'Policy "all" requires one instance on each host'],
    ["database", 4, undefined, undefined],
    ["web", 3, 2, undefined],
    [
      "worker",
      3,
      undefined,
      'The template sets a fixed number: "count" of "worker" is 3',
    ],
  ]);
});
