/**
 * Refuses the changes of container networks that no host could apply. Podman cannot modify a network, and cannot create a network
 * while another network has its addresses. An old network exists until its containers have restarted on the new network.
 */
import { type Problem, problem } from "../../../base/mod.ts";
import type { Clout, Vertex } from "../../../clout/mod.ts";
import { type Instance, overlaps, subnetClaim } from "../../../plan/mod.ts";
import { observedHere, type ServiceState } from "../../services/state/service_state.ts";

const fixedProperties = ["subnet", "internal", "across_hosts"] as const;

/** One host's network. An elastic and a plain network of one node are two networks. */
interface HostNetwork {
  readonly instance: Instance;
  readonly vertex: Vertex;
  readonly isElastic: boolean;
  readonly subnet: string | undefined;
  readonly internal: boolean;
  readonly across_hosts: boolean;
}

export function networkChangeProblems(
  state: ServiceState,
  clout: Clout,
  planned: readonly Instance[],
): Problem[] {
  if (state.graph === undefined) return [];
  // A network that has failed may not exist, or may have other settings than its graph, so its settings can be corrected.
  const existing = Map.groupBy(
    networksOf(state.graph.spec.clout, state.instances)
      .filter(({ instance }) => observedHere(state, instance)?.phase === "ready"),
    ({ instance }) => instance.host,
  );
  const before = state.graph.spec.clout;
  // If all members are removed too, the old network is gone before the new members start.
  const keepsMembers = ({ vertex }: HostNetwork): boolean =>
    before.vertexes.values().some(({ edges, id }) =>
      clout.vertexes.has(id) && edges.some(({ target }) => target === vertex.id)
    );
  const problems = new Map<string, Problem>();
  for (const next of networksOf(clout, planned)) {
    const found = findProblem(next, existing.get(next.instance.host) ?? [], keepsMembers);
    if (found) problems.getOrInsert(next.vertex.name, found);
  }
  return [...problems.values()];
}

function findProblem(
  next: HostNetwork,
  existing: readonly HostNetwork[],
  keepsMembers: (network: HostNetwork) => boolean,
): Problem | undefined {
  const { instance, subnet, vertex: { name, properties, source } } = next;
  const where = { subject: instance.id, ...(source && { position: source }) };
  const same = existing.find((each) =>
    each.instance.id === instance.id && each.isElastic === next.isElastic
  );
  const overlapping = existing.find((each) =>
    subnet !== undefined && each.subnet !== undefined &&
    (subnet === each.subnet || overlaps(subnet, each.subnet)) && keepsMembers(each)
  );
  if (same) {
    const changed = fixedProperties.filter((each) => same[each] !== next[each]);
    if (changed.length === 0) return undefined;
    const andSubnet = overlapping && properties.has("subnet") ? ", and give it another subnet" : "";
    return problem("PLAN_NETWORK_FIXED", {
      what: `Cannot change ${changed.map((each) => `"${each}"`).join(", ")} of network "${name}"`,
      where,
      why: "The settings of a network are fixed when the network is created",
      fix: `Rename "${name}"${andSubnet}. A new network then replaces the old network`,
    });
  }
  return overlapping && problem("PLAN_NETWORK_FIXED", {
    what: `Cannot create a new network for "${name}" with the subnet ${subnet}`,
    where,
    why:
      `The existing network "${overlapping.vertex.name}" has the subnet ${overlapping.subnet}, and keeps it while containers use that network`,
    fix:
      `Give "${name}" another subnet. After that deploy, a network with a new name can use the old subnet`,
  });
}

function networksOf({ vertexes }: Clout, instances: readonly Instance[]): HostNetwork[] {
  return instances.flatMap((instance) => {
    const vertex = vertexes.get(instance.vertex);
    if (instance.want === "absent" || vertex?.metadata.get("khutulun.hosts") !== "one") return [];
    const claimed = instance.claims.find(({ kind }) => kind === subnetClaim)?.key;
    const given = vertex.properties.get("subnet");
    return {
      instance,
      vertex,
      isElastic: claimed !== undefined,
      subnet: claimed ?? (typeof given === "string" && given !== "" ? given : undefined),
      internal: vertex.properties.get("internal") === true,
      across_hosts: vertex.properties.get("across_hosts") === true,
    };
  });
}
