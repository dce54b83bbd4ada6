/** A shared volume has one instance on each host of its users. Backups and restores treat these instances as one directory. */
import {
  type Instance,
  instanceId,
  isProgram,
  isSharedVolume,
  partsOfInstanceId,
} from "../../../../plan/mod.ts";
import { isRemoved, phaseOf, type ServiceState } from "../../../services/state/service_state.ts";

export function isOnShare({ graph }: ServiceState, { vertex }: Instance): boolean {
  const node = graph?.spec.clout.vertexes.get(vertex);
  return node !== undefined && isSharedVolume(node);
}

/** Returns the name of a volume's backups and set-aside copies. A local volume has the same name, so its backups outlast a move to the share. */
export function volumeId({ id }: Pick<Instance, "id">): string {
  return instanceId(partsOfInstanceId(id).node, 0);
}

/** Returns an instance of the shared volume that an id names. */
export function findVolume(state: ServiceState, id: string): Instance | undefined {
  return state.instances.find((each) =>
    each.want !== "absent" && isOnShare(state, each) && [each.id, volumeId(each)].includes(id)
  );
}

/** Returns the directory that an id names. A shared volume has its `volumeId`, and the first host of its takeover order. */
export function findDirectory(state: ServiceState, id: string): Instance | undefined {
  const volume = findVolume(state, id);
  return volume
    ? { ...takeoverOrder(state, volume.vertex)[0], id: volumeId(volume) }
    : state.instances.find((each) => each.id === id && each.want !== "absent");
}

/** Returns the instances of a volume in the order in which their hosts take over its backups and restores. Live hosts come first. */
export function takeoverOrder({ away, instances }: ServiceState, vertex: string): Instance[] {
  return instances.filter((each) => each.vertex === vertex && each.want !== "absent")
    .sort((a, b) => Number(away.has(a.host)) - Number(away.has(b.host)) || a.index - b.index);
}

/**
 * Returns the programs that may still write to a volume, including programs that are being removed. A host that is down cannot report a
 * stop, so its programs do not count.
 */
export function activeUsers(state: ServiceState, volume: Instance): Instance[] {
  const { generation, spec: { clout } } = state.graph!;
  return state.instances.filter((each) => {
    if (state.away.has(each.host)) return false;
    const node = clout.vertexes.get(each.vertex);
    const isUser = isProgram(node) && node!.edges.some(({ target }) => target === volume.vertex);
    // The graph no longer shows the directories of a removed node.
    if (each.want === "absent") return (isUser || node === undefined) && !isRemoved(state, each);
    const hasStopped = each.want === "stopped" && phaseOf(state, each) === "stopped" &&
      (state.observed.get(each.host)?.acted ?? 0) >= generation;
    return isUser && !hasStopped;
  });
}
