import type { Clout, Vertex } from "../../clout/mod.ts";
import type { HostFollower } from "../instances/instantiate.ts";
import type { GroupPolicy, PlacementPolicies } from "./placement_policies.ts";

/**
 * Adds an implicit strict Colocation policy for the users of each single-host node, such as a container network. The
 * types of such nodes have the metadata `khutulun.hosts: one`. Nodes with `across_hosts: true` are exempt.
 */
export function withOneHost(
  policies: PlacementPolicies,
  { vertexes }: Clout,
  followers: readonly HostFollower[],
): PlacementPolicies {
  const held = followers.filter(({ vertex }) =>
    vertex.metadata.get("khutulun.hosts") === "one" && !spansHosts(vertex)
  )
    .map(({ vertex: { name, source }, users }): GroupPolicy => ({
      name,
      ...(source && { source }),
      templates: [...new Set(users.map((id) => vertexes.get(id)!.name))],
      strictness: "strict",
      isNode: true,
    }));
  return held.length === 0 ? policies : {
    ...policies,
    colocation: [...policies.colocation, ...held],
  };
}

/**
 * Whether the instances of a node form one resource across hosts, in which each instance is identified by its index.
 */
export function spansHosts({ properties }: Vertex): boolean {
  return properties.get("across_hosts") === true;
}
