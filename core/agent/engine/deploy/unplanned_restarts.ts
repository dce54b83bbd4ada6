/** Finds the restarts that no step of a plan shows. Each function returns the reasons by node. */
import type { Clout, Vertex } from "../../../clout/mod.ts";
import {
  type Instance,
  type InstanceChange,
  isSharedVolume,
  mayHoldData,
  mountedType,
  partsOfInstanceId,
} from "../../../plan/mod.ts";

type Reasons = ReadonlyMap<string, string>;

/** A load balancer without a reload signal restarts when a server is drained. `changes` has the interrupted clients. */
export function balancerRestarts(
  changes: readonly InstanceChange[],
  instances: readonly Instance[],
): Reasons {
  const replicas = Map.groupBy(instances.filter(({ want }) => want === "running"), nodeOf);
  // A list keeps a node's only replica.
  const servers = changes.filter((each) => (replicas.get(nodeOf(each))?.length ?? 0) > 1);
  return new Map(
    servers.flatMap((server) =>
      (server.interrupts ?? []).filter(({ cause }) => cause === "no-reload").map(({ client }) => [
        client,
        `it restarts whenever its list of "${
          nodeOf(server)
        }" changes, because it has no reload_signal`,
      ])
    ),
  );
}

/** A host stops a directory's users to rename or remount the directory. It does not wait for their turns in a rolling update. */
export function directoryRestarts(before: Clout | undefined, clout: Clout): Reasons {
  const reasons = new Map<string, string>();
  for (const { edges, name } of clout.vertexes.values()) {
    for (const { target } of edges) {
      const [old, node] = [before?.vertexes.get(target), clout.vertexes.get(target)];
      const event = old && node && interruptionOf(old, node);
      if (event) reasons.set(name, `it restarts when "${node.name}" is ${event}`);
    }
  }
  return reasons;
}

function interruptionOf(old: Vertex, node: Vertex): string | undefined {
  const changes = (name: string): boolean => old.properties.get(name) !== node.properties.get(name);
  if (mountedType(node) !== undefined) {
    if (mountedType(old) === undefined) return "mounted";
    return ["filesystem", "options"].some(changes) ? "remounted" : undefined;
  }
  if (mountedType(old) !== undefined) return "unmounted";
  return mayHoldData(node) && !isSharedVolume(node) && changes("path") ? "renamed" : undefined;
}

/** Adds the restarts to the changes of the running instances, and returns the ids of those instances. */
export function withRestarts(
  changes: readonly InstanceChange[],
  reasons: Reasons,
  instances: readonly Instance[],
): { readonly changes: readonly InstanceChange[]; readonly restarting: ReadonlySet<string> } {
  const running = new Set(instances.flatMap(({ id, want }) => want === "running" ? id : []));
  const restarting = new Set<string>();
  const all = changes.map((each): InstanceChange => {
    const reason = running.has(each.id) ? reasons.get(nodeOf(each)) : undefined;
    if (!reason || each.change !== "unchanged" && each.change !== "update") return each;
    restarting.add(each.id);
    const others = each.change === "update" ? each.reasons : [];
    return { ...each, change: "update", reasons: [...others, reason] };
  });
  return { changes: all, restarting };
}

function nodeOf({ id }: { readonly id: string }): string {
  return partsOfInstanceId(id).node;
}
