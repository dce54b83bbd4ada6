/** Kept data: directories that stayed at their paths when their service or node was removed, such as the volumes of a compose project. */
import { mapConcurrently, type ServiceRef } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import {
  contentKind,
  type HeldData,
  type HostPlan,
  isDirectoryNode,
  mayHoldData,
  removedDirectories,
} from "../../../plan/mod.ts";
import { type KeptDirectorySpec, skipDamaged, type Store } from "../../../store/mod.ts";
import type { ServiceState } from "../state/service_state.ts";
import { heldData } from "./held_data.ts";
import { readRemovedData, type RemovalStore } from "./removed_data.ts";
import { listSetAside } from "./set_aside.ts";

export type KeptDirectory = KeptDirectorySpec & { readonly host: string };

type DataStore = Pick<Store, "keptData" | "hosts">;

const readsMax = 16;

/** Returns the kept directories of the matching services on all hosts. A host replaces its list if the list is damaged. */
export async function listKept(
  store: DataStore,
  { namespace, service }: Partial<ServiceRef>,
  { withEmpty = false }: { readonly withEmpty?: boolean } = {},
): Promise<KeptDirectory[]> {
  const found = await mapConcurrently(await store.hosts(), readsMax, async (host) => {
    const spec = await store.keptData(host).read().catch(skipDamaged);
    const empty = withEmpty ? spec?.empty ?? [] : [];
    return [...spec?.directories ?? [], ...empty].map((each) => ({ ...each, host }));
  });
  return found.flat().filter((each) =>
    (namespace ?? each.namespace) === each.namespace && (service ?? each.service) === each.service
  );
}

/** Returns the data to which the nodes of a graph return: kept directories, and the set-aside directories of removed nodes. */
export async function returningData(
  store: DataStore & RemovalStore,
  state: ServiceState,
  clout: Clout,
): Promise<HeldData[]> {
  if (!clout.vertexes.values().some(mayHoldData)) return [];
  const removed = await readRemovedData(store, state, ({ vertex }) => clout.vertexes.has(vertex));
  return newestUnused(state, clout, [
    ...await listKept(store, state.ref),
    ...removed.filter(({ copy }) => copy !== undefined),
  ]);
}

/** Returns the newest copy of each directory of a graph that has no other data. */
export function newestUnused<Data extends HeldData>(
  state: ServiceState,
  { vertexes }: Clout,
  all: readonly Data[],
): Data[] {
  const held = new Set(heldData(state).map(({ directory }) => directory.id));
  const kept = all.filter(({ directory: { id, vertex }, host }) =>
    vertexes.has(vertex) && mayHoldData(vertexes.get(vertex)!) && !held.has(id) &&
    !state.instances.some((each) => each.id === id && each.want !== "absent" && each.host !== host)
  );
  return kept.filter(({ directory: { epoch, id } }) =>
    !kept.some(({ directory }) => directory.id === id && directory.epoch > epoch)
  );
}

/** Returns the directories that still have data after the steps of a purge. Without a host's steps, its data counts as staying. */
export async function stayingData(
  store: Store,
  state: ServiceState,
  plans: readonly HostPlan[],
): Promise<string[]> {
  const nodes = [...state.graph?.spec.clout.vertexes.values() ?? []];
  const written = writtenNodes(state.graph?.spec.clout);
  const data = new Set(
    nodes.filter((each) =>
      written.has(each.id) && isDirectoryNode(each) &&
      contentKind(each.properties.get("content")) !== "scratch"
    ).map(({ id }) => id),
  );
  const current = [
    ...state.instances.filter(({ want }) => want !== "absent"),
    ...heldData(state).map(({ directory, host }) => ({ ...directory, host })),
  ];
  const staying = current.filter(({ host, id, vertex }) =>
    data.has(vertex) &&
    !plans.some((plan) =>
      plan.host === host &&
      plan.steps.some((step) => step.item === id && removedDirectories(step).length > 0)
    )
  );
  return [
    ...new Set([
      ...staying.map(({ id }) => id),
      ...(await listKept(store, state.ref)).map(({ directory }) => directory.id),
      ...(await listSetAside(store, state.ref)).filter(({ purging }) => !purging).map(({ item }) =>
        item
      ),
    ]),
  ];
}

/** Returns the ids of the nodes that another node uses without `read_only`. */
export function writtenNodes(clout: Clout | undefined): ReadonlySet<string> {
  const edges = [...clout?.vertexes.values() ?? []].flatMap(({ edges }) => edges);
  return new Set(
    edges.filter(({ properties }) => properties.get("read_only") !== true).map(({ target }) =>
      target
    ),
  );
}

/** Returns the explicit host paths of the data directories to which a graph writes, by node. */
export function writtenDataPaths(clout: Clout): ReadonlyMap<string, string> {
  const written = writtenNodes(clout);
  const paths = new Map<string, string>();
  for (const [id, vertex] of clout.vertexes) {
    const path = written.has(id) && mayHoldData(vertex) ? vertex.properties.get("path") : undefined;
    if (typeof path === "string") paths.set(id, path.replace(/(.)\/$/, "$1"));
  }
  return paths;
}

/** Whether one of two paths equals or contains the other. */
export function overlaps(a: string, b: string): boolean {
  return `${a}/`.startsWith(`${b}/`) || `${b}/`.startsWith(`${a}/`);
}
