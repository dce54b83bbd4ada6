import { lowerFirst } from "../../../../base/mod.ts";
import { phaseText } from "../../../runtime/context/event_text.ts";
import type { Progress } from "../../../runtime/context/progress.ts";
import { observedHere, phaseOf, type ServiceState } from "../../../services/state/service_state.ts";

/** What a host has written of an instance: a new phase, or the same one begun anew, is news. */
type Seen = ReadonlyMap<string, string>;

/** Returns what other hosts have seen of a service's instances, for `newsElsewhere` to compare with later. */
export function seenElsewhere(state: ServiceState, self: string): Seen {
  const seen = new Map<string, string>();
  for (const { id, host, epoch } of state.instances) {
    if (host === self) continue;
    const item = state.observed.get(host)?.items.find((each) => each.id === id);
    if (item !== undefined && item.epoch >= epoch) {
      seen.set(id, `${item.epoch} ${item.phase} ${item.since} ${item.busy ?? ""}`);
    }
  }
  return seen;
}

/**
 * Returns what has become of instances on other hosts since `before`, in the order of the instances. What fails as it was before
 * this generation, on a host that has not acted on it yet, is no news of it.
 */
export function newsElsewhere(
  before: Seen,
  state: ServiceState,
  self: string,
): Pick<Progress, "item" | "phase" | "message">[] {
  const now = seenElsewhere(state, self);
  return state.instances.flatMap((instance) => {
    const { id, host, want } = instance;
    const news = now.get(id);
    const phase = phaseOf(state, instance);
    if (host === self || want === "absent" || news === undefined) return [];
    const busy = observedHere(state, instance)?.busy;
    if (busy !== undefined) {
      return news === before.get(id)
        ? []
        : [{ item: id, message: `${id} on host "${host}": ${lowerFirst(busy)}` }];
    }
    if (phase === "pending") return [];
    const acted = state.observed.get(host)?.acted ?? 0;
    if (acted < state.graph!.generation && (phase === "failed" || phase === "degraded")) return [];
    return news === before.get(id)
      ? []
      : [{ item: id, phase, message: phaseText(id, phase, { host }) }];
  });
}
