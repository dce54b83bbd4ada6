/** The last step of a deletion: a host finds that all hosts have removed their instances, and removes the service. */
import type { Instance } from "../../../plan/mod.ts";
import { isConflict, type ObservedSpec } from "../../../store/mod.ts";
import { isRemoved } from "../../services/state/service_state.ts";
import type { PassState } from "./pass_state.ts";

/** The first host's poll interval is this share of the time that it has waited, and at least `pollMinMs`. */
const pollShare = 0.2;
const pollMinMs = 500;

/**
 * The other hosts check later, because the first host may have failed or may run an agent that does not poll. They check one after
 * the other, so that a slow deletion causes no burst of reads.
 */
const fallbackMinMs = 30_000;
const fallbackPerHostMs = 1_000;

/** Returns true if this host has removed the service from shared storage. `written` is this host's new status. */
export async function completeDeletion(pass: PassState, written: ObservedSpec): Promise<boolean> {
  const { context: { recorder, store }, memory, subject: { state } } = pass;
  if (state.onlyHost && !scheduleCheck(pass, written)) return false;
  if (!await isRemovedEverywhere(pass, written)) return false;
  // Delete the children while the parent exists, so that a later service with the same name does not inherit them.
  await memory.deleteChildren(state);
  try {
    await store.removeService(state.ref, state.graph);
  } catch (error) {
    // The service was deployed again, or another host deleted it first. The next pass handles both cases.
    if (isConflict(error)) return false;
    throw error;
  }
  await memory.pruneLastApplied();
  await recorder.record({ ref: state.ref, type: "deleted", data: { recordsKeptData: true } });
  return true;
}

/**
 * Hosts with independent replicas send no notifications, and only the first live host polls all statuses. Requests the pass for the
 * next check, and returns whether this pass checks.
 */
function scheduleCheck(pass: PassState, { acted }: ObservedSpec): boolean {
  const { context: { clock, host }, memory, subject: { state: { away, instances } } } = pass;
  const nowMs = clock.monotonicMs();
  if (memory.deletion?.generation !== acted) {
    memory.deletion = { generation: acted, sinceMs: nowMs };
  }
  const waitedMs = nowMs - memory.deletion.sinceMs;
  const hosts = new Set([...instances.map((each) => each.host), host]);
  const position = [...hosts].filter((each) => each === host || !away.has(each)).indexOf(host);
  if (position === 0) {
    pass.requeueAfter(Math.max(pollMinMs, Math.round(waitedMs * pollShare)));
    return true;
  }
  const fallbackMs = fallbackMinMs + position * fallbackPerHostMs;
  if (waitedMs < fallbackMs) pass.requeueAfter(fallbackMs - waitedMs);
  return waitedMs >= fallbackMs;
}

/**
 * Reads the other hosts' status again after this host's write. If two hosts acknowledge concurrently, at least one sees
 * both acknowledgements and completes the deletion.
 */
async function isRemovedEverywhere(
  { context: { store, host: self }, subject: { state } }: PassState,
  written: ObservedSpec,
): Promise<boolean> {
  const observed = new Map([...state.observed, [self, written]]);
  const latest = { ...state, observed };
  const isGone = (each: Instance): boolean => each.want === "absent" && isRemoved(latest, each);
  // The hosts that are least likely to have acknowledged come first, so that most calls end after one read.
  const rank = (each: Instance): number =>
    isGone(each) ? 2 : each.host === self || state.away.has(each.host) ? 0 : 1;
  const ordered = state.instances.toSorted((a, b) => rank(a) - rank(b));
  const unread = [...Map.groupBy(ordered, ({ host }) => host)];
  // The batches grow, because concurrent reads share a round trip to the storage.
  for (let size = 1; unread.length > 0; size *= 4) {
    const batch = unread.splice(0, size);
    await Promise.all(batch.map(async ([host]) => {
      const found = host === self ? undefined : await store.observed(state.ref, host).read();
      if (found) observed.set(host, found);
    }));
    if (!batch.every(([, instances]) => instances.every(isGone))) return false;
  }
  return true;
}
