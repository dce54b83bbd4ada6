import { equal } from "node:assert/strict";
import type { ServiceState } from "../state/service_state.ts";
import { hasNewestData } from "./newest_data.ts";

const hold = (epoch: number) => ({ directory: { id: "data-0", epoch } });
const gone = (host: string, epoch: number) => ({ id: "data-0", host, epoch, want: "absent" });

function isNewest(instances: readonly unknown[], observed: Record<string, unknown>): boolean {
  const state = { instances, observed: new Map(Object.entries(observed)) };
  return hasNewestData(state as unknown as ServiceState, "alpha", "data-0");
}

Deno.test("hasNewestData() is true only for the host that used the directory last", () => {
  const alpha = { removed: [], holds: [hold(2)] };
  equal(isNewest([gone("alpha", 2)], { alpha }), true);
  equal(isNewest([gone("alpha", 2), gone("beta", 1)], { alpha }), true);
  equal(isNewest([gone("alpha", 2), gone("beta", 3)], { alpha }), false);
  equal(isNewest([{ ...gone("beta", 1), want: "running" }], { alpha }), false);
  equal(isNewest([gone("alpha", 2)], { alpha: { removed: [] } }), false);
  // A later plan no longer lists the directory that beta has removed.
  const beta = { removed: [{ id: "data-0", epoch: 3 }] };
  equal(isNewest([gone("alpha", 2)], { alpha, beta }), false);
  equal(isNewest([gone("alpha", 2)], { alpha, beta: { removed: [], holds: [hold(3)] } }), false);
});
