/** Finds the load balancers that restart during an update of their servers, because they cannot reload their lists. */
import { type Instance, type InstanceChange, partsOfInstanceId } from "../../../plan/mod.ts";

/**
 * Adds the balancers' restarts to `changes`, and returns the ids of the balancers. `interrupted` has the same changes with their
 * interrupted clients. No step shows such a restart, because a list changes only when a server is drained.
 */
export function withBalancerRestarts(
  changes: readonly InstanceChange[],
  interrupted: readonly InstanceChange[],
  instances: readonly Instance[],
): { readonly changes: readonly InstanceChange[]; readonly restarting: ReadonlySet<string> } {
  const nodeOf = ({ id }: { readonly id: string }): string => partsOfInstanceId(id).node;
  const replicas = Map.groupBy(instances.filter(({ want }) => want === "running"), nodeOf);
  // A list keeps a node's only replica.
  const servers = new Map(
    interrupted.filter((each) => (replicas.get(nodeOf(each))?.length ?? 0) > 1).flatMap((each) =>
      (each.interrupts ?? []).filter(({ cause }) => cause === "no-reload")
        .map(({ client }) => [client, nodeOf(each)])
    ),
  );
  const restarting = new Set<string>();
  const all = changes.map((each): InstanceChange => {
    const server = servers.get(nodeOf(each));
    if (server === undefined || each.change !== "unchanged" && each.change !== "update") {
      return each;
    }
    if (!replicas.get(nodeOf(each))?.some(({ id }) => id === each.id)) return each;
    restarting.add(each.id);
    const reason =
      `it restarts whenever its list of "${server}" changes, because it has no reload_signal`;
    const others = each.change === "update" ? each.reasons : [];
    return { ...each, change: "update", reasons: [...others, reason] };
  });
  return { changes: all, restarting };
}
