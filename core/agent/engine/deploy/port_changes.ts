/** Finds the replicas that an update cuts off from their clients, because it renames, renumbers or removes one of their ports. */
import { type Problem, problem } from "../../../base/mod.ts";
import { type Clout, hasType } from "../../../clout/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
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
  const portsOf = (graph: Clout, instances: readonly Instance[], replica: Instance): string[] =>
    (wire(graph, instances).outgoing.get(instanceKey(replica)) ?? [])
      .filter(({ edge }) => hasType(edge, reservesType))
      .flatMap(({ target }) =>
        target.claims.map(({ kind, key }) => `${key}/${kind} of "${target.id}"`)
      );
  const changes = new Map<string, string>();
  for (const [node, replicas] of restarting) {
    for (const replica of replicas) {
      const kept = portsOf(clout, planned, replica);
      const lost = portsOf(state.graph!.spec.clout, state.instances, replica)
        .find((each) => !kept.includes(each));
      if (lost === undefined) continue;
      changes.set(
        node,
        `"${replica.id}" loses port ${lost}, so clients cannot reach its old version`,
      );
    }
  }
  return changes;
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
