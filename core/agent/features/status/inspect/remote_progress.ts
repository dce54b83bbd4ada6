import { lowerFirst } from "../../../../base/mod.ts";
import { phaseText } from "../../../runtime/context/event_text.ts";
import type { Progress } from "../../../runtime/context/progress.ts";
import { observedHere, phaseOf, type ServiceState } from "../../../services/state/service_state.ts";

/** A fingerprint of each remote instance's status. It changes with the phase, the current step, or a restart. */
type Fingerprints = ReadonlyMap<string, string>;

export function remoteFingerprints(state: ServiceState, self: string): Fingerprints {
  const fingerprints = new Map<string, string>();
  for (const { id, host, epoch } of state.instances) {
    if (host === self) continue;
    const item = state.observed.get(host)?.items.find((each) => each.id === id);
    if (item !== undefined && item.epoch >= epoch) {
      const { attributes: { pid }, busy, phase, revision } = item;
      fingerprints.set(id, JSON.stringify([item.epoch, revision, phase, pid, busy]));
    }
  }
  return fingerprints;
}

/**
 * Returns progress events for remote instances whose status changed since `before`. Ignores failures on hosts that have
 * not applied this generation yet, because those failures predate it.
 */
export function remoteProgress(
  before: Fingerprints,
  state: ServiceState,
  self: string,
): Pick<Progress, "item" | "phase" | "message">[] {
  const now = remoteFingerprints(state, self);
  return state.instances.flatMap((instance) => {
    const { id, host, want } = instance;
    const fingerprint = now.get(id);
    const phase = phaseOf(state, instance);
    if (
      host === self || want === "absent" || fingerprint === undefined ||
      fingerprint === before.get(id)
    ) {
      return [];
    }
    const busy = observedHere(state, instance)?.busy;
    if (busy !== undefined) {
      return [{ item: id, message: `${id} on host "${host}": ${lowerFirst(busy)}` }];
    }
    if (phase === "pending") return [];
    const acted = state.observed.get(host)?.acted ?? 0;
    if (acted < state.graph!.generation && (phase === "failed" || phase === "degraded")) return [];
    return [{ item: id, phase, message: phaseText(id, phase, { host }) }];
  });
}
