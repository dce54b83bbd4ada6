import { sameJson } from "../../base/mod.ts";
import { type Change, hasType, type Vertex } from "../../clout/mod.ts";

/** The base type of all nodes that run a program. */
const workloadType = "org.khutulun:1.0::Workload";

/**
 * The only workload type before `Workload` was introduced. Older graphs list only this type and may run for years
 * without a deploy. New graphs also omit `Workload` until all hosts are upgraded.
 */
const firstWorkloadType = "org.khutulun:1.0::Process";

/** Whether a node or instance runs a program, and so can have secrets and Restart or Isolation policies. */
export function isWorkload(node: { readonly types: readonly string[] }): boolean {
  return hasType(node, workloadType) || hasType(node, firstWorkloadType);
}

/** Whether a node represents a systemd unit that already exists on its host, including the unit's ports. */
export function isExistingUnit(node: { readonly types: readonly string[] }): boolean {
  return hasType(node, "org.khutulun:1.0::Unit");
}

/** Whether a change only adds the base type `Workload` to a node, which is not a change that the user made. */
export function isBaseTypeGained({ path, from, to }: Change): boolean {
  if (path.join("/") !== "types" || !Array.isArray(from) || !Array.isArray(to)) return false;
  return from.includes(firstWorkloadType) &&
    sameJson(from, to.filter((each) => each !== workloadType));
}

/** Reads the node metadata `khutulun.follows`: whether the node has one instance per using instance, or per host. */
export function followsOf(vertex: Vertex): "instance" | "host" | undefined {
  const follows = vertex.metadata.get("khutulun.follows");
  return follows === "instance" || follows === "host" ? follows : undefined;
}

/** Whether a node runs a program and can therefore be stopped, unlike a directory or a port. */
export function isProgram(vertex: Vertex | undefined): boolean {
  return vertex !== undefined && followsOf(vertex) === undefined;
}
