/**
 * Finds the containers that need IPv6 but get none. Root's podman redirects a port only to the container's own addresses, and its
 * networks have only IPv4 addresses by default. Rootless podman forwards a port through a process, which serves both IP versions.
 */
import { parseIp } from "../../../base/mod.ts";
import { type Clout, type Edge, hasType, type Vertex } from "../../../clout/mod.ts";
import { exposesReplicas, portOfRelationship } from "../../../mesh/mod.ts";
import { externalNodesIn, isSitePort, outermost, servesOtherServices } from "../../../plan/mod.ts";
import { isBridged, passiveTypes } from "../../../plugin/mod.ts";
import { reservesType } from "../state/open_ports.ts";

export const ipv4Only = "root's podman connects containers only over IPv4";
export const ipv4AddressFix =
  'Set an IPv4 "address" in the agent.yaml of each host and restart the agents';

/** Whether an address or subnet is IPv6. Podman and the kernel treat an IPv4-mapped address as IPv4. */
export function isIpv6(address: string | undefined): boolean {
  const bytes = parseIp(address?.split("/")[0] ?? "");
  return bytes.length === 16 && bytes.slice(0, 12).join() !== "0,0,0,0,0,0,0,0,0,0,255,255";
}

/** Whether a node runs in a container or pod on podman's bridges, without an IPv6 subnet. */
export function lacksIpv6(clout: Clout, program: Vertex): boolean {
  const root = outermost(clout, program);
  return isBridged(root) &&
    !networksOf(clout, root).some(({ properties }) => isIpv6(String(properties.get("subnet"))));
}

/** Returns a program's Ports that sites and connections reach at the host's address. */
export function portsAtHostAddress(clout: Clout, program: Vertex): Vertex[] {
  const ports = portsOf(clout, program);
  if (ports.length === 0) return [];
  const used = [...clout.vertexes.values()].flatMap((client) =>
    client.edges.filter((edge) =>
      edge.target === program.id && usesHostAddress(clout, client, edge)
    )
  ).map((edge) => portOfRelationship(edge, ports));
  // Another service connects to the first port by default.
  if (servesOtherServices(clout, program.name)) used.push(ports[0]);
  return ports.filter((each) => isSitePort(each) || used.includes(each));
}

/** Returns the nodes to which a client connects at their hosts' addresses. */
export function serversAtHostAddress(clout: Clout, client: Vertex): Vertex[] {
  return client.edges.filter((edge) => usesHostAddress(clout, client, edge))
    .map(({ target }) => clout.vertexes.get(target)!)
    .filter((each) => portsOf(clout, each).length > 0 || externalNodesIn(clout).has(each.id));
}

/** A client on one of its server's networks can use a name instead. */
function usesHostAddress(clout: Clout, client: Vertex, edge: Edge): boolean {
  const server = clout.vertexes.get(edge.target);
  if (server === undefined || !exposesReplicas(edge)) return false;
  const [own, other] = [client, server].map((each) => networksOf(clout, outermost(clout, each)));
  return !own.some((each) => other.includes(each));
}

/** Returns the IPv6 addresses and subnets that a program's ports name. */
export function namedIpv6Addresses(clout: Clout, program: Vertex): string[] {
  const words = [program.properties.get("podman_arguments")].flat().map(String);
  const published = words.flatMap((word, at) =>
    /^(--publish|-p)$/.test(word) ? words[at + 1] ?? [] : /^(--publish=|-p)/.test(word) ? word : []
  ).flatMap((value) => [...value.matchAll(/\[(.*?)\]/g)].map(([, address]) => address));
  const ofPorts = portsOf(clout, program).flatMap(({ properties }) =>
    [properties.get("address"), properties.get("open_to")].flat().map(String)
  );
  return [...new Set([...published, ...ofPorts])].filter(isIpv6);
}

function portsOf({ vertexes }: Clout, { edges }: Vertex): Vertex[] {
  return edges.filter((edge) => hasType(edge, reservesType))
    .flatMap(({ target }) => vertexes.get(target) ?? []);
}

function networksOf({ vertexes }: Clout, { edges }: Vertex): Vertex[] {
  return edges.flatMap(({ target }) => vertexes.get(target) ?? [])
    .filter((each) => passiveTypes.some(({ isNetwork, type }) => isNetwork && hasType(each, type)));
}
