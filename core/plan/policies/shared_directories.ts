/** Finds the directories that are on a share of the hosts. Their users can run on every host that has the share. */
import type { Vertex } from "../../clout/mod.ts";
import { isSharedVolume } from "../instances/held_data.ts";
import { isSingleCopy } from "../instances/single_copy.ts";
import type { HostInventory } from "../placement/inventory.ts";
import type { Tie } from "./placement_policies.ts";

export interface ShareFacts {
  readonly hosts: readonly HostInventory[];
  readonly held?: readonly { readonly directory: { readonly vertex: string } }[];
  readonly instances: readonly { readonly vertex: string; readonly want: string }[];
}

/** Whether the placement of a node's users depends on the shares of the hosts. */
export function mayBeOnShare(vertex: Vertex): boolean {
  return typeof vertex.properties.get("path") === "string" &&
    (isSharedVolume(vertex) || isSingleCopy(vertex));
}

/**
 * Returns the hosts that lack a directory's share, or `undefined` if the directory is not on a share.
 *
 * A single-copy directory is on a share if all hosts have that share. Once its users have spread, a new host without the share is
 * excluded instead.
 */
export function hostsWithoutShare(
  vertex: Vertex,
  { held = [], hosts, instances }: ShareFacts,
): ReadonlyMap<string, Tie> | undefined {
  if (!mayBeOnShare(vertex)) return undefined;
  const path = vertex.properties.get("path") as string;
  const sourceOn = ({ shares = [] }: HostInventory): string | undefined =>
    shares.filter(({ at }) => `${path}/`.startsWith(`${at}/`)).sort((a, b) =>
      b.at.length - a.at.length
    )[0]?.source;
  const sources = new Set(hosts.flatMap((each) => sourceOn(each) ?? []));
  const without = hosts.filter((each) => sourceOn(each) === undefined);
  if (!isSharedVolume(vertex)) {
    const hasSpread = instances.filter((each) =>
      each.vertex === vertex.id && each.want !== "absent"
    ).length > 1;
    const isLocal = held.some(({ directory }) => directory.vertex === vertex.id);
    if (isLocal || sources.size !== 1 || without.length > 0 && !hasSpread) return undefined;
  }
  const tie = {
    why: `"${path}" is not on a share there`,
    fix: `correct the path of "${vertex.name}", or add its share to /etc/fstab`,
  };
  return new Map(without.map(({ id }) => [id, tie]));
}
