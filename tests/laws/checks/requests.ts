/** The law "make before break": decides which lost requests break it. */
import type { Nodes, Packaging } from "../cases/model.ts";
import {
  carriesRequests,
  enclosingOf,
  holdsData,
  listenerOf,
  outermostOf,
  replicasOf,
  sitesOf,
  targetsOf,
} from "../cases/queries.ts";
import { qualifiedNameOf } from "../project/names.ts";
import type { LostRequest } from "../world.ts";
import { serversOfSites } from "./declared.ts";
import { Violation } from "./session.ts";

interface Plan {
  readonly service?: {
    readonly changes: readonly {
      readonly id: string;
      readonly away?: string;
      readonly interrupts?: readonly { readonly client: string }[];
    }[];
  };
  readonly problems?: readonly { readonly code: string; readonly what: string }[];
}

/** The downtime that a plan announces. */
export interface Announced {
  /** The ids of the nodes that are down for all clients. */
  readonly nodes: ReadonlySet<string>;
  /** The interrupted connections, each as `CLIENT SERVER` with the ids of both nodes. */
  readonly connections: ReadonlySet<string>;
}

export function announcedDowntime(
  planJson: string,
  versions: readonly Nodes[],
  packaging: Packaging,
): Announced {
  const { service, problems = [] }: Plan = planJson.startsWith("{") ? JSON.parse(planJson) : {};
  const changes = (service?.changes ?? []).map((each) => ({
    ...each,
    node: each.id.replace(/-\d+$/, ""),
  }));
  const words = [
    ...changes.filter(({ away }) => away).map(({ node }) => node),
    ...problems.filter(({ code }) => code === "PLAN_STOP_FIRST").flatMap(({ what }) =>
      what.split(/[ ",]/)
    ),
  ];
  const idsNamed = (nodes: Nodes, ...names: readonly string[]): string[] =>
    Object.keys(nodes).filter((id) => names.includes(qualifiedNameOf(nodes, id, packaging)));
  const serversNamed = (...names: readonly string[]): string[] =>
    versions.flatMap((nodes) => idsNamed(nodes, ...names).map((id) => outermostOf(nodes, id)));
  const connections = changes.flatMap(({ interrupts = [], node }) =>
    versions.flatMap((nodes) => idsNamed(nodes, ...interrupts.map(({ client }) => client)))
      .flatMap((client) => serversNamed(node).map((server) => `${client} ${server}`))
  );
  return { nodes: new Set(serversNamed(...words)), connections: new Set(connections) };
}

export function checkRequests(
  lost: readonly LostRequest[],
  before: Nodes,
  after: Nodes,
  announced: Announced,
): void {
  const counted = lost.filter(({ from, to }) => {
    const servers = [before, after].map((nodes) =>
      from === "client" ? serversOfSites(nodes).get(to) : to
    );
    const exists = (nodes: Nodes): boolean =>
      from === "client" ||
      nodes[from]?.links[to] !== undefined && carriesRequests(nodes[from].links[to]);
    if (![before, after].every((nodes, at) => exists(nodes) && isChecked(nodes, servers[at]!))) {
      return false;
    }
    const isInterrupted = announced.connections.has(`${from} ${to}`) &&
      [before, after].some((nodes) => keepsAddresses(nodes, from, to));
    return !isInterrupted &&
      !servers.some((server) =>
        announced.nodes.has(server!) && hasReasonForDowntime(before, after, server!)
      );
  });
  if (counted.length === 0) return;
  const [{ from, to, why }] = counted;
  const link = before[from]?.links[to];
  const kind = link ? `lost by ${link.lookup ?? link.type}` : "lost by site";
  throw new Violation(
    "makeBeforeBreak",
    kind,
    `${counted.length} requests were lost, first from ${from} to ${to}: ${why}`,
  );
}

/** Only a load balancer with a reload signal, and a client that resolves a name, can leave out a replica while it restarts. */
function keepsAddresses(nodes: Nodes, client: string, server: string): boolean {
  const { links, properties } = nodes[client];
  const { lookup, type } = links[server];
  const isDrained = client !== server && lookup === "file" && /Connections|Watch/.test(type) &&
    "reload_signal" in properties;
  return lookup !== "name" && !isDrained;
}

/** The manual promises an update without downtime only for a node whose health check shows that it listens. */
function isChecked(nodes: Nodes, id: string): boolean {
  if (nodes[id].type === "Elsewhere" || nodes[id].type === "Account") return true;
  const check = nodes[id].policies.HealthCheck;
  return check !== undefined && !("command" in check.properties);
}

/** Whether the manual lists a reason why the node cannot have a start-first update or a rolling update. */
function hasReasonForDowntime(before: Nodes, after: Nodes, id: string): boolean {
  const portsOf = (nodes: Nodes): string =>
    JSON.stringify(targetsOf(nodes, id, "Port").map((port) => [port, nodes[port]]));
  if (!(id in before && id in after) || portsOf(before) !== portsOf(after)) return true;
  return [before, after].some((nodes) => {
    const { type, properties, policies, scripts, links } = nodes[id];
    const ports = targetsOf(nodes, id, "Port").map((port) => nodes[port]);
    const { order, parallel = 1 } = policies.Update?.properties ?? {};
    const isConstrained = Object.values(nodes).some((node) =>
      Object.values(node.policies).some((policy) =>
        policy.partner || policy.properties.mode === "strict"
      )
    );
    const hasObstacle = type === "Pod" || listenerOf(nodes, id) !== id || isConstrained ||
      Object.keys(nodes).some((each) => enclosingOf(nodes, each) === id) ||
      "exclusive" in properties || "replaces" in properties || "Placement" in policies ||
      scripts !== undefined || Object.values(links).some((link) => link.scripts) ||
      ports.some((port) => "port" in port.properties) ||
      targetsOf(nodes, id, "Directory").some((each) => holdsData(nodes[each]));
    const isStartFirst = order === "start-first" ||
      order === undefined && ports.some((port) => sitesOf(port).length > 0);
    return hasObstacle || !isStartFirst && replicasOf(nodes, id) <= Number(parallel);
  });
}
