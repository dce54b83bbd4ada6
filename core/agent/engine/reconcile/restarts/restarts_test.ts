import { equal } from "node:assert/strict";
import { VirtualClock } from "../../../../sim/mod.ts";
import { ItemRecords } from "../item_records.ts";
import { RestartBackoff } from "./restart_backoff.ts";
import { delayRestart } from "./restarts.ts";

Deno.test("the start of a failed unit counts as a restart, unless the agent has stopped the unit", () => {
  for (const phase of ["ready", "stopped"]) {
    const clout = { vertexes: new Map(), service: { policies: [], groups: [] } };
    const pass = {
      context: { clock: new VirtualClock(), options: {} },
      memory: { backoff: new RestartBackoff() },
      subject: { state: { instances: [], graph: { spec: { clout } } } },
      records: new ItemRecords(),
      previous: () => ({ phase }),
      item() {},
      requeueAfter() {},
    };
    equal(
      delayRestart(pass as never, "db-0") || pass.records.has("db-0", "isRestarting"),
      phase === "ready",
    );
  }
});
