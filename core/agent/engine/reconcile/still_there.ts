import { withoutNode } from "../host_plan/released.ts";
import type { Finding } from "./observations.ts";
import type { PassState } from "./pass_state.ts";

/**
 * Returns how an item was that is to go, where no step for that has been done: what comes before them has to wait, or has failed.
 * Nothing where it is going.
 */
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

/** Returns an instance that runs on here though its node is gone, until all is there that what comes needs. */
export function runningReplaced(state: PassState): string | undefined {
  return withoutNode(state.items).find(({ item }) => stillThere(state, item.id))?.item.id;
}
