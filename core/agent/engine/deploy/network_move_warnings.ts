/**
 * Warns about containers that reach each other on one network before a change, and only on other networks afterwards. A restart moves
 * one container at a time, and a removed network no longer updates its names, so no order of the restarts keeps every request.
 */
import { awaitedNames, type Problem, problem } from "../../../base/mod.ts";
import type { Clout, Vertex } from "../../../clout/mod.ts";
import { type Instance, isElastic, scheduleOf } from "../../../plan/mod.ts";
import type { ServiceState } from "../../services/state/service_state.ts";

export function networkMoveWarnings({ graph, instances }: ServiceState, clout: Clout): Problem[] {
  if (graph === undefined) return [];
  const running = Map.groupBy(instances.filter(isRunning), ({ vertex }) => vertex);
  const members = [...clout.vertexes.values()].flatMap((vertex) => {
    const old = graph.spec.clout.vertexes.get(vertex.id);
    if (!old || !running.has(vertex.id) || scheduleOf(vertex) !== undefined) return [];
    return { vertex, before: networksOf(graph.spec.clout, old), after: networksOf(clout, vertex) };
  });
  const leaving = members.filter(({ after, before }) => !before.isSubsetOf(after));
  const moved = members.filter((one) =>
    (leaving.includes(one) ? members : leaving).some((other) => {
      const [before, after] = [
        one.before.intersection(other.before),
        one.after.intersection(other.after),
      ];
      const isPair = one !== other || running.get(one.vertex.id)!.length > 1;
      return isPair && before.size > 0 && after.size > 0 && before.isDisjointFrom(after);
    })
  ).map(({ vertex }) => vertex.name);
  if (moved.length === 0) return [];
  const names = awaitedNames([...new Set(moved)].map((name) => `"${name}"`)).join(", ");
  return [problem("PLAN_NETWORK_MOVE", {
    severity: "warning",
    what:
      `Requests between the containers of ${names} can be lost while they move to another network`,
    why:
      "A container resolves only the names on its own networks, and the containers restart one at a time",
    fix:
      "To lose no request, first deploy the containers on both networks, then remove the old network",
  })];
}

function isRunning({ want }: Instance): boolean {
  return want === "running";
}

/** An elastic and a plain network of one node are two networks. */
function networksOf({ vertexes }: Clout, { edges }: Vertex): ReadonlySet<string> {
  return new Set(
    edges.flatMap(({ target }) => vertexes.get(target) ?? [])
      .filter(({ metadata }) => metadata.get("khutulun.hosts") === "one")
      .map((network) => `${network.id} ${isElastic(network)}`),
  );
}
