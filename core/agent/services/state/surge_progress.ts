/** Decides from the hosts' statuses which start-first updates are complete. */
import { exposesReplicas } from "../../../mesh/mod.ts";
import { type Instance, isProgram, outermost, surgeNodesOf } from "../../../plan/mod.ts";
import { waitingForNetworkMove } from "../items/network_moves.ts";
import { hasPendingChange } from "./pending_changes.ts";
import {
  haveActed,
  isDraining,
  isOnTrial,
  isUnprovenSurge,
  observedHere,
  phaseOf,
  type ServiceState,
  whyOutdated,
} from "./service_state.ts";
import { instanceKey, wire } from "./wiring.ts";

/** The nodes whose update is complete. */
export interface CompleteUpdates {
  /** The surge replica replaces the last old replica. */
  readonly promoted: ReadonlySet<string>;
  /** The other replicas have the new version, so the surge replica is removed. */
  readonly obsolete: ReadonlySet<string>;
}

/** Each node completes separately, because the update of another node may wait for it. A failed or lost replica is not waited for. */
export function completeUpdates(state: ServiceState): CompleteUpdates {
  const complete = { promoted: new Set<string>(), obsolete: new Set<string>() };
  if (!haveActed(state, state.graph!.generation)) return complete;
  const isUpdating = (each: Instance): boolean =>
    !["failed", "lost"].includes(phaseOf(state, each)) &&
    (whyOutdated(state, each) !== undefined || isOnTrial(state, each) || isDraining(state, each));
  for (const node of surgeNodesOf(state.instances)) {
    const programs = programsOf(state, node);
    const [surges, replicas] = [
      programs.filter(({ surge }) => surge),
      programs.filter(({ surge }) => !surge),
    ];
    const updating = replicas.filter(isUpdating);
    if (updating.length === 0) {
      if (replicas.some((each) => observedHere(state, each)?.awaitsServer)) continue;
      const ready = replicas.filter((each) => phaseOf(state, each) === "ready");
      if (replicas.every(({ vertex }) => ready.some((each) => each.vertex === vertex))) {
        complete.obsolete.add(node);
      }
      continue;
    }
    const isReplaced = (old: Instance): boolean =>
      whyOutdated(state, old) !== undefined && surges.some(({ replaces }) => replaces === old.id);
    const isProven = (surge: Instance): boolean =>
      !isUnprovenSurge(state, surge) && !isUpdating(surge);
    if (!updating.every(isReplaced) || !surges.every(isProven)) continue;
    // The replaced replica is the last one on a network that the update leaves.
    const waiting = waitingForNetworkMove(state, (each) => observedHere(state, each)?.attributes);
    if (!updating.some(({ id }) => waiting.has(id))) complete.promoted.add(node);
  }
  return complete;
}

/**
 * Returns the ids of a host's replicas that may still need their surge replica, because a server may report another endpoint after its
 * update. Only the replica's host can tell, because it finds the replica outdated in the pass that reads the server's new status.
 */
export function replicasAwaitingServers(state: ServiceState, host: string): ReadonlySet<string> {
  const awaiting = [...surgeNodesOf(state.instances)].flatMap((node) => {
    const { outgoing } = wire(state.graph!.spec.clout, state.instances);
    const isUpdating = (server: Instance): boolean =>
      rootOf(state, server) !== node && hasPendingChange(state, server) &&
      !["failed", "lost"].includes(phaseOf(state, server));
    return programsOf(state, node).filter((each) =>
      each.host === host && !each.surge &&
      outgoing.get(instanceKey(each))?.some(({ edge, target }) =>
        exposesReplicas(edge) && isUpdating(target)
      )
    );
  });
  return new Set(awaiting.map(({ id }) => id));
}

/** Returns the programs that should run, of a node and of the nodes inside it. */
export function programsOf(state: ServiceState, node: string): Instance[] {
  return state.instances.filter((each) => each.want === "running" && rootOf(state, each) === node);
}

/** Returns the outermost node of a program, or `undefined` for a resource such as a port. */
export function rootOf({ graph }: ServiceState, { vertex }: Instance): string | undefined {
  const { clout } = graph!.spec;
  const node = clout.vertexes.get(vertex);
  return isProgram(node) ? outermost(clout, node!).name : undefined;
}
