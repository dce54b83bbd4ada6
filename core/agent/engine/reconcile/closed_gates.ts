/** Finds the gates that only a later pass can open. A wait for such a gate would block the pass until the readiness timeout. */
import { type Problem, problem } from "../../../base/mod.ts";
import { isExclusive } from "../../../plan/mod.ts";
import { isOfScripts } from "../../services/state/edge_scripts.ts";
import { isRemoved, phaseOf } from "../../services/state/service_state.ts";
import type { PassState } from "./pass_state.ts";
import { judgeStopped } from "./readiness.ts";

/** Returns the problem that postpones a step, if its gate waits for an item that cannot start or stop during this pass. */
export async function whyGateStaysClosed(
  pass: PassState,
  gate: "start" | "stop",
  items: readonly string[],
): Promise<Problem | undefined> {
  const what = gate === "start" ? whyNoStart(pass, items) : await whyNoStop(pass, items);
  return what === undefined
    ? undefined
    : problem("AGENT_STEP_LASTS", { severity: "warning", what });
}

function whyNoStart(pass: PassState, items: readonly string[]): string | undefined {
  const stopped = items.find((id) => pass.item(id)?.item.want === "stopped");
  if (stopped !== undefined) return `It waits for ${stopped}, which is stopped`;
  const { context: { host }, records, subject: { state } } = pass;
  const held = items.find((id) =>
    isOfScripts(id) && records.has(id, "held") && !records.has(id, "problem") &&
    records.of(id).observation?.phase === "pending"
  );
  if (held !== undefined) return `It waits for ${held}`;
  // A moved exclusive instance, and whatever requires it, starts after the final status of a pass has reported its removal here.
  const delaysSuccessor = state.instances.some((each) =>
    each.host === host && each.want === "absent" && !isRemoved(state, each) &&
    isExclusive(state.graph!.spec.clout, each) &&
    state.instances.some(({ id, want }) => id === each.id && want === "running")
  );
  const remote = delaysSuccessor
    ? state.instances.find((each) =>
      items.includes(each.id) && each.want === "running" && each.host !== host &&
      phaseOf(state, each) !== "ready"
    )
    : undefined;
  return remote && `It waits for ${remote.id} to start on host "${remote.host}"`;
}

async function whyNoStop(
  { records, watch }: PassState,
  items: readonly string[],
): Promise<string | undefined> {
  const held = items.filter((id) => records.has(id, "held"));
  if (held.length === 0) return undefined;
  const observations = await watch.observe(held);
  const running = held.find((id) => !judgeStopped(id, observations.get(id)).passed);
  return running && `It keeps running until ${running} has stopped`;
}
