import type { Instance } from "../../../../plan/mod.ts";
import type { Progress } from "../../../runtime/context/progress.ts";
import { observedHere, phaseOf, type ServiceState } from "../../../services/state/service_state.ts";

export type WaitProgress = Pick<Progress, "item" | "message">;

/**
 * Returns why a change is not complete: at most one instance that waits for others, then at most one instance that is not ready. The
 * cause comes last, because a terminal and the timeout error show only the last message.
 */
export function describeWaits(state: ServiceState): WaitProgress[] {
  const reported = state.instances.flatMap((instance) => {
    const seen = observedHere(state, instance);
    return seen ? [{ instance, seen, phase: phaseOf(state, instance) }] : [];
  });
  const held = reported.find(({ seen, phase }) => seen.outdated !== undefined && phase === "ready");
  const unready = ["starting", "degraded", "pending"].flatMap((wanted) =>
    reported.filter(({ instance, seen, phase }) =>
      instance.want === "running" && phase === wanted && seen.why !== undefined &&
      seen.busy === undefined // A running step reports its own progress.
    )
  ).at(0);
  return [
    ...held ? [progressOf(held.instance, "is not changed yet", held.seen.outdated!)] : [],
    ...unready ? [progressOf(unready.instance, `is ${unready.phase}`, unready.seen.why!)] : [],
  ];
}

function progressOf({ id, host }: Instance, status: string, reason: string): WaitProgress {
  return { item: id, message: `${id} on host "${host}" ${status}: ${reason.split("\n")[0]}` };
}
