/** Questions about the nodes of a generated service. */
import {
  connectionTypes,
  isOneOf,
  type Link,
  type Node,
  type Nodes,
  type NodeType,
  programTypes,
} from "./model.ts";

export const hosts: readonly string[] = ["h1", "h2", "h3"];

export function idsOf(nodes: Nodes, ...types: readonly NodeType[]): string[] {
  return Object.keys(nodes).filter((id) => types.includes(nodes[id].type));
}

/** Returns the ids of a node's targets that have one of the types. */
export function targetsOf(nodes: Nodes, id: string, ...types: readonly NodeType[]): string[] {
  return Object.keys(nodes[id].links).filter((target) => types.includes(nodes[target].type));
}

export function sourcesOf(nodes: Nodes, id: string): string[] {
  return Object.keys(nodes).filter((source) => id in nodes[source].links);
}

/** Returns the id of the pod or container in which a node runs. */
export function enclosingOf(nodes: Nodes, id: string): string | undefined {
  return Object.keys(nodes[id].links).find((target) => nodes[id].links[target].type === "Inside");
}

/** Returns the id of the node that has the ports, networks and replica count of a node. */
export function outermostOf(nodes: Nodes, id: string): string {
  const enclosing = enclosingOf(nodes, id);
  return enclosing === undefined ? id : outermostOf(nodes, enclosing);
}

/** Returns the id of a process's source folder. */
export function folderOf(nodes: Nodes, id: string): string | undefined {
  return targetsOf(nodes, id, "SourceFolder")[0];
}

export function isProgram({ type }: Node): boolean {
  return isOneOf(programTypes, type);
}

export function isJob({ properties }: Node): boolean {
  return properties.schedule !== undefined;
}

export function isOnceJob({ properties }: Node): boolean {
  return properties.schedule === "once";
}

/** Returns the ids of the nodes that must be ready before a node starts, directly or indirectly. */
export function dependenciesOf(nodes: Nodes, id: string): string[] {
  const found = new Set([id]);
  for (const each of found) {
    for (const [to, { type }] of Object.entries(nodes[each].links)) {
      if (type === "Dependency" || isOneOf(connectionTypes, type)) found.add(to);
    }
  }
  return [...found].slice(1);
}

/** Whether the source sends requests to the target. */
export function carriesRequests({ type }: Link): boolean {
  return /Connection|Trusted|Watch/.test(type);
}

export function tcpPortsOf(nodes: Nodes, id: string): string[] {
  return targetsOf(nodes, id, "Port").filter((port) => nodes[port].properties.protocol !== "udp");
}

/** Returns the id of the program that listens on a node's ports: the node itself, or the first container of a pod. */
export function listenerOf(nodes: Nodes, id: string): string | undefined {
  if (nodes[id].type !== "Pod") return id;
  return sourcesOf(nodes, id).find((each) =>
    enclosingOf(nodes, each) === id && !isJob(nodes[each])
  );
}

export function replicasOf(nodes: Nodes, id: string): number {
  const { Redundancy, Placement } = nodes[outermostOf(nodes, id)].policies;
  if (Placement?.properties.each_host) return hosts.length;
  return Number(Redundancy?.properties.max ?? Redundancy?.properties.min ?? 1);
}

export function sitesOf({ properties }: Node): string[] {
  return [...(properties.sites ?? []) as string[], ...Object.keys(properties.site_settings ?? {})];
}

export function holdsData({ type, properties }: Node): boolean {
  return type === "Directory" && (properties.content ?? "data") === "data" &&
    properties.source === undefined && !properties.shared_volume;
}

/** Whether two nodes are on a network on which containers find each other by name. */
export function shareNetwork(nodes: Nodes, one: string, other: string): boolean {
  const [first, second] = [one, other].map((id) =>
    targetsOf(nodes, outermostOf(nodes, id), "Network")
  );
  return first.some((network) => second.includes(network));
}
