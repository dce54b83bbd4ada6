import { setting } from "../../base/mod.ts";
import type { Clout, Vertex } from "../../clout/mod.ts";
import type { HostFollower } from "../instances/instantiate.ts";
import { isSingleCopy } from "../instances/single_copy.ts";
import { type ElasticNetworks, isElastic } from "./elastic_networks.ts";
import type {
  GroupPolicy,
  HostExclusion,
  NamedPolicy,
  PlacementPolicies,
  Tie,
} from "./placement_policies.ts";
import { hostsWithoutShare, type ShareFacts } from "./shared_directories.ts";

/**
 * Adds the implicit policies of networks and single-copy directories.
 *
 * The users of a single-host node get a strict Colocation policy. The types of such nodes have the metadata
 * `khutulun.hosts: one`. Nodes with `across_hosts: true` are exempt, and so are elastic networks that can span hosts.
 */
export function withOneHost(
  policies: PlacementPolicies,
  clout: Clout,
  followers: readonly HostFollower[],
  networks: ElasticNetworks,
  shares: ShareFacts,
): PlacementPolicies {
  const colocation: GroupPolicy[] = [...policies.colocation];
  const overlays: NamedPolicy[] = [];
  const exclusions: HostExclusion[] = [];
  for (const follower of followers) {
    const { vertex, vertex: { name, source }, users } = follower;
    const templates = [...new Set(users.map((id) => clout.vertexes.get(id)!.name))];
    const policy = { name, ...(source && { source }), templates };
    const colocate = (tie: Tie, only = templates) =>
      colocation.push({ ...policy, templates: only, strictness: "strict", tie });
    const withoutShare = hostsWithoutShare(vertex, shares);
    if (withoutShare) {
      if (withoutShare.size > 0) exclusions.push({ ...policy, hosts: withoutShare });
    } else if (isElastic(vertex)) {
      const hosts = networks.conflictingHosts(vertex);
      if (hosts.size > 0) exclusions.push({ ...policy, hosts });
      const obstacle = networks.whyOneHost(follower, policies);
      if (obstacle === undefined) overlays.push(policy);
      else colocate({ ...obstacle, why: `network "${name}" cannot span hosts: ${obstacle.why}` });
    } else if (isSingleCopy(vertex)) {
      // An `each_host` node has a directory on each host.
      colocate(volumeTie(name), templates.filter((each) => !policies.eachHost.has(each)));
    } else if (vertex.metadata.get("khutulun.hosts") === "one" && !spansHosts(vertex)) {
      colocate(networkTie(name));
    }
  }
  return { ...policies, colocation, overlays, exclusions };
}

function networkTie(name: string): Tie {
  return {
    why: `network "${name}" keeps its containers on one host`,
    fix: `set "elastic: true" on network "${name}" (profile org.khutulun:1.1)`,
  };
}

function volumeTie(name: string): Tie {
  return {
    why: `the users of directory "${name}" share its data on one host`,
    fix: setting(
      `put directory "${name}" on a shared file system ("content: shared"), or set ` +
        `"content: scratch" if its files can be lost`,
      `mount volume "${name}" from a file server ("driver_opts"), or give each service its own volume`,
    ),
  };
}

/**
 * Whether the instances of a node form one resource across hosts, in which each instance is identified by its index.
 */
export function spansHosts(vertex: Vertex): boolean {
  return vertex.properties.get("across_hosts") === true || isElastic(vertex);
}
