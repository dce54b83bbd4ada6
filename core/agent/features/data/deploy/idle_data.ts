/** Warns about changes that affect the data of replicas that were scaled down. No plan mentions such data, because it has no instance. */
import { formatServiceRef, type Problem, problem, sameJson } from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import {
  type HeldData,
  type Instance,
  isSuperseded,
  mayHoldData,
  newestByUser,
  nodesOnEachHost,
  partsOfInstanceId,
} from "../../../../plan/mod.ts";
import { heldData } from "../../../services/data/held_data.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";

/** Returns the data that waits for replicas of existing nodes to return. */
function idleData(state: ServiceState): HeldData[] {
  const clout = state.graph?.spec.clout;
  if (clout === undefined || state.asked?.spec.deleting) return [];
  const wanted = state.instances.filter(({ want }) => want !== "absent");
  const current = new Map(wanted.map((each) => [each.id, each]));
  const newest = new Set([...newestByUser(heldData(state), current).values()].flat());
  return [...newest].filter(({ directory, users }) => {
    const node = clout.vertexes.get(directory.vertex);
    return node !== undefined && mayHoldData(node) && !current.has(directory.id) &&
      users.every((id) => !current.has(id)) && users.some((id) => hasNodeOf(clout, id));
  });
}

/** Returns a warning for each idle directory that a drain leaves on its host. */
export function idleDataOn(state: ServiceState, host: { id: string; name: string }): Problem[] {
  const service = formatServiceRef(state.ref);
  return idleData(state).filter((each) => each.host === host.id).flatMap(({ directory, users }) => {
    const { node } = partsOfInstanceId(users[0]);
    // The data of such a node belongs to its host, and never moves.
    if (nodesOnEachHost(state.graph!.spec.clout).includes(node)) return [];
    return problem("PLAN_DATA_LEFT", {
      severity: "warning",
      what: `The data in ${directory.id} of "${service}" stays on host "${host.name}"`,
      where: { host: host.id, subject: directory.id },
      why: `It is kept for ${users.join(", ")} after a scale-down, and moves only with an instance`,
      fix: [
        "If you will remove the host and need the data:",
        `khutulun host uncordon ${host.name}`,
        `khutulun service scale ${service} ${node}=COUNT`,
        `khutulun host drain ${host.name} --with-data`,
      ].join("\n"),
    });
  });
}

/** Returns a warning for each idle directory that its replica would no longer find, because of a rename or of the replica's new host. */
export function emptiedIdleData(
  state: ServiceState,
  clout: Clout,
  planned: readonly Instance[],
): Problem[] {
  const current = state.graph?.spec.clout;
  const isRenamed = ({ directory, users }: HeldData): boolean => {
    const hasUser = users.some((id) => hasNodeOf(clout, id));
    if (clout.vertexes.has(directory.vertex)) {
      return !hasUser &&
        clout.vertexes.values().some(({ edges }) =>
          edges.some(({ target }) => target === directory.vertex)
        );
    }
    const path = current!.vertexes.get(directory.vertex)!.properties.get("path");
    return hasUser ||
      path !== undefined &&
        clout.vertexes.values().some((each) =>
          mayHoldData(each) && sameJson(each.properties.get("path"), path)
        );
  };
  const service = formatServiceRef(state.ref);
  return idleData(state).flatMap((idle) => {
    const { directory: { id }, host, users } = idle;
    const warn = (why: string, keep: string, setAside: string): Problem =>
      problem("PLAN_DATA_EMPTY", {
        severity: "warning",
        what: `${users.join(", ")} of "${service}" would start without the data in ${id}`,
        where: { host, subject: id },
        why,
        fix: [
          `To keep the data, ${keep}`,
          `To start without the data, repeat the command with --confirm. ${setAside} is set aside`,
        ].join("\n"),
      });
    if (isSuperseded(idle, clout, planned)) {
      return warn(
        `The data is kept on host "${host}" after a scale-down, but other data binds the replica to another host`,
        `first move the other replicas back: khutulun service move ${service} INSTANCE --to ${host}`,
        "The kept data",
      );
    }
    if (current === clout || !isRenamed(idle)) return [];
    return warn(
      "The data is kept after a scale-down, under the old names of its node and of the nodes that use it",
      "scale up before this change, or keep the names of the nodes",
      "The data of a removed node",
    );
  });
}

function hasNodeOf({ vertexes }: Clout, instance: string): boolean {
  const { node } = partsOfInstanceId(instance);
  return vertexes.values().some(({ name }) => name === node);
}
