/**
 * Prevents an instance with data from starting while a deploy moves it as if it had no data (Dekker's algorithm).
 *
 * 1. The deploy records its base graph, then reads which hosts hold data, then writes the next graph.
 * 2. The host reports its data directory, then reads that record, then starts the instance.
 *
 * So at least one side sees the other. If the host sees the record, it writes the next graph itself, unchanged. Only
 * one write succeeds: either the instance moves before it starts, or the deploy is planned again and sees the data.
 */
import { type Instance, mayHoldData } from "../../../plan/mod.ts";
import { changeDocument, isConflict, type RelocationSpec, type Store } from "../../../store/mod.ts";
import type { ServiceState } from "../state/service_state.ts";
import { heldData } from "./held_data.ts";

/**
 * The deploy's side of the guard. Call it before the last check of the hosts' data. `after` holds the new instances.
 */
export async function recordRelocation(
  store: Pick<Store, "relocation">,
  state: ServiceState,
  after: readonly Instance[],
): Promise<void> {
  const { ref, graph } = state;
  if (graph === undefined || !movesUnstartedData(state, after)) return;
  const document = store.relocation(ref);
  await changeDocument<RelocationSpec>(
    {
      newest: () => document.newest(),
      // The directory of a service that was deleted meanwhile must not be created again.
      write: (spec, base, options) => document.write(spec, base, { ...options, isPart: true }),
    },
    (before) => (before?.graph ?? 0) < graph.generation ? { graph: graph.generation } : undefined,
  );
}

/** The host's side of the guard. Call it after reporting the data directories. Returns true if `state` is outdated. */
export async function supersedeRelocation(
  store: Pick<Store, "relocation" | "graph">,
  { ref, graph }: ServiceState,
): Promise<boolean> {
  const pending = await store.relocation(ref).newest();
  if (graph === undefined || (pending?.spec.graph ?? 0) < graph.generation) return false;
  try {
    await store.graph(ref).write(graph.spec, graph.generation, { isPart: true, read: graph });
  } catch (error) {
    if (!isConflict(error)) throw error;
  }
  return true;
}

function movesUnstartedData(state: ServiceState, after: readonly Instance[]): boolean {
  const { vertexes } = state.graph!.spec.clout;
  const bound = new Set(heldData(state).flatMap(({ users }) => users));
  const hosts = new Map(
    after.filter(({ want }) => want !== "absent").map(({ id, host }) => [id, host]),
  );
  return state.instances.some(({ id, host, vertex, want }) =>
    want === "running" && (hosts.get(id) ?? host) !== host && !bound.has(id) &&
    vertexes.get(vertex)?.edges.some(({ target }) => mayHoldData(vertexes.get(target)!))
  );
}
