/** Finds changes that would leave a program without the data it has written, such as a renamed `Directory`. They need confirmation. */
import { formatServiceRef, type Problem, problem, sameJson } from "../../../../base/mod.ts";
import { type Clout, hasType } from "../../../../clout/mod.ts";
import {
  type HeldData,
  type Instance,
  isDirectoryNode,
  mayHoldData,
  mountedType,
} from "../../../../plan/mod.ts";
import { heldData, usersOf } from "../../../services/data/held_data.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { instanceKey, wire } from "../../../services/state/wiring.ts";

const processType = "org.khutulun:1.0::Process";

interface MountPoint {
  readonly user: string;
  readonly inside: string;
}

interface Directory {
  readonly instance: Instance;
  readonly users: readonly string[];
  /** The paths at which containers mount the directory. */
  readonly mounts: readonly MountPoint[];
  readonly mayHoldData: boolean;
  /** The path or device that its node names. Two nodes with the same location have the same data. */
  readonly location: unknown;
}

/**
 * Returns a warning for each directory with data that the planned instances would no longer use, or that another
 * directory would replace at a mount point. Only a rollback may return a renamed program to its earlier data without a warning.
 */
export function emptiedData(
  state: ServiceState,
  clout: Clout,
  planned: readonly Instance[],
  returning: readonly HeldData[] = [],
  isRequested = false,
): Problem[] {
  const current = state.graph?.spec.clout;
  if (current === undefined || current === clout || state.asked?.spec.deleting) return [];
  const held = new Set(heldData(state).map(({ directory, host }) => `${directory.id} ${host}`));
  const isHeld = ({ instance }: Directory): boolean => held.has(`${instance.id} ${instance.host}`);
  if (held.size === 0) return [];
  const before = directoriesOf(current, state.instances).filter(isHeld);
  const after = directoriesOf(clout, planned);
  const wanted = new Set(planned.filter(({ want }) => want !== "absent").map(({ id }) => id));
  const isRemovedNode = (id: string): boolean =>
    !clout.vertexes.has(state.instances.find((each) => each.id === id)?.vertex ?? "");
  // If a node's path changes, its data moves too. The old path then says nothing about the data.
  const isRelocated = ({ instance, location }: Directory, others: readonly Directory[]): boolean =>
    others.some((each) =>
      instanceKey(each.instance) === instanceKey(instance) &&
      !isSameLocation(each.location, location)
    );
  const isAt = (next: Directory, old: Directory): boolean =>
    next.instance.host === old.instance.host && next.location !== undefined &&
    isSameLocation(next.location, old.location);
  const hasDataOf = (next: Directory, old: Directory): boolean =>
    instanceKey(next.instance) === instanceKey(old.instance)
      // Data cannot move to a path that holds the data of another directory.
      ? isAt(next, old) || !before.some((other) => isAt(next, other))
      : isAt(next, old) && !isRelocated(old, after) && !isRelocated(next, before);
  const added = after.filter((each) =>
    each.mayHoldData && !before.some((other) => hasDataOf(each, other))
  );
  const fresh = added.filter((each) =>
    !isHeld(each) && !returning.some(({ directory }) => directory.id === each.instance.id)
  );
  return before.flatMap((old) => {
    const successors = after.filter((each) => hasDataOf(each, old));
    // If the node stays and its instances change hosts, placement moves the data or waits for it.
    const moved = after.filter(({ instance: { vertex, host } }) =>
      vertex === old.instance.vertex && host !== old.instance.host
    );
    const kept = [...successors, ...moved];
    const affected = old.users.filter((id) =>
      wanted.has(id) && !kept.some(({ users }) => users.includes(id))
    );
    if (affected.length > 0) {
      const next = fresh.find(({ users }) => users.some((id) => affected.includes(id)));
      return [emptied(state, old, affected, next)];
    }
    for (const mount of old.mounts) {
      const there = after.filter(({ mounts }) =>
        mounts.some(({ user, inside }) => user === mount.user && inside === mount.inside)
      );
      if (there.length === 0 || there.some((each) => kept.includes(each))) continue;
      return [replaced(state, old, mount, there[0])];
    }
    // A renamed program looks like a removal and an addition, and gets a new directory even of the same node.
    const isRenamed = successors.length === 0 && old.users.every(isRemovedNode);
    const others = fresh.length > 0 || !isRequested ? fresh : added;
    const next = others.find(({ instance }) => instance.index === old.instance.index) ?? others[0];
    if (!isRenamed || !next) return [];
    return [emptied(state, old, next.users, fresh.includes(next) ? next : undefined)];
  });
}

function directoriesOf(clout: Clout, instances: readonly Instance[]): Directory[] {
  const wiring = wire(clout, instances);
  return instances.flatMap((instance): Directory[] => {
    const node = clout.vertexes.get(instance.vertex);
    if (instance.want === "absent" || !node || !isDirectoryNode(node)) return [];
    const users = usersOf(clout, wiring, instance);
    const location = node.properties.get(mountedType(node) === undefined ? "path" : "source");
    const mounts = (wiring.incoming.get(instanceKey(instance)) ?? []).flatMap(
      ({ edge, source }) => {
        const inside = edge.properties.get("inside") ?? node.properties.get("path");
        // A Process sees the host's paths, so it has no mount points.
        const isMounted = users.includes(source.id) && typeof inside === "string" &&
          !hasType(clout.vertexes.get(source.vertex)!, processType);
        return isMounted ? [{ user: source.id, inside }] : [];
      },
    );
    if (users.length === 0) return [];
    return [{ instance, users, mounts, mayHoldData: mayHoldData(node), location }];
  });
}

function isSameLocation(a: unknown, b: unknown): boolean {
  return a === undefined || b === undefined ? a === b : sameJson(a, b);
}

function describeData({ observed }: ServiceState, { id, host }: Instance): string {
  const path = observed.get(host)?.holds?.find(({ directory }) => directory.id === id)?.path;
  return `The data is in ${id}${path === undefined ? "" : ` ("${path}")`}`;
}

function replaced(
  state: ServiceState,
  { instance }: Directory,
  { user, inside }: MountPoint,
  next: Directory,
): Problem {
  return problem("PLAN_DATA_EMPTY", {
    severity: "warning",
    what: `${user} of "${formatServiceRef(state.ref)}" would start without its data at "${inside}"`,
    where: { host: instance.host, subject: instance.id },
    why: `${describeData(state, instance)}, but ${next.instance.id} would be mounted there`,
    fix: [
      `To keep the data, keep the node "${instance.vertex}" mounted at "${inside}"`,
      "To mount the other directory, repeat the command with --confirm",
    ].join("\n"),
  });
}

function emptied(
  state: ServiceState,
  { instance }: Directory,
  users: readonly string[],
  next: Directory | undefined,
): Problem {
  const { id, host, vertex } = instance;
  const stored = describeData(state, instance);
  return problem("PLAN_DATA_EMPTY", {
    severity: "warning",
    what: `${users.join(", ")} of "${
      formatServiceRef(state.ref)
    }" would start without the data in ${id}`,
    where: { host, subject: id },
    why: next === undefined
      ? `${stored}, which would no longer be used`
      : `${stored}, and ${next.instance.id} would be a new, empty directory`,
    fix: [
      `To keep the data, keep the names of the node "${vertex}" and of the nodes that use it`,
      "To start without the data, repeat the command with --confirm. The data of a removed node is set aside",
    ].join("\n"),
  });
}
