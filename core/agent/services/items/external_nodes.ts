import {
  formatServiceRef,
  message,
  type Problem,
  problem,
  type ProblemParts,
  type ServiceRef,
  suggest,
  theTemplate,
} from "../../../base/mod.ts";
import type { Clout, Edge } from "../../../clout/mod.ts";
import {
  type ExternalReplicas,
  type ObservedService,
  type Replica,
  replicasOfService,
  type ServiceView,
} from "../../../mesh/mod.ts";
import {
  accountNameOf,
  type ExternalNode,
  externalNodeOf,
  externalNodesIn,
  hostLocalNodes,
  type Instance,
  isGranted,
  isOpenToServices,
  isTrusted,
  offeredAccounts,
  resolveName,
  serverNodeOf,
  serversByName,
  targetsAllReplicas,
} from "../../../plan/mod.ts";
import { isDamaged, type Store } from "../../../store/mod.ts";
import type { OpenedPort } from "../state/external_ports.ts";
import { portOpenedBy, targetedReplicas } from "../state/open_ports.ts";
import { type Presence, readServiceState, type ServiceState } from "../state/service_state.ts";
import { wire } from "../state/wiring.ts";
import type { ExternalNodes, RemoteService, RemoteServices } from "./built_item.ts";
import { observedService } from "./known_service.ts";
import { observedAttributes } from "./observed_attributes.ts";

type AddressesOf = (instances: readonly Instance[]) => Promise<ReadonlyMap<string, string>>;

export interface Sources {
  readonly store: Store;
  readonly presence: Presence;
  readonly addressesOf: AddressesOf;
}

/** A placeholder vertex for a node or an account of another service. */
export interface ExternalUse extends ExternalNode {
  readonly vertex: string;
  readonly account?: string;
  /** The account's URL at the client's last deploy, with placeholders. */
  readonly url?: string;
  /** A relationship to the node uses mutual TLS. */
  readonly isTrusted?: true;
}

/** Whether a node has a replica that serves clients. `none`: the node has no replica. */
export type Availability = "ready" | "unready" | "stopped" | "none";

type Reason = Pick<ProblemParts, "why" | "fix">;

/** The same for a missing service, so that a namespace learns nothing about another namespace. */
export const notGranted: Reason = {
  why: "No such account is granted to this namespace",
  fix:
    "Check the names, and ask an administrator to add this namespace to the grants of that service",
};

export function externalUsesIn(clout: Clout): ExternalUse[] {
  return [...externalNodesIn(clout)].map(([vertex, node]) => {
    const account = accountNameOf(clout.vertexes.get(vertex)!);
    const url = String(clout.vertexes.get(vertex)!.properties.get("url"));
    return {
      vertex,
      ...node,
      ...(account !== undefined && { account, url }),
      ...(edgesTo(clout, vertex).some(isTrusted) && { isTrusted: true }),
    };
  });
}

/** Resolves the nodes of other services that a graph refers to. Reads nothing if there are none. */
export async function findExternalNodes(
  ref: ServiceRef,
  clout: Clout,
  { store, presence, addressesOf }: Sources,
): Promise<ExternalNodes & RemoteServices> {
  const services: RemoteService[] = [];
  const unreadable = new Set<string>();
  const openedBy = new Map<Edge, readonly OpenedPort[]>();
  const problems: Problem[] = [];
  const wanted = Map.groupBy(externalUsesIn(clout), ({ service }) => service);
  for (const [service, nodes] of wanted) {
    const other = resolveName(service, ref);
    const isForeign = other.namespace !== ref.namespace;
    const state = await readServiceState(store, other, presence).catch((error) => {
      // A damaged service must not block changes to other services.
      if (!isDamaged(error)) throw error;
      const { what: why, fix } = error.problem;
      problems.push(...nodes.map((each) => cannotConnect(other, each, { why, fix })));
    });
    if (state === undefined) {
      for (const { vertex } of nodes) unreadable.add(vertex);
      continue;
    }
    const usable = new Map<string, string>();
    const server = state.graph?.spec.clout;
    for (const use of nodes) {
      const { vertex } = use;
      const unserved = whyUnserved(use, state);
      const why = whyUnusable(ref, use, server) ?? unserved;
      if (why) problems.push(cannotConnect(other, use, why));
      // Within a namespace, a client keeps the address of a withdrawn account, so its configuration stays unchanged.
      const isAllowed = !isForeign || isGranted(server, clout.vertexes.get(vertex)!, ref.namespace);
      if (!isAllowed || unserved || whyNotConnectable(server, use)) continue;
      const node = serverNodeOf(server!, use.node);
      usable.set(vertex, node);
      for (const [edge, ports] of portsOpened(state, node, edgesTo(clout, vertex))) {
        openedBy.set(edge, ports.map((port) => ({ ...port, name: `${service}/${port.name}` })));
      }
    }
    if (usable.size === 0) continue;
    services.push({
      state,
      observed: await observedOf(state, addressesOf),
      nodes: usable,
      isForeign,
    });
  }
  return { copies: remoteReplicas(services), openedBy, problems, services, unreadable };
}

/** Returns the replicas of nodes in other services, by placeholder vertex. */
export function remoteReplicas(
  services: readonly RemoteService[],
  dampingOf?: (state: ServiceState) => ObservedService["steadiness"],
): ReadonlyMap<string, ExternalReplicas> {
  return new Map(services.flatMap(({ state, observed, nodes, isForeign }) => {
    const visible = (replicas: readonly Replica[] = []): readonly Replica[] =>
      isForeign ? replicas.map((each) => ({ ...each, attributes: {} })) : replicas;
    const { to, all } = replicasOfService({ ...observed, steadiness: dampingOf?.(state) });
    const local = hostLocalNodes(observed.clout);
    return [...nodes].map(([vertex, node]): [string, ExternalReplicas] => [
      vertex,
      {
        to: visible(to[node]),
        all: visible(all[node]),
        ...(local.has(node) && { isHostLocal: true }),
      },
    ]);
  }));
}

function edgesTo({ vertexes }: Clout, target: string): readonly Edge[] {
  return [...vertexes.values()].flatMap(({ edges }) =>
    edges.filter((each) => each.target === target)
  );
}

/** Returns the ports of `node` that each of another service's relationships opens. */
function portsOpened(
  { graph, instances }: ServiceState,
  node: string,
  edges: readonly Edge[],
): readonly [Edge, readonly OpenedPort[]][] {
  const { clout } = graph!.spec;
  const service = { clout, instances, wiring: wire(clout, instances) };
  return edges.map((edge) => {
    const isHostLocal = hostLocalNodes(clout).has(node) && !targetsAllReplicas(edge);
    const hosts = isHostLocal ? [...new Set(instances.map(({ host }) => host))] : [undefined];
    const ports = hosts.flatMap((host) => targetedReplicas(service, node, edge, host))
      .flatMap((target) => portOpenedBy(service, { edge, target }) ?? []);
    return [edge, ports.map(({ id, host }) => ({ name: id, host, isHostLocal }))];
  });
}

export function cannotConnect(
  other: ServiceRef,
  { vertex, node }: ExternalUse,
  why: Reason,
): Problem {
  return problem("AGENT_ELSEWHERE", {
    severity: "warning",
    what: `Cannot connect "${vertex}" to "${node}" of service "${formatServiceRef(other)}"`,
    where: { subject: vertex },
    ...why,
  });
}

/** Returns the replicas of a service's nodes, according to its graph and its hosts' status. */
export async function serviceReplicas(
  state: ServiceState,
  addressesOf: AddressesOf,
): Promise<Pick<ServiceView, "to" | "all">> {
  if (state.graph === undefined) return { to: {}, all: {} };
  return replicasOfService(await observedOf(state, addressesOf));
}

async function observedOf(state: ServiceState, addressesOf: AddressesOf): Promise<ObservedService> {
  const { graph, instances } = state;
  const attributes = observedAttributes(state);
  // Take the port from the claim, because this host is not notified when the remote host observes the port.
  for (const { id, want, claims } of instances) {
    const port = claims.find(({ name }) => name === "port")?.key;
    if (port === undefined || want === "absent") continue;
    attributes.set(id, { ...attributes.get(id), port: Number(port) });
  }
  const addresses = await addressesOf(instances);
  return observedService({ clout: graph!.spec.clout, instances, addresses, attributes }, state);
}

/** Returns why a client cannot use a node or an account. `server` is the graph of the other service, if it exists. */
export function whyUnusable(
  client: ServiceRef,
  use: ExternalUse,
  server: Clout | undefined,
): Reason | undefined {
  const { account, node, service } = use;
  const offered = offeredAccounts(server).find(({ name }) => name === account);
  const isForeign = resolveName(service, client).namespace !== client.namespace;
  if (isForeign && !offered?.grants.includes(client.namespace)) return notGranted;
  if (server === undefined || account === undefined || offered?.node === node) {
    return whyNotConnectable(server, use);
  }
  return offered
    ? {
      why: `That service now offers the account "${account}" on "${offered.node}"`,
      fix: message(
        "Deploy the client again: ",
        suggest(`service deploy ${formatServiceRef(client)}`),
      ),
    }
    : {
      why: `That service no longer offers the account "${account}"`,
      fix: "Add the account to that service again, or deploy the client with another account",
    };
}

/** The URL of an account needs the endpoint of one replica. */
function whyUnserved(
  use: ExternalUse,
  { graph, instances, ref }: ServiceState,
): Reason | undefined {
  const node = graph ? serverNodeOf(graph.spec.clout, use.node) : use.node;
  const isReplica = ({ vertex, want }: Instance): boolean =>
    want !== "absent" && graph?.spec.clout.vertexes.get(vertex)?.name === node;
  if (use.account === undefined || instances.some(isReplica)) return undefined;
  return whyUnavailable(ref, node, "none");
}

/** Returns why no replica of a server's node serves its clients. */
export function whyUnavailable(
  server: ServiceRef,
  node: string,
  availability: Availability = "ready",
): Reason | undefined {
  const name = formatServiceRef(server);
  const reasons = {
    ready: undefined,
    unready: {
      why: "That node has no ready replica",
      fix: message("See: ", suggest(`why ${name}`)),
    },
    stopped: {
      why: "That node is stopped",
      fix: message("Start it: ", suggest(`service start ${name}`)),
    },
    none: {
      why: "That node has no replica",
      fix: message("Scale it up: ", suggest(`service scale ${name} ${node}=COUNT`)),
    },
  };
  return reasons[availability];
}

function whyNotConnectable(server: Clout | undefined, use: ExternalUse): Reason | undefined {
  const { node: name } = use;
  if (server === undefined) {
    return {
      why: "There is no such service",
      fix: "Deploy that service, or remove the connection from this template",
    };
  }
  const found = [...server.vertexes.values()].find((each) => each.name === name);
  if (found === undefined) {
    return {
      why: "That service has no such node",
      fix: message("Correct the name of the node in ", theTemplate),
    };
  }
  if (isOpenToServices(found)) return found.substitution && whyNotMapped(server, use);
  const capability = found.substitution?.capabilities.keys().next().value ?? "connectable";
  return {
    why: "Its template does not let other services connect to it",
    fix: `Add this to "${name}" there, and deploy that service again: ` +
      `capabilities: { ${capability}: { directives: [ internal, external ] } }`,
  };
}

/** Returns why a connection cannot follow the capability mapping of a substituted node. */
function whyNotMapped(server: Clout, use: ExternalUse): Reason | undefined {
  const servers = serversByName(server).get(use.node) ?? [];
  const names = servers.map(({ name }) => `"${name}"`).join(" or ");
  const fix =
    `Connect to ${names}, and mark its capability as external in the substituting template`;
  if (servers.length === 0) {
    return {
      why: "That node is substituted, and its substituting template maps no open capability",
      fix: 'Add the capability to "substitution_mappings" there, and deploy that service again',
    };
  }
  if (servers.length > 1) return { why: "That node is substituted by several servers", fix };
  if (externalNodeOf(servers[0])) {
    return {
      why: "That node is substituted by a node of a third service",
      fix: "Connect to that service directly",
    };
  }
  // The certificates of both ends contain the name of the server's node.
  return use.isTrusted
    ? { why: "Mutual TLS cannot use the name of a substituted node", fix }
    : undefined;
}
