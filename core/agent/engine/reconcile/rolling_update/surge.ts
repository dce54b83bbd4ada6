/**
 * The order of a start-first update.
 *
 * 1. The surge replica starts with the new version, and passes its health check and its minimum-uptime check.
 * 2. The other replicas are drained and updated, as in any rolling update.
 * 3. The surge replica's host writes a generation without the surge replica, which is then drained and removed.
 *
 * Each decision uses the published status, from which the clients' files are rendered too.
 */
import type { Problem, ServiceRef, WaitReason } from "../../../../base/mod.ts";
import { type Instance, isProgram, outermost, surgeNodesOf } from "../../../../plan/mod.ts";
import {
  haveActed,
  isDraining,
  isOnTrial,
  isUnprovenSurge,
  phaseOf,
  type ServiceState,
  servingPhaseOf,
  whyOutdated,
} from "../../../services/state/service_state.ts";
import type { Deployer } from "../../deploy/deployer.ts";

/** The findings of the current pass about this host's instances. */
interface LocalInstances {
  readonly host: string;
  /** The ready instances that have steps. */
  readonly changing: ReadonlySet<string>;
  readonly isReadyHere: (id: string) => boolean;
}

/** Returns why a ready instance of a node with a surge replica may not change yet, or `undefined` if it may. */
export function surgeWait(
  state: ServiceState,
  self: Instance,
  { host, changing, isReadyHere }: LocalInstances,
): WaitReason | undefined {
  const node = rootOf(state, self);
  if (node === undefined || !state.instances.some(({ surge }) => surge === node)) return undefined;
  const programs = programsOf(state, node);
  const hasActed = (each: Instance) =>
    state.observed.get(each.host)?.acted === state.graph!.generation;
  const serves = (each: Instance) =>
    hasActed(each) && servingPhaseOf(state, each) === "ready" && !isDraining(state, each) &&
    (each.host !== host || isReadyHere(each.id));
  const isOutdated = (each: Instance) =>
    whyOutdated(state, each) !== undefined || phaseOf(state, each) === "failed" ||
    each.host === host && changing.has(each.id);
  if (self.surge !== undefined) {
    // A newer request has changed the surge replica. Its restart is useful only if a replica waits for it.
    const isAwaited = programs.some((each) => !each.surge && serves(each) && isOutdated(each));
    const why = "it keeps serving until the other replicas are ready";
    return isAwaited ? undefined : { code: "WAIT_SUCCESSOR", why };
  }
  const awaited = programs.find((each) =>
    each.surge && (!serves(each) || isOutdated(each) || isUnprovenSurge(state, each))
  );
  return awaited && {
    code: "WAIT_SUCCESSOR",
    why: `it keeps running until ${awaited.id} is ready with the new version`,
  };
}

/**
 * Whether the update no longer needs its surge replicas: no replica waits for its update or is being updated, and a replica
 * of each node serves. A replica that has failed or is lost does not keep the surge replicas forever.
 */
export function areSurgesObsolete(state: ServiceState): boolean {
  if (!haveActed(state, state.graph!.generation)) return false;
  return [...surgeNodesOf(state.instances)].every((node) => {
    const replicas = programsOf(state, node).filter(({ surge }) => !surge);
    const live = replicas.filter((each) => !["failed", "lost"].includes(phaseOf(state, each)));
    const ready = live.filter((each) => phaseOf(state, each) === "ready");
    const isUpdating = (each: Instance) =>
      whyOutdated(state, each) !== undefined || isOnTrial(state, each) || isDraining(state, each);
    return !live.some(isUpdating) &&
      replicas.every(({ vertex }) => ready.some((each) => each.vertex === vertex));
  });
}

/** Removes the surge replicas, unless `generation` has been replaced. Returns the error that prevents the removal, if any. */
export async function finishUpdate(
  deployer: Pick<Deployer, "change">,
  ref: ServiceRef,
  generation: number,
): Promise<Problem | undefined> {
  const finish = ({ graph }: ServiceState) =>
    graph?.generation === generation ? { updateAction: "finish" } as const : undefined;
  const { problems } = await deployer.change(ref, { action: "finish-update" }, finish);
  return problems.find(({ severity }) => severity === "error");
}

/** Returns the programs that should run, of a node and of the nodes inside it. */
function programsOf(state: ServiceState, node: string): Instance[] {
  return state.instances.filter((each) => each.want === "running" && rootOf(state, each) === node);
}

/** Returns the outermost node of a program, or `undefined` for a resource such as a port. */
function rootOf({ graph }: ServiceState, { vertex }: Instance): string | undefined {
  const { clout } = graph!.spec;
  const node = clout.vertexes.get(vertex);
  return isProgram(node) ? outermost(clout, node!).name : undefined;
}
