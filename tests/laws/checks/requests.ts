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
    readonly changes: readonly { readonly id: string; readonly away?: string }[];
  };
  readonly problems?: readonly { readonly code: string; readonly what: string }[];
}

/** Returns the ids of the nodes whose downtime a plan announces. */
export function announcedDowntime(
  planJson: string,
  versions: readonly Nodes[],
  packaging: Packaging,
): Set<string> {
  const { service, problems = [] }: Plan = planJson.startsWith("{") ? JSON.parse(planJson) : {};
  const words = [
    ...(service?.changes ?? []).filter(({ away }) => away).map(({ id }) => id.replace(/-\d+$/, "")),
    ...problems.filter(({ code }) => code === "PLAN_STOP_FIRST").flatMap(({ what }) =>
      what.split(/[ ",]/)
    ),
  ];
  return new Set(
    versions.flatMap((nodes) =>
      Object.keys(nodes).filter((id) => words.includes(qualifiedNameOf(nodes, id, packaging)))
        .map((id) => outermostOf(nodes, id))
    ),
  );
}

export function checkRequests(
  lost: readonly LostRequest[],
  before: Nodes,
  after: Nodes,
  announced: ReadonlySet<string>,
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
    return !servers.some((server) =>
      announced.has(server!) && hasReasonForDowntime(before, after, server!)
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
