/** A replica changes its slot in each start-first update. Its log includes its other slots, so that it continues across releases. */
import type { JsonObject } from "../../../../base/mod.ts";
import { resourceName, slotOf, slotsFor } from "../../../../plan/mod.ts";
import { startFirstNodes } from "../../../engine/deploy/start_first.ts";
import { isRemoved, type ServiceState } from "../../../services/state/service_state.ts";
import { rootOf } from "../../../services/state/surge_progress.ts";

/** A third slot is used only if an update starts while the last old replica is still draining. */
const slotsRead = 3;

/** Returns the options for the verb `logs`, and the ids of the removed instances whose logs another instance includes. */
export function logSlots(
  state: ServiceState,
  host: string,
): { readonly options: JsonObject; readonly merged: ReadonlySet<string> } {
  const nodes = startFirstNodes(state.graph!.spec.clout);
  const local = state.instances.filter((each) => each.host === host);
  const merged = local.filter((each) => each.surge && each.slot && isRemoved(state, each));
  const used = new Set(local.filter((each) => !merged.includes(each)).map(slotOf));
  const names = local.filter((each) => !each.surge && nodes.has(rootOf(state, each) ?? "")).map(
    ({ id }) => {
      const others = slotsFor(id).take(slotsRead).filter((slot) => !used.has(slot));
      return [id, [...others].map((slot) => resourceName(state.ref, slot))];
    },
  );
  return {
    options: names.length > 0 ? { otherNames: Object.fromEntries(names) } : {},
    merged: new Set(merged.map(({ id }) => id)),
  };
}
