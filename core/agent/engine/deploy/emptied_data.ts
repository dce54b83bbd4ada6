/** Finds changes that would leave a program without the data it has written, such as a renamed `Directory`. They need confirmation. */
import { formatServiceRef, type Problem, problem, sameJson } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { type Instance, isDirectoryNode, mayHoldData, mountedType } from "../../../plan/mod.ts";
import { heldData, usersOf } from "../../services/data/held_data.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { wire } from "../../services/state/wiring.ts";

interface Directory {
  readonly instance: Instance;
  readonly users: readonly string[];
  readonly mayHoldData: boolean;
  /** The path or device that its node names. Two nodes with the same location have the same data. */
  readonly location: unknown;
}

/** Returns a warning for each directory with data that the planned instances would no longer use. */
export function emptiedData(
  state: ServiceState,
  clout: Clout,
  planned: readonly Instance[],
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
  const fresh = after.filter((each) =>
    each.mayHoldData && !isHeld(each) && !before.some((other) => hasDataOf(each, other))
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
    // A renamed program looks like a removal and an addition, and gets a new directory even of the same node.
    const isRenamed = successors.length === 0 && old.users.every(isRemovedNode);
    const next = fresh.find(({ instance }) => instance.index === old.instance.index) ?? fresh[0];
    return isRenamed && next ? [emptied(state, old, next.users, next)] : [];
  });
}

/** Turns `PLAN_DATA_EMPTY` warnings into errors, unless the change is confirmed. */
export function unlessConfirmed(problems: readonly Problem[], confirm = false): readonly Problem[] {
  if (confirm) return problems;
  return problems.map((each) =>
    each.code === "PLAN_DATA_EMPTY" || each.code === "PLAN_SECRET_REPLACED"
      ? { ...each, severity: "error" }
      : each
  );
}

function directoriesOf(clout: Clout, instances: readonly Instance[]): Directory[] {
  const wiring = wire(clout, instances);
  return instances.flatMap((instance): Directory[] => {
    const node = clout.vertexes.get(instance.vertex);
    if (instance.want === "absent" || !node || !isDirectoryNode(node)) return [];
    const users = usersOf(clout, wiring, instance);
    const location = node.properties.get(mountedType(node) === undefined ? "path" : "source");
    return users.length > 0 ? [{ instance, users, mayHoldData: mayHoldData(node), location }] : [];
  });
}

function hasDataOf(next: Directory, old: Directory): boolean {
  return next.instance.host === old.instance.host &&
    (next.instance.id === old.instance.id ||
      next.location !== undefined && sameJson(next.location, old.location));
}

function emptied(
  { ref, observed }: ServiceState,
  { instance: { id, host, vertex } }: Directory,
  users: readonly string[],
  next: Directory | undefined,
): Problem {
  const path = observed.get(host)?.holds?.find(({ directory }) => directory.id === id)?.path;
  const stored = `The data is in ${id}${path === undefined ? "" : ` ("${path}")`}`;
  return problem("PLAN_DATA_EMPTY", {
    severity: "warning",
    what: `${users.join(", ")} of "${formatServiceRef(ref)}" would start without the data in ${id}`,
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
