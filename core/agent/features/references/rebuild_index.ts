/** Rebuilds the reference index after an upgrade or a restore, when graphs may exist that no deploy has indexed. */
import { mapConcurrently, type ServiceRef } from "../../../base/mod.ts";
import { isConflict, isDamaged, staleMsMax, type Store } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";
import { areAllHostsIndexing } from "../../services/references/find_referrers.ts";
import { keysOf } from "../../services/references/index_graph.ts";

const checkIntervalMs = 10 * 60_000;
const servicesAtOnce = 4;

type Context = Pick<AgentContext, "clock" | "store">;

export function rebuildController(context: Context): Controller {
  return {
    name: "reference-index",
    action: "index the references between services",
    interval: { ms: checkIntervalMs },
    isDetached: true,
    reconcile: (_, signal) => rebuildIfInvalid(context, signal),
  };
}

async function rebuildIfInvalid({ clock, store }: Context, signal: AbortSignal): Promise<void> {
  const status = await store.references.status().newest();
  if (status?.spec.isComplete || !await areAllHostsIndexing(store)) return;
  const base = status?.generation ?? 0;
  if ((await store.hosts()).length > 1) {
    // A stale listing may still omit a service that an older agent created just before its upgrade.
    await clock.sleep(staleMsMax, signal);
    if (((await store.references.status().newest())?.generation ?? 0) !== base) return;
  }
  await store.references.removeOrphans(signal);
  const found = await mapConcurrently(await store.services(), servicesAtOnce, async (ref) => {
    signal.throwIfAborted();
    return await tryIndexService(store, ref, `rebuild ${base}`) ? [] : [ref];
  });
  const unreadable = found.flat();
  const spec = { isComplete: true, ...(unreadable.length > 0 && { unreadable }) };
  // After a conflict, another host has either completed or invalidated the index.
  await store.references.status().write(spec, base, { read: status }).catch(ignoreConflict);
}

/** Returns false if the service's graph is damaged. */
async function tryIndexService(store: Store, ref: ServiceRef, writeId: string): Promise<boolean> {
  try {
    const graph = await store.graph(ref).newest();
    if (graph === undefined) return true;
    // A conflict means that the service has been removed.
    await store.references.add(ref, keysOf(ref, graph.spec.clout), graph.generation, writeId)
      .catch(ignoreConflict);
    return true;
  } catch (error) {
    if (!isDamaged(error)) throw error;
    return false;
  }
}

function ignoreConflict(error: unknown): void {
  if (!isConflict(error)) throw error;
}
