/**
 * Keeps a load balancer's rendered files and a container network's names current while they wait for their removal, as in a scale-down
 * or a move. Both still direct requests, so they must stop sending them to a replica that is draining.
 */
import { type Instance, isInside, isProgram } from "../../../../plan/mod.ts";
import type { ServiceSnapshot } from "../../../services/items/built_item.ts";
import { hasSubnet, staysConnected } from "../../../services/items/network_members.ts";
import { reloadsUntilRemoval } from "../../../services/items/replica_clients.ts";
import { executePlan } from "../../execute/execute_plan.ts";
import { itemsChanged } from "../../host_plan/rendered_files.ts";
import type { PassState } from "../pass_state.ts";

const otherItem = {
  code: "WAIT_OTHERS",
  why: "only leaving load balancers and networks are planned",
} as const;

/** Plans each of these clients as if it stayed. A client's steps run only if they start and stop nothing. */
export async function updateLeavingClients(pass: PassState): Promise<void> {
  const { context, records, signal, subject: { state } } = pass;
  const { vertexes } = state.graph!.spec.clout;
  const clients = state.instances.filter((each) =>
    each.host === context.host && each.want === "absent" && records.has(each.id, "held") &&
    !records.has(each.id, "problem") &&
    (reloadsUntilRemoval(vertexes.get(each.vertex)) || staysConnected(state, each))
  );
  if (clients.length === 0) return;
  const kept = withClients(await pass.snapshot(), clients);
  const { snapshot } = await context.planner.predictAttributes(kept);
  const others = context.planner.items(snapshot).map(({ item }) => item.id)
    .filter((id) => !clients.some((each) => each.id === id));
  const held = new Map(others.map((id) => [id, otherItem]));
  const { plan, items } = await context.planner.plan(snapshot, held);
  const networks = new Set(clients.filter(hasSubnet).map(({ id }) => id));
  const changed = itemsChanged(
    plan.steps.filter(({ gate, item }) => gate !== undefined || !networks.has(item)),
    items,
  );
  const steps = plan.steps.filter(({ item }) => !changed.has(item));
  if (steps.length === 0 || signal.aborted) return;
  const hooks = { items: items.map(({ item }) => item) };
  await executePlan(context, state.ref, { ...plan, steps }, hooks, signal);
}

/** Returns a snapshot in which the clients stay on this host, with their pods, ports, directories and networks. */
function withClients(snapshot: ServiceSnapshot, clients: readonly Instance[]): ServiceSnapshot {
  const { clout: { vertexes }, instances } = snapshot;
  const leaving = instances.filter(({ host, want }) =>
    host === clients[0].host && want === "absent"
  );
  const kept = new Set(leaving.filter(({ id }) => clients.some((each) => each.id === id)));
  for (const user of kept) {
    const used = vertexes.get(user.vertex)!.edges
      .filter((edge) => isInside(edge) || !isProgram(vertexes.get(edge.target)));
    for (const each of leaving) {
      if (used.some(({ target }) => target === each.vertex)) kept.add(each);
    }
  }
  const ids = new Set([...kept].map(({ id }) => id));
  return {
    ...snapshot,
    instances: [
      ...instances.filter(({ id }) => !ids.has(id)),
      ...[...kept].map(({ handsOver: _, ...each }): Instance => ({ ...each, want: "running" })),
    ],
  };
}
