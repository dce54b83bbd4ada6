import { deepEqual, match } from "node:assert/strict";
import { graph, host, plan } from "../../../../plan/_shop.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { restoreAdvice } from "./restore_advice.ts";

const clout = graph({
  db: { count: 3, to: { directory: "data" } },
  data: { type: "Directory" },
}, {
  apart: { type: "Scattering", targets: ["db"], properties: { mode: "strict" } },
  copies: {
    type: "org.khutulun:1.1::Replication",
    targets: ["data"],
    properties: { quorum: 2, recovery: "recover" },
  },
});

/** Returns the advice for `data-0`, while the hosts of the directories in `missing` report missing data. */
function adviceFor(...missing: string[]): string[] {
  const { instances } = plan(clout, [host("a"), host("b"), host("c")]);
  const hostOf = (id: string) => instances.find((each) => each.id === id)!.host;
  const state = {
    ref: { namespace: "default", service: "shop" },
    graph: { spec: { clout } },
    instances,
    away: new Set(),
    observed: new Map(
      missing.map((id) => [hostOf(id), { items: [{ id, code: "AGENT_DATA_MISSING" }] }]),
    ),
  } as unknown as ServiceState;
  return restoreAdvice(state, hostOf("data-0"), "data-0").map(String);
}

Deno.test("a replicated directory is replaced from the other copies, as long as one of them has data", () => {
  deepEqual(adviceFor(), [
    '2 of 3 copies of "data" remain, which is enough. To replace this copy: ' +
    "khutulun data restore shop data-0 --empty --to a --confirm --no-wait",
  ]);
  match(adviceFor("data-1").join(), /^1 of 3 .*: khutulun service run shop recover; .* --empty/);
  match(adviceFor("data-1", "data-2")[0], /data restore shop data-0 --from BACKUP/);
});
