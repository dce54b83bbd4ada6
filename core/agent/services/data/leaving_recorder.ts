import { type ServiceRef, SharedRuns } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type { LocalStore } from "../../../store/mod.ts";

/**
 * Returns a hook that runs before each plan step and records the data directory that the step removes. If the agent is
 * killed after the step, the restarted agent then does not report the directory as lost data.
 */
export function leavingRecorder(
  own: Pick<LocalStore, "marks">,
  ref: ServiceRef,
): (step: Step) => Promise<void> {
  // Steps run concurrently, and all of them change the same document.
  const updates = new SharedRuns<ServiceRef>();
  const paths: string[] = [];
  return ({ do: effect }) => {
    if (!("remove" in effect)) return Promise.resolve();
    paths.push(effect.remove.path);
    return updates.run(ref, () => markLeaving(own.marks(ref), paths.splice(0)));
  };
}

async function markLeaving(
  document: ReturnType<LocalStore["marks"]>,
  paths: readonly string[],
): Promise<void> {
  const { marks = [] } = await document.read() ?? {};
  if (!marks.some((each) => paths.includes(each.path) && !each.leaves)) return;
  await document.write({
    marks: marks.map((each) => paths.includes(each.path) ? { ...each, leaves: true } : each),
  });
}
