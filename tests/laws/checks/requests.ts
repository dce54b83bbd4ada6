/** The law "make before break": decides which lost requests break it. */
import type { Case, Nodes, Packaging } from "../cases/model.ts";
import {
  carriesRequests,
  enclosingOf,
  holdsData,
  listenerOf,
  outermostOf,
  replicasOf,
  sitesOf,
  targetsOf,
  tcpPortsOf,
} from "../cases/queries.ts";
import { qualifiedNameOf } from "../project/names.ts";
import { type LostRequest, unprovenAnswer } from "../world.ts";
import { serversOfSites } from "./declared.ts";
import { Violation } from "./session.ts";

interface Plan {
  readonly service?: {
    readonly changes: readonly {
      readonly id: string;
      readonly change: string;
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
  /** Containers move to another network. */
  readonly hasNetworkMove: boolean;
  /** The ids of the nodes that the plan restarts or replaces. */
  readonly updated: ReadonlySet<string>;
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
  return {
    nodes: new Set(serversNamed(...words)),
    connections: new Set(connections),
    updated: new Set(
      serversNamed(...changes.filter(({ change }) => change === "update").map(({ node }) => node)),
    ),
    hasNetworkMove: problems.some(({ code }) => code === "PLAN_NETWORK_MOVE"),
  };
}

export function checkRequests(
  lost: readonly LostRequest[],
  before: Nodes,
  after: Nodes,
  announced: Announced,
  format: Case["format"],
): void {
  const unproven = lost.find(({ from, why }) =>
    from === "client" && why.startsWith(unprovenAnswer)
  );
  if (unproven) {
    throw new Violation(
      "makeBeforeBreak",
      "unproven replica",
      `a replica that has never passed its health check has served ${unproven.to}: ${unproven.why}`,
    );
  }
  const isBroken = Object.values(after).some((node) => node.isBroken);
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
    const isInterrupted = from !== "client" &&
      mayBeInterrupted({ before, after, from, to }, announced, format);
    return !isInterrupted &&
      !servers.some((server) =>
        announced.nodes.has(server!) && hasReasonForDowntime(before, after, server!) ||
        // Nobody sees the plan of an automatic rollback.
        isBroken && announced.updated.has(server!) && hasReasonForDowntime(before, before, server!)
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

/** The connection from one node to another, in two versions of a service. */
interface Connection {
  readonly before: Nodes;
  readonly after: Nodes;
  readonly from: string;
  readonly to: string;
}

function mayBeInterrupted(
  connection: Connection,
  announced: Announced,
  format: Case["format"],
): boolean {
  const { before, after, from, to } = connection;
  const isAnnounced = announced.connections.has(`${from} ${to}`);
  if (isAnnounced && [before, after].some((nodes) => keepsAddresses(nodes, from, to))) return true;
  // A renamed client keeps its last list until its removal, and that removal waits for a server that is also its client.
  if (isAnnounced && before[from].renames !== after[from].renames && requires(before, to, from)) {
    return true;
  }
  const { lookup, type } = after[from].links[to];
  // Without a start order, a client may use the new name of a renamed server too early. A compose file has no such relationship.
  const isUnordered = /Watch/.test(type) && before[to].renames !== after[to].renames;
  if (isUnordered && from === to) return true;
  if (lookup !== "name") return false;
  // A name and another port number make another connection.
  const [oldPort, newPort] = [before, after].map((nodes) =>
    nodes[to].links[tcpPortsOf(nodes, to)[0]].properties.inside
  );
  return oldPort !== newPort || isUnordered && (isAnnounced || format === "compose") ||
    announced.hasNetworkMove && losesAllNetworks(connection) &&
      (/Watch/.test(type) || requires(after, to, from));
}

function requires(nodes: Nodes, source: string, target: string): boolean {
  const found = new Set([source]);
  for (const id of found) {
    for (
      const each of [
        ...Object.keys(nodes[id].links),
        ...Object.keys(nodes).filter((member) => enclosingOf(nodes, member) === id),
      ]
    ) found.add(each);
  }
  return found.has(target);
}

function losesAllNetworks({ before, after, from, to }: Connection): boolean {
  const [old, now] = [before, after].map((nodes) => {
    const [client, server] = [from, to].map((id) =>
      targetsOf(nodes, outermostOf(nodes, id), "Network")
    );
    return client.filter((id) => server.includes(id))
      .map((id) => `${id} ${nodes[id].renames} ${nodes[id].properties.elastic}`);
  });
  return !old.some((each) => now.includes(each));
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
  // A front without a reload signal restarts whenever a site of any service changes.
  const { serves_sites, reload_signal } = nodes[id].properties;
  return check !== undefined && !("command" in check.properties) &&
    (!serves_sites || reload_signal !== undefined);
}

/** Whether the manual lists a reason why the node cannot have a start-first update or a rolling update. */
function hasReasonForDowntime(before: Nodes, after: Nodes, id: string): boolean {
  const portsOf = (nodes: Nodes): string =>
    JSON.stringify(targetsOf(nodes, id, "Port").map((port) => [port, nodes[port]]));
  if (!(id in before && id in after) || portsOf(before) !== portsOf(after)) return true;
  const isRemounted = (directory: string): boolean =>
    before[directory]?.properties.options !== after[directory].properties.options;
  if (targetsOf(after, id, "Directory").some(isRemounted)) return true;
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
