import { withoutNode } from "../host_plan/released.ts";
import type { Finding } from "./observations.ts";
import type { PassState } from "./pass_state.ts";

/** Returns the previous status of an item whose removal is blocked, or `undefined` if the removal has begun. */
export function stillThere(
  { records, subject, watch }: PassState,
  id: string,
): Finding | undefined {
  const { answer, held, waiting } = records.of(id);
  const reason = waiting ?? (answer && held);
  const known = subject.before?.items.find((each) => each.id === id);
  if (reason === undefined || known === undefined || watch.touched().includes(id)) return undefined;
  const { phase, attributes } = known;
  return { phase: phase as Finding["phase"], attributes, outdated: reason.why };
}

/** Returns an instance whose node was removed but that keeps running until its replacement is prepared. */
export function runningReplaced(state: PassState): string | undefined {
  return withoutNode(state.items).find(({ item }) => stillThere(state, item.id))?.item.id;
}
