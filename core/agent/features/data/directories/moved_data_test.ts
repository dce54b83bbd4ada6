import { deepEqual } from "node:assert/strict";
import { graph, host, plan } from "../../../../plan/_shop.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { movedWith } from "./moved_data.ts";

Deno.test("nested instances move together, with all their directories", () => {
  const clout = graph({
    db: { to: { inside: "pod", directory: "rows" } },
    log: { to: { inside: "pod", directory: "lines" } },
    rows: { type: "Directory" },
    lines: { type: "Directory" },
    pod: {},
  }, { many: { type: "Redundancy", targets: ["pod"], properties: { min: 2 } } });
  const { instances } = plan(clout, [host("a")]);
  const holds = instances.filter(({ id }) => /^(rows|lines)/.test(id)).map((directory) => ({
    directory,
    users: [`${directory.vertex === "rows" ? "db" : "log"}-${directory.index}`],
  }));
  const state = {
    graph: { spec: { clout } },
    instances,
    observed: new Map([["a", { holds, items: [], removed: [] }]]),
  } as unknown as ServiceState;
  for (const id of ["pod-1", "db-1", "log-1"]) {
    const moved = movedWith(state, instances.find((each) => each.id === id)!);
    deepEqual(moved.instances.map((each) => each.id), ["db-1", "log-1", "pod-1"]);
    deepEqual(moved.directories.map(({ directory }) => directory.id).sort(), ["lines-1", "rows-1"]);
  }
});
