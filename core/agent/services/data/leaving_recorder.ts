import type { ServiceRef } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type { LocalStore } from "../../../store/mod.ts";
import { Mutex } from "../../runtime/controllers/mutex.ts";

/**
 * Returns a hook that runs before each plan step and records the data directory that the step removes. If the agent is
 * killed after the step, the restarted agent then does not report the directory as lost data.
 */
export function leavingRecorder(
  own: Pick<LocalStore, "marks">,
  ref: ServiceRef,
): (step: Step) => Promise<void> {
  // Steps run concurrently, and all of them change the same document.
  const mutex = new Mutex();
  return ({ do: effect }) => {
    if (!("remove" in effect)) return Promise.resolve();
    return mutex.run(() => markLeaving(own.marks(ref), effect.remove.path));
  };
}

async function markLeaving(document: ReturnType<LocalStore["marks"]>, path: string): Promise<void> {
  const { marks = [] } = await document.read() ?? {};
  if (!marks.some((each) => each.path === path && !each.leaves)) return;
  await document.write({
    marks: marks.map((each) => each.path === path ? { ...each, leaves: true } : each),
  });
}
