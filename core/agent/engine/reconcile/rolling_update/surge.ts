/**
 * The order of a start-first update.
 *
 * 1. The surge replica starts with the new version, and passes its health check and its minimum-uptime check.
 * 2. The other replicas are drained and updated, as in any rolling update, except for the replica that the surge replica replaces.
 * 3. The surge replica's host writes a generation in which the surge replica has that replica's id, and the old replica is drained
 *    and removed. A surge replica that replaces no replica is removed instead.
 *
 * Each decision uses the published status, from which the clients' files are rendered too.
 */
import type { Problem, ServiceRef, WaitReason } from "../../../../base/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import {
  isDraining,
  isUnprovenSurge,
  phaseOf,
  type ServiceState,
  servingPhaseOf,
  trialOf,
  whyOutdated,
} from "../../../services/state/service_state.ts";
import { completeUpdates, programsOf, rootOf } from "../../../services/state/surge_progress.ts";
import type { Deployer } from "../../deploy/deployer.ts";
import type { EngineContext } from "../../engine_context.ts";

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
  const successor = programs.find(({ replaces }) => replaces === self.id);
  if (successor && !awaited) {
    return { code: "WAIT_SUCCESSOR", why: `it keeps running until ${successor.id} replaces it` };
  }
  return awaited && {
    code: "WAIT_SUCCESSOR",
    why: `it keeps running until ${awaited.id} is ready with the new version`,
  };
}

/** Ends the complete start-first updates, unless `generation` has been replaced. Returns the error that prevents this, if any. */
export async function finishUpdate(
  { recorder }: Pick<EngineContext, "recorder">,
  deployer: Pick<Deployer, "change">,
  ref: ServiceRef,
  generation: number,
): Promise<Problem | undefined> {
  let events: Parameters<typeof recorder.record>[0][] = [];
  const { changed, problems } = await deployer.change(ref, { action: "finish-update" }, (state) => {
    if (state.graph?.generation !== generation) return undefined;
    // A promoted replica has become ready under its earlier id.
    const ready = {
      ref,
      type: "ready",
      data: {},
      request: trialOf(state.graph.spec),
    } as const;
    events = [...completeUpdates(state).promoted].flatMap((node) => programsOf(state, node))
      .flatMap(({ replaces: item }) => item === undefined ? [] : { ...ready, item });
    return { updateAction: "finish" };
  });
  if (changed) await Promise.all(events.map((each) => recorder.record(each)));
  return problems.find(({ severity }) => severity === "error");
}
