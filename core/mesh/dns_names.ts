import { isDnsLabel } from "../base/mod.ts";
import type { Replica, ServiceView } from "./view.ts";

/** The DNS names of a service, computed once per view and reused for many queries. */
export interface NamedService {
  /** By DNS label: `web` resolves to the node's serving replicas, and `web-0` to that one replica. */
  readonly names: ReadonlyMap<string, NamedReplicas>;
  /** For each node that has no DNS name, a message that explains why. */
  readonly unnamed: ReadonlyMap<string, string>;
}

/** The replicas that a DNS name resolves to. */
export interface NamedReplicas {
  readonly copies: readonly NamedReplica[];
  /** The DNS labels of all the node's ports. */
  readonly ports: ReadonlySet<string>;
}

export interface NamedReplica {
  /** For example `web-0`. */
  readonly label: string;
  readonly address: string;
  /** Port numbers by DNS label. */
  readonly ports: ReadonlyMap<string, number>;
}

/** A candidate DNS name, before collisions are resolved. */
interface CandidateName extends NamedReplicas {
  readonly label: string;
  readonly node: string;
}

/**
 * Assigns DNS names to the nodes that have a port. If two nodes would get the same name, neither node gets the name.
 */
export function nameService({ to, all }: Pick<ServiceView, "to" | "all">): NamedService {
  const wanted = Object.entries(all).flatMap(([node, copies]) =>
    namesOf(node, copies, new Set(to[node]?.map(({ instance }) => instance)))
  );
  const names = new Map<string, NamedReplicas>();
  const unnamed = new Map<string, string>();
  for (const [label, users] of Map.groupBy(wanted, ({ label }) => label)) {
    if (users.length === 1 && isDnsLabel(label)) {
      names.set(label, users[0]);
      continue;
    }
    // Keep the first reason per node, which concerns the node's own name rather than a replica's name.
    const why = describeMissingName(label, users);
    for (const { node } of users) if (!unnamed.has(node)) unnamed.set(node, why);
  }
  return { names, unnamed };
}

/** @param working The ids of the serving instances. */
function namesOf(
  node: string,
  copies: readonly Replica[],
  working: ReadonlySet<string>,
): CandidateName[] {
  const label = labelOf(node);
  const named = copies.map(({ instance, index, address, ports }) => ({
    instance,
    label: `${label}-${index}`,
    address,
    ports: new Map(Object.entries(ports).map(([name, port]) => [labelOf(name), port])),
  }));
  const ports = new Set(named.flatMap((each) => [...each.ports.keys()]));
  // A node without replicas keeps its name, because it is unknown whether the replicas would have ports.
  if (copies.length > 0 && ports.size === 0) return [];
  return [
    { label, node, ports, copies: named.filter(({ instance }) => working.has(instance)) },
    ...named.map((each) => ({ label: each.label, node, ports, copies: [each] })),
  ];
}

/** Converts the name of a node or port to a DNS label: `Web_Server` becomes `web-server`. */
export function labelOf(name: string): string {
  return name.toLowerCase().replaceAll(/[^a-z0-9]/g, "-").replaceAll(/^-+|-+$/g, "");
}

function describeMissingName(label: string, users: readonly CandidateName[]): string {
  const nodes = [...new Set(users.map(({ node }) => `"${node}"`))];
  return nodes.length > 1
    ? `Nodes ${nodes.join(" and ")} would share the DNS name "${label}"`
    : `Node ${nodes[0]} has no DNS name: a name must have 1 to 63 letters, digits or hyphens`;
}
