/**
 * Pending restores of shared volumes. A restore belongs to the volume's node and not to a host, so every instance of the volume records it,
 * and it survives a failover. All users of the volume stay stopped while the restore is pending, including new replicas.
 */
import type { Clout, Vertex } from "../../clout/mod.ts";
import type { ServicePlanInput } from "../service/service_plan.ts";
import { isSharedVolume } from "./held_data.ts";
import type { Stopped } from "./instance.ts";

/** The value of `Stopped.hold` for the users of a volume that is being restored. */
export const restoreHold = "restore";

/** Returns the pending restores by vertex id. A restart of the volume, or a new path, cancels its restore. */
export function pendingRestores(
  clout: Clout,
  { before, restart, volumeRestores = new Map() }: ServicePlanInput,
): ReadonlyMap<string, string> {
  const pending = new Map<string, string>();
  const restoring = before?.instances.filter((each) => each.restoring !== undefined) ?? [];
  for (const each of restoring) pending.set(each.vertex, each.restoring!);
  for (const { id, vertex } of restoring) {
    const [old, next] = [before!.clout.vertexes.get(vertex), clout.vertexes.get(vertex)];
    const isSameVolume = next !== undefined && isSharedVolume(next) &&
      next.properties.get("path") === old?.properties.get("path");
    if (!isSameVolume || restart?.has(id)) pending.delete(vertex);
  }
  for (const [vertex, key] of volumeRestores) {
    if (key === undefined) pending.delete(vertex);
    else pending.set(vertex, key);
  }
  return pending;
}

/** Applies the pending restores to a program's stop request. A user's stop request outlasts the restore. */
export function stopDuringRestores(
  program: Vertex,
  stopped: Stopped | undefined,
  pending: ReadonlyMap<string, string>,
): Stopped | undefined {
  if (stopped !== undefined && stopped.hold === undefined) return stopped;
  if (program.edges.some(({ target }) => pending.has(target))) {
    return { at: "", by: "", hold: restoreHold };
  }
  return stopped?.hold === restoreHold ? undefined : stopped;
}
