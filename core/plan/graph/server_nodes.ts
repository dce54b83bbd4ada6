/** Resolves the names by which other services connect to a graph. A substituted node stands for the target of its capability mapping. */
import type { Clout, Vertex } from "../../clout/mod.ts";
import { isOpenToServices } from "./external_nodes.ts";

/**
 * Returns the nodes that serve each node which is open to other services. A substituted node has no server if its open capabilities
 * are not mapped, and several servers if they are mapped to different nodes.
 */
export function serversByName(clout: Clout): ReadonlyMap<string, readonly Vertex[]> {
  const open = Map.groupBy(clout.vertexes.values().filter(isOpenToServices), ({ name }) => name);
  return new Map([...open].map(([name, vertexes]) => {
    const servers = vertexes.flatMap((each) => serversOf(clout, each));
    return [name, [...new Map(servers.map((each) => [each.name, each])).values()]];
  }));
}

const known = new WeakMap<Clout, ReadonlyMap<string, string>>();

/** Returns the name of the serving node, for each name that other services can connect to. */
export function serverNodes(clout: Clout): ReadonlyMap<string, string> {
  return known.getOrInsertComputed(clout, () =>
    new Map(
      [...serversByName(clout)].filter(([, servers]) => servers.length === 1)
        .map(([name, [server]]) => [name, server.name]),
    ));
}

/** Returns the node that has the replicas of the node `name` of an `Elsewhere`. */
export function serverNodeOf(clout: Clout, name: string): string {
  return serverNodes(clout).get(name) ?? name;
}

/** Whether other services can connect to a node, by its own name or by the name of a substituted node. */
export function servesOtherServices(clout: Clout, node: string): boolean {
  return serverNodes(clout).values().some((each) => each === node);
}

/** An `Elsewhere` names no capability. Of several open capabilities, it uses the one that has the name of its own capability. */
function serversOf(clout: Clout, vertex: Vertex): Vertex[] {
  const open = [...vertex.capabilities].filter(([, { isExternal }]) => isExternal)
    .map(([name]) => name);
  return (open.includes("connectable") ? ["connectable"] : open)
    .flatMap((capability) => mappedNode(clout, vertex, capability) ?? []);
}

function mappedNode(clout: Clout, vertex: Vertex, capability: string): Vertex | undefined {
  if (vertex.substitution === undefined) return vertex;
  const mapping = vertex.substitution.capabilities.get(capability);
  const inner = mapping && clout.vertexes.get(mapping.vertex);
  return inner && mappedNode(clout, inner, mapping.capability);
}
