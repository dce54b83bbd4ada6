/** Finds the replicas that an update cuts off from their clients, because it renames, renumbers or removes one of their ports, or moves a site to a new port. */
import { formatSite, type Problem, problem } from "../../../base/mod.ts";
import { type Clout, hasType } from "../../../clout/mod.ts";
import { type Instance, sitesIn } from "../../../plan/mod.ts";
import { reservesType } from "../../services/state/open_ports.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import { instanceKey, wire } from "../../services/state/wiring.ts";

/**
 * Returns, by node, a message about a restarting replica that loses a port. Clients get the new port at once, so such a
 * replica cannot keep serving the old version.
 */
export function portChangesOf(
  state: ServiceState,
  clout: Clout,
  planned: readonly Instance[],
  restarting: ReadonlyMap<string, readonly Instance[]>,
): ReadonlyMap<string, string> {
  const changes = new Map<string, string>();
  if (restarting.size === 0) return changes;
  const before = state.graph!.spec.clout;
  const [oldSites, newSites] = [before, clout].map((each) =>
    new Map(sitesIn(each).map((site) => [formatSite(site), site.ports]))
  );
  for (const [node, replicas] of restarting) {
    for (const replica of replicas) {
      const [old, kept] = [
        portsOf(before, state.instances, replica),
        portsOf(clout, planned, replica),
      ];
      const lost = numbersOf(old).difference(numbersOf(kept)).values().next().value;
      const added = kept.filter(({ id }) => !old.some((each) => each.id === id));
      const moved = newSites.keys().find((site) =>
        isAmong(newSites.get(site), added) && isAmong(oldSites.get(site), old)
      );
      const event = lost !== undefined
        ? `loses port ${lost}`
        : moved && `serves the site ${moved} on a new port`;
      if (event) {
        changes.set(node, `"${replica.id}" ${event}, so clients cannot reach its old version`);
      }
    }
  }
  return changes;
}

function portsOf(clout: Clout, instances: readonly Instance[], replica: Instance): Instance[] {
  return (wire(clout, instances).outgoing.get(instanceKey(replica)) ?? [])
    .filter(({ edge }) => hasType(edge, reservesType)).map(({ target }) => target);
}

function numbersOf(ports: readonly Instance[]): ReadonlySet<string> {
  return new Set(
    ports.flatMap(({ claims, id }) => claims.map(({ kind, key }) => `${key}/${kind} of "${id}"`)),
  );
}

function isAmong(vertexes: readonly string[] | undefined, ports: readonly Instance[]): boolean {
  return ports.some(({ vertex }) => vertexes?.includes(vertex));
}

/** Returns the warnings for rolling updates. The plan already reports the downtime of a single replica, and of a start-first node. */
export function portChangeWarnings(
  changes: ReadonlyMap<string, string>,
  restarting: ReadonlyMap<string, readonly Instance[]>,
  startFirst: ReadonlySet<string>,
): Problem[] {
  const isRolling = (node: string): boolean =>
    !startFirst.has(node) && new Set(restarting.get(node)!.map(({ index }) => index)).size > 1;
  return [...changes].filter(([node]) => isRolling(node)).map(([node, why]) =>
    problem("PLAN_STOP_FIRST", {
      severity: "warning",
      what: `Clients lose the port of each replica of "${node}" until that replica has restarted`,
      where: { subject: node },
      why,
      fix:
        "Deploy at a time when the downtime is acceptable, or keep the name and the number of the port",
    })
  );
}
