/** Finds the gates that only a later pass can open. A wait for such a gate would block the pass until the readiness timeout. */
import { type Problem, problem } from "../../../base/mod.ts";
import type { PassState } from "./pass_state.ts";
import { judgeStopped } from "./readiness.ts";

/** Returns the problem that postpones a step, if its gate waits for a local item that this pass will not start or stop. */
export async function whyGateStaysClosed(
  pass: PassState,
  gate: "start" | "stop",
  items: readonly string[],
): Promise<Problem | undefined> {
  const awaited = gate === "start"
    ? items.find((id) => pass.item(id)?.item.want === "stopped")
    : await findHeldAndRunning(pass, items);
  if (awaited === undefined) return undefined;
  const what = gate === "start"
    ? `It waits for ${awaited}, which is stopped`
    : `It keeps running until ${awaited} has stopped`;
  return problem("AGENT_STEP_LASTS", { severity: "warning", what });
}

async function findHeldAndRunning(
  { records, watch }: PassState,
  items: readonly string[],
): Promise<string | undefined> {
  const held = items.filter((id) => records.has(id, "held"));
  if (held.length === 0) return undefined;
  const observations = await watch.observe(held);
  return held.find((id) => !judgeStopped(id, observations.get(id)).passed);
}
