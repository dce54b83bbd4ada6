/** Describes why a rolling reboot waits. Each text continues a sentence about the host: `waits for …`. */
import { formatServiceRef, listOf, lowerFirst } from "../../../../base/mod.ts";
import { type Instance, isProgram } from "../../../../plan/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { findPendingHeals } from "../../../services/state/gluster.ts";
import {
  isAsWanted,
  isOnTrial,
  isRemoved,
  observedHere,
  phaseOf,
  readServiceState,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { findUnhealthy } from "./round.ts";

/** The phases of instances that are not ready, ordered by how likely each is the root cause. */
const phasesByCause = ["failed", "lost", "degraded", "starting"];

/** Describes the instances that are still leaving a drained host. Returns `undefined` if there are none. */
export function describeMoves(states: readonly ServiceState[], host: string): string | undefined {
  const leaving = states.flatMap((state) =>
    state.instances.filter((each) =>
      each.host === host && (each.want === "absent" ? !isRemoved(state, each) : each.moves) &&
      isProgram(state.graph?.spec.clout.vertexes.get(each.vertex))
    ).map((instance) => ({ state, instance }))
  );
  if (leaving.length === 0) return undefined;
  const names = leaving.map(({ state, instance }) =>
    `${formatServiceRef(state.ref)}/${instance.id}`
  );
  const [{ state, instance }] = leaving;
  const successor = state.instances.find(({ id, want }) => id === instance.id && want !== "absent");
  const cause = instance.moves && instance.want !== "absent"
    ? `the data of ${instance.id} is being copied to host "${instance.moves.to}"`
    : describeInstance(state, successor && !isAsWanted(state, successor) ? successor : instance);
  return `waits for ${listOf(names)} to move: ${cause}`;
}

/** Describes the unhealthy hosts and services, except those in `ignored`. Returns `undefined` if there are none. */
export async function describeUnhealthy(
  context: EngineContext,
  ignored: readonly string[],
): Promise<string | undefined> {
  const { membership, store } = context;
  const unhealthy = (await findUnhealthy(context)).filter((each) => !ignored.includes(each));
  if (unhealthy.length === 0) return undefined;
  const [first] = unhealthy;
  const ref = (await store.services()).find((each) =>
    `service ${formatServiceRef(each)}` === first
  );
  const cause = ref
    ? describeService(await readServiceState(store, ref, membership))
    : first.startsWith("host ") && `the agent of ${first} does not respond`;
  return `waits for ${listOf(unhealthy)}${cause ? `: ${cause}` : ""}`;
}

/** A second host must not go down before the replicated file system has repaired the files that the first host missed. */
export async function describeHeals(context: EngineContext): Promise<string | undefined> {
  const why = (await findPendingHeals(context))?.why;
  return why && `waits for GlusterFS: ${lowerFirst(why)}`;
}

function describeService(state: ServiceState): string {
  if (state.asked?.spec.deleting) return "it is being deleted";
  if (state.instances.some(({ onHold }) => onHold)) return "its update is held";
  const rank = (instance: Instance) => {
    const at = phasesByCause.indexOf(phaseOf(state, instance));
    if (at >= 0) return at;
    return phasesByCause.length + (observedHere(state, instance)?.why ? 0 : 1);
  };
  const [first] = state.instances.filter((each) =>
    !isAsWanted(state, each) || isOnTrial(state, each)
  )
    .filter(({ want, host }) => want !== "absent" || !state.away.has(host))
    .sort((a, b) => rank(a) - rank(b));
  return first ? describeInstance(state, first) : "a host has not applied its last change yet";
}

function describeInstance(state: ServiceState, instance: Instance): string {
  const name = `${instance.id} on host "${instance.host}"`;
  const phase = phaseOf(state, instance);
  if (phase === "lost") return `${name} is lost: the host is down`;
  const observed = observedHere(state, instance);
  const isReported = observed !== undefined && observed.epoch >= instance.epoch;
  if (!isReported && instance.want !== "absent") {
    return `${name} is pending: its host has not reported its start yet`;
  }
  const why = observed?.busy ?? observed?.why ?? observed?.outdated ??
    (isOnTrial(state, instance) ? "it has not reached its minimum uptime yet" : undefined);
  const status = instance.want === "absent"
    ? "has not stopped yet"
    : phase === "failed"
    ? "has failed"
    : `is ${phase}`;
  return `${name} ${status}${why ? `: ${lowerFirst(why.split("\n")[0])}` : ""}`;
}
