/**
 * A pod has the ports and the health check, but its members answer on those ports. So a member does not wait for the health of its
 * own pod, is ready only when the pod is healthy, and drains the pod before it stops.
 */
import { type Clout, hasType, type Vertex } from "../../../clout/mod.ts";
import { dependencyType, type Instance, outermost, scheduleOf } from "../../../plan/mod.ts";
import { hasTrait } from "../../../plugin/mod.ts";

/** Returns the instance of the pod in which an instance runs, or `undefined` if the instance is not in a pod. */
export function podOf(
  { clout, instances }: { readonly clout: Clout; readonly instances: readonly Instance[] },
  member: Instance,
): Instance | undefined {
  const vertex = clout.vertexes.get(member.vertex);
  const pod = vertex && outermost(clout, vertex);
  if (pod === undefined || pod === vertex || !hasTrait(pod, "groupsWorkloads")) return undefined;
  return instances.find(({ host, index, vertex }) =>
    vertex === pod.id && host === member.host && index === member.index
  );
}

/**
 * Whether a member can wait for its pod's health without a deadlock. Any long-running member may be the one that passes the check,
 * so no such member may depend on this member. Nor may this member depend on a client of the pod, which waits for this member.
 */
export function sharesPodCheck(clout: Clout, member: Vertex): boolean {
  if (scheduleOf(member) !== undefined) return false;
  const pod = outermost(clout, member);
  const isInPod = (vertex: Vertex): boolean => outermost(clout, vertex) === pod;
  return !isNeededByPod(clout, pod, member) && !dependenciesOf(clout, member).values()
    .some((each) => !isInPod(each) && dependenciesOf(clout, each).has(pod));
}

/** Whether a long-running member of a pod depends on a node. Such a node must not wait for the pod's health. */
export function isNeededByPod(clout: Clout, pod: Vertex, node: Vertex): boolean {
  return membersOf(clout, pod).some((each) => dependenciesOf(clout, each).has(node));
}

/** Returns a node's transitive dependencies. A client of another pod also depends on the members that make that pod healthy. */
function dependenciesOf(clout: Clout, start: Vertex): ReadonlySet<Vertex> {
  const found = new Set([start]);
  for (const user of found) {
    for (const edge of user.edges) {
      const target = clout.vertexes.get(edge.target);
      if (!target || !hasType(edge, dependencyType)) continue;
      found.add(target);
      const isOwn = [start, user].some((each) => outermost(clout, each) === target);
      if (isOwn || !hasTrait(target, "groupsWorkloads")) continue;
      for (const member of membersOf(clout, target)) found.add(member);
    }
  }
  found.delete(start);
  return found;
}

/** Returns a pod and its long-running members. */
function membersOf(clout: Clout, pod: Vertex): Vertex[] {
  return [...clout.vertexes.values()].filter((each) =>
    outermost(clout, each) === pod && scheduleOf(each) === undefined
  );
}
