/** The servers, ports and accounts that a service provides to other services, each with its key. */
import type { ServiceRef } from "../../../base/mod.ts";
import { hasType } from "../../../clout/mod.ts";
import { portPositions } from "../../../mesh/mod.ts";
import {
  hostLocalNodes,
  type Instance,
  offeredAccounts,
  outermost,
  type Provision,
  serverNodes,
} from "../../../plan/mod.ts";
import { reservesType } from "../../services/state/open_ports.ts";
import { instanceKey, wire } from "../../services/state/wiring.ts";
import type { PlacedGraph } from "../deploy_hooks.ts";
import { openToOf } from "./program_facts.ts";

/** A deletion counts for every service that names the deleted service, even if that connection does not work. */
export const serviceKey = "service";

export function provisionsOf({ namespace }: ServiceRef, version: PlacedGraph): Provision[] {
  return [
    { key: serviceKey },
    ...[...serverNodes(version.clout)].flatMap((it) => serverProvisions(version, ...it)),
    ...offeredAccounts(version.clout).flatMap(({ grants, name, secret, url }) => [
      ...[namespace, ...grants].map((each) => ({ key: accountKey(name, each) })),
      { key: passwordKey(name), value: secret },
      { key: urlKey(name), value: url },
    ]),
  ];
}

/** Returns the node, and for each of its ports the address of the first replica and the addresses of all replicas. */
function serverProvisions(
  { clout, instances }: PlacedGraph,
  node: string,
  serving: string,
): Provision[] {
  const replicas = instances.filter(({ surge, vertex, want }) =>
    want !== "absent" && !surge && clout.vertexes.get(vertex)?.name === serving
  ).sort((a, b) => a.index - b.index);
  if (replicas.length === 0) return [];
  const isStopped = replicas.every(({ want }) => want === "stopped");
  const ports = replicas.map((each) => portsOf({ clout, instances }, each));
  const isLocal = hostLocalNodes(clout).has(serving);
  const addressesAt = (position: number): string[] =>
    ports.map((each) => `${isLocal ? "" : each[position]?.host}:${each[position]?.claims[0]?.key}`);
  const firewallAt = (position: number): Pick<Provision, "firewall"> => {
    const openTo = openToOf(clout.vertexes.get(ports[0][position].vertex)!);
    return openTo ? { firewall: { openTo, hosts: replicas.map(({ host }) => host) } } : {};
  };
  const named = [...portPositions(ports[0].map(({ vertex }) => clout.vertexes.get(vertex)!.name))];
  return [
    { key: serverKey(node), ...(isStopped && { pause: "stops" }) },
    ...[...named, ...named.length > 0 ? [["", 0] as const] : []].flatMap(([port, at]) => [
      { key: portKey(node, port, false), value: addressesAt(at)[0], ...firewallAt(at) },
      { key: portKey(node, port, true), value: addressesAt(at).join(), ...firewallAt(at) },
    ]),
  ];
}

/** The programs inside a pod or a container answer on its ports. */
function portsOf({ clout, instances }: PlacedGraph, replica: Instance): Instance[] {
  const outer = outermost(clout, clout.vertexes.get(replica.vertex)!).id;
  const owner = outer === replica.vertex
    ? replica
    : instances.find(({ index, vertex, want }) =>
      vertex === outer && index === replica.index && want !== "absent"
    );
  return [...new Set([replica, owner ?? replica])]
    .flatMap((each) => wire(clout, instances).outgoing.get(instanceKey(each)) ?? [])
    .filter(({ edge }) => hasType(edge, reservesType)).map(({ target }) => target);
}

export function serverKey(node: string): string {
  return `server ${node}`;
}

/** `port` is empty for the node's first port. */
export function portKey(node: string, port: string, isOfAllReplicas: boolean): string {
  return JSON.stringify(["port", node, port, isOfAllReplicas]);
}

export function accountKey(account: string, namespace: string): string {
  return `account ${namespace} ${account}`;
}

/** The value of this provision is the name of the password's secret. */
export function passwordKey(account: string): string {
  return `password ${account}`;
}

export function isPasswordKey(key: string): boolean {
  return key.startsWith("password ");
}

export function urlKey(account: string): string {
  return `url ${account}`;
}
