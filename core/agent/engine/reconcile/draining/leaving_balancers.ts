/**
 * Keeps the rendered files of a load balancer current while it waits for its removal, as in a scale-down or a move. It still serves
 * requests, so it must stop sending them to a replica that is draining.
 */
import { type Instance, isInside, isProgram } from "../../../../plan/mod.ts";
import type { ServiceSnapshot } from "../../../services/items/built_item.ts";
import { reloadsUntilRemoval } from "../../../services/items/replica_clients.ts";
import { executePlan } from "../../execute/execute_plan.ts";
import { itemsChanged } from "../../host_plan/rendered_files.ts";
import type { PassState } from "../pass_state.ts";

const otherItem = { code: "WAIT_OTHERS", why: "only a load balancer is planned" } as const;

/** Plans each balancer as if it stayed. The steps run only if they do nothing but render files and reload the program. */
export async function reloadLeavingBalancers(pass: PassState): Promise<void> {
  const { context, records, signal, subject: { state } } = pass;
  const { vertexes } = state.graph!.spec.clout;
  const balancers = state.instances.filter(({ host, id, vertex, want }) =>
    host === context.host && want === "absent" && records.has(id, "held") &&
    !records.has(id, "problem") && reloadsUntilRemoval(vertexes.get(vertex))
  );
  if (balancers.length === 0) return;
  const kept = withBalancers(await pass.snapshot(), balancers);
  const { snapshot } = await context.planner.predictAttributes(kept);
  const others = context.planner.items(snapshot).map(({ item }) => item.id)
    .filter((id) => !balancers.some((each) => each.id === id));
  const held = new Map(others.map((id) => [id, otherItem]));
  const { plan, items } = await context.planner.plan(snapshot, held);
  const changed = itemsChanged(plan.steps, items);
  const steps = plan.steps.filter(({ item }) => !changed.has(item));
  if (steps.length === 0 || signal.aborted) return;
  const hooks = { items: items.map(({ item }) => item) };
  await executePlan(context, state.ref, { ...plan, steps }, hooks, signal);
}

/** Returns a snapshot in which the balancers stay on this host, with their pods, ports, directories and networks. */
function withBalancers(snapshot: ServiceSnapshot, balancers: readonly Instance[]): ServiceSnapshot {
  const { clout: { vertexes }, instances } = snapshot;
  const leaving = instances.filter(({ host, want }) =>
    host === balancers[0].host && want === "absent"
  );
  const kept = new Set(leaving.filter(({ id }) => balancers.some((each) => each.id === id)));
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
