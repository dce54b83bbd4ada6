/**
 * Removed data: the directories of nodes that have left the template of a running service. If a later version has the node again, as in
 * a rollback, the directory gets its data back.
 *
 * 1. The graph that removes the node lists each directory under a new key (`GraphSpec.removedData`).
 * 2. The host sets the directory aside, and marks the copy with that key.
 * 3. Placement treats a marked copy like kept data, and the host renames the copy back before the first start.
 *
 * The graph names a removal and not a copy, because a rollback can be written before the host has set the directory aside.
 */
import { formatServiceRef } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import {
  type GraphSpec,
  type HostDataSpec,
  type RemovedDataSpec,
  sha256,
  skipDamaged,
  type Store,
} from "../../../store/mod.ts";
import type { ServiceState } from "../state/service_state.ts";

/** A graph lists only this many of its newest removals. */
const removalsMax = 200;

const keyCharacters = 12;

export type RemovalStore = Pick<Store, "data" | "hosts" | "wanted">;

/** Removed data with its current condition. Data that has stayed in place, and an empty directory, have neither `copy` nor `loss`. */
export interface RemovedData extends RemovedDataSpec {
  readonly copy?: HostDataSpec["aside"][number];
  /** The reason why the data cannot return. */
  readonly loss?: string;
}

/** Returns the removals that a later version can undo. A deploy during a deletion creates a new service, which inherits no data. */
export function removalsOf({ asked, graph }: ServiceState): readonly RemovedDataSpec[] {
  return asked?.spec.deleting ? [] : graph?.spec.removedData ?? [];
}

/** Returns the key with which a host marks a directory that it sets aside, or `undefined` if the directory's node still exists. */
export function removalKey(state: ServiceState, host: string, id: string): string | undefined {
  return removalsOf(state).find(({ directory, host: from }) =>
    directory.id === id && from === host && !state.graph!.spec.clout.vertexes.has(directory.vertex)
  )?.key;
}

/** Returns the removals for the graph that follows `state`. `at` distinguishes services that have had the same name. */
export function nextRemovals(
  state: ServiceState,
  { clout, instances }: { readonly clout: Clout; readonly instances: readonly Instance[] },
  { at, isNewRequest }: { readonly at: string; readonly isNewRequest: boolean },
): Pick<GraphSpec, "removedData"> {
  if (state.asked?.spec.deleting) return {};
  // A settled removal stays until the next request, so that `why` can report a start without the data.
  const pending = removalsOf(state).filter((each) => !isNewRequest || !isSettled(state, each));
  const byId = new Map(pending.map((each) => [each.directory.id, each]));
  const holds = [...state.observed]
    .flatMap(([host, { holds = [] }]) => holds.map((each) => ({ ...each, host })))
    .sort((a, b) => a.directory.epoch - b.directory.epoch);
  for (const { directory, host, path, users } of holds) {
    const { epoch, id, vertex } = directory;
    if (clout.vertexes.has(vertex) || (byId.get(id)?.directory.epoch ?? -1) >= epoch) continue;
    const isInherited = instances.some((each) =>
      each.host === host && each.want !== "absent" &&
      clout.vertexes.get(each.vertex)?.properties.get("path") === path
    );
    byId.delete(id);
    if (isInherited) continue;
    const key = sha256([formatServiceRef(state.ref), id, epoch, at].join("\n"))
      .slice(-keyCharacters);
    byId.set(id, { key, directory, host, users });
  }
  return byId.size > 0 ? { removedData: [...byId.values()].slice(-removalsMax) } : {};
}

/** Whether the directory is in use again. Until its host has applied the graph, the host may still set the directory aside. */
function isSettled(
  { graph, instances, observed }: ServiceState,
  { directory: { id } }: RemovedDataSpec,
): boolean {
  const instance = instances.find((each) => each.id === id && each.want !== "absent");
  const status = instance && observed.get(instance.host);
  return status !== undefined && status.acted >= graph!.generation &&
    (status.holds ?? []).some(({ directory }) => directory.id === id);
}

/** Returns the current condition of the removed data whose directories match. */
export async function readRemovedData(
  store: RemovalStore,
  state: ServiceState,
  matches: (directory: RemovedDataSpec["directory"]) => boolean,
): Promise<RemovedData[]> {
  const removals = removalsOf(state).filter(({ directory }) => matches(directory));
  if (removals.length === 0) return [];
  const hosts = await store.hosts();
  const found: RemovedData[] = [];
  for (const [host, own] of Map.groupBy(removals, (each) => each.host)) {
    const wanted = await store.wanted(host).newest().catch(skipDamaged);
    if (!hosts.includes(host) || wanted?.spec.lost) {
      const loss = `The data was left on host "${host}", which is lost or has left the cluster`;
      found.push(...own.map((each) => ({ ...each, loss })));
      continue;
    }
    const data = await store.data(host).read().catch(skipDamaged);
    const loss = `The data was set aside on host "${host}", and has expired or was deleted`;
    for (const each of own) {
      const copy = data?.aside.find(({ purging, removal }) => removal === each.key && !purging);
      const isDeleted = data?.removals?.includes(each.key) && !hasReturned(state, each);
      found.push({ ...each, ...(copy ? { copy } : isDeleted && { loss }) });
    }
  }
  return found;
}

function hasReturned({ observed }: ServiceState, { host, key }: RemovedDataSpec): boolean {
  return observed.get(host)?.holds?.some(({ restored }) => restored === returnKey(key)) ?? false;
}

const returnPrefix = "returned ";

/** Returns the value of `HeldDirectorySpec.restored` for a directory that has its removed data back. */
export function returnKey(key: string): string {
  return returnPrefix + key;
}

export function isReturnKey(restored: string | undefined): boolean {
  return restored?.startsWith(returnPrefix) ?? false;
}
