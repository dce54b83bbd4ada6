/** Directories with `single_copy`: all users and replicas share one directory on one host, like a volume in Compose. */
import type { Vertex } from "../../clout/mod.ts";
import type { ServicePlanInput } from "../service/service_plan.ts";
import { type HeldData, mayHoldData } from "./held_data.ts";
import type { Wanted } from "./instantiate.ts";

/** Whether all users of a directory share its data on one host. Directories without local data bind no user. */
export function isSingleCopy(vertex: Vertex): boolean {
  return vertex.properties.get("single_copy") === true && mayHoldData(vertex);
}

/**
 * Adds all desired users of each single-copy directory to the record of its data. The data belongs to the directory's
 * node, so a new or renamed user gets the data even if no earlier user remains.
 */
export function withSharingUsers(
  { held = [], restores = [], sentTo, unbound }: ServicePlanInput,
  { hostFollowers, instances }: Wanted,
): readonly HeldData[] {
  const added = new Map<HeldData, string[]>();
  for (const { vertex, users } of hostFollowers.filter(({ vertex }) => isSingleCopy(vertex))) {
    // An `each_host` node has a directory on each host.
    const ids = instances.filter((each) => users.includes(each.vertex.id) && !each.home)
      .map(({ id }) => id);
    const isRelocated = ids.some((id) =>
      sentTo?.has(id) || unbound?.has(id) || restores.some(({ users }) => users.includes(id))
    );
    // The request decides the host, and the other users follow through colocation.
    if (isRelocated) continue;
    const copies = held.filter(({ directory }) => directory.vertex === vertex.id).sort((a, b) =>
      a.directory.index - b.directory.index || b.directory.epoch - a.directory.epoch
    );
    const common = copies.find(({ users }) => users.some((id) => ids.includes(id))) ?? copies[0];
    if (common === undefined) continue;
    for (const id of ids) {
      // A replica that had its own directory before the property was set keeps that directory.
      const { directory } = copies.find(({ users }) => users.includes(id)) ?? common;
      const newest = copies.find((each) => each.directory.id === directory.id)!;
      if (!newest.users.includes(id)) added.set(newest, [...added.get(newest) ?? [], id]);
    }
  }
  return held.map((each) => ({ ...each, users: [...each.users, ...added.get(each) ?? []] }));
}
