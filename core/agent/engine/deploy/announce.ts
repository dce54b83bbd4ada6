import type { InstanceChange } from "../../../plan/mod.ts";
import type { GenerationCause } from "../../runtime/context/happenings.ts";
import { type Asking, knownAsker } from "../../runtime/context/progress.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";

/** Limits the `changed` events that one generation records for instances. */
const toldMax = 100;

interface Written extends Asking {
  readonly generation: number;
  readonly cause: GenerationCause;
  readonly changes: readonly InstanceChange[];
}

/** Notifies all hosts of a service's new generation, and records events for its changes. */
export async function announce(
  { bus, membership, recorder }: Pick<EngineContext, "bus" | "membership" | "recorder">,
  { ref, instances: before }: ServiceState,
  { generation, cause, changes, by }: Written,
): Promise<void> {
  bus.publish({ kind: "graph", ref });
  membership.hint({ ref, generation });
  const changed = changes.filter(({ change }) => change !== "unchanged").length;
  const askedBy = knownAsker(by);
  const asked = { generation, ...(askedBy !== undefined && { askedBy }) };
  const data = { ...cause, ...asked, changes: changed, instances: changes.length };
  const recorded = [recorder.record({ ref, by, type: typeOf(cause), data })];
  const moves = changes.filter(({ change }) => change === "move");
  const updates = changes.filter(({ change }) => change === "update");
  for (const { id, host: to, reasons: [why] } of moves) {
    const from = before.find((each) => each.id === id && each.want !== "absent")?.host;
    const data = { ...asked, ...(from !== undefined && { from }), to, why };
    recorded.push(recorder.record({ ref, item: id, by, type: "moved", data }));
  }
  for (const { id, reasons: [why] } of updates.slice(0, toldMax)) {
    recorded.push(recorder.record({ ref, item: id, by, type: "changed", data: { ...asked, why } }));
  }
  await Promise.all(recorded);
}

function typeOf({ action }: GenerationCause) {
  if (action === "deploy") return "deployed";
  if (action === "delete") return "deleting";
  return action === "fail-over" ? "failed-over" : "changed";
}
