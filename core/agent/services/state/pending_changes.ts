/**
 * Tells whether a status describes the current version of an instance. The graph records the generation that last changed each
 * program, and a status names the generation that its host has applied. The status of an unchanged program stays valid.
 */
import type { Clout } from "../../../clout/mod.ts";
import {
  type HostPlan,
  type Instance,
  type InstanceChange,
  isProgram,
  partsOfInstanceId,
  scheduleOf,
} from "../../../plan/mod.ts";
import type { GraphSpec, ObservedItem } from "../../../store/mod.ts";
import { isRemoved, observedHere, type ServiceState } from "./service_state.ts";
import { instanceKey } from "./wiring.ts";

export function isOnceJob({ vertexes }: Clout, { vertex }: Instance): boolean {
  return scheduleOf(vertexes.get(vertex)) === "once";
}

/** Returns an instance's status, unless the status describes an earlier or a later version than the graph. */
export function statusOfChange(state: ServiceState, instance: Instance): ObservedItem | undefined {
  const { generation, spec: { changedIn } } = state.graph!;
  const acted = state.observed.get(instance.host)?.acted ?? 0;
  const status = observedHere(state, instance);
  const isCurrent = acted >= (changedIn?.[instance.id] ?? 0) && acted <= generation;
  return isCurrent && status && status.epoch >= instance.epoch ? status : undefined;
}

/** Whether an instance's host has yet to apply its last change. The change of a `once` job is pending until a run succeeds. */
export function hasPendingChange(state: ServiceState, instance: Instance): boolean {
  const { changedIn, clout } = state.graph!.spec;
  if (changedIn?.[instance.id] === undefined || instance.want !== "running") return false;
  const status = statusOfChange(state, instance);
  if (isOnceJob(clout, instance)) return status?.phase !== "ready";
  return status === undefined || status.outdated !== undefined || status.busy !== undefined;
}

interface NextGraph {
  readonly clout: Clout;
  readonly instances: readonly Instance[];
  readonly changes: readonly InstanceChange[];
  readonly hosts: readonly HostPlan[];
  readonly hasNewTemplate: boolean;
}

/** Returns `changedIn` for the next generation. A single program waits for no other. */
export function changedInOf(state: ServiceState, next: NextGraph): Pick<GraphSpec, "changedIn"> {
  const { clout, hasNewTemplate } = next;
  const programs = next.instances.filter(({ vertex, want }) =>
    want === "running" && isProgram(clout.vertexes.get(vertex))
  );
  if (new Set(programs.map(({ vertex }) => vertex)).size < 2) return {};
  const [generation, changedIn] = [state.graph?.generation ?? 0, state.graph?.spec.changedIn];
  // An instance that returns to its tombstone may still run its old version.
  const tombstones = new Set(
    state.instances.filter((each) => each.want === "absent" && !isRemoved(state, each)).map(
      instanceKey,
    ),
  );
  const changes = new Map(next.changes.map(({ id, change }) => [id, change]));
  const pending = new Set(
    state.instances.filter((each) => hasPendingChange(state, each)).map(({ id }) => id),
  );
  // Only a host's steps show that a file has changed, so the files of an instance without a complete plan count as changed.
  const isUnplanned = ({ id, host }: Instance): boolean =>
    !next.hosts.some((plan) =>
      plan.host === host && plan.later.every(({ item }) => item !== id) &&
      plan.problems.every(({ code }) => code !== "AGENT_HOST_UNKNOWN")
    );
  const isOfNewNode = ({ id }: Instance): boolean =>
    !state.instances.some((each) =>
      each.want !== "absent" && partsOfInstanceId(each.id).node === partsOfInstanceId(id).node
    );
  const isChanged = (each: Instance): boolean => {
    const mayHaveNewFiles = hasNewTemplate && clout.vertexes.get(each.vertex)!.artifacts.size > 0;
    return isOnceJob(clout, each)
      ? changes.get(each.id) !== "unchanged" || mayHaveNewFiles
      : changes.get(each.id) === "update" || tombstones.has(instanceKey(each)) ||
        generation > 0 && (isOfNewNode(each) || mayHaveNewFiles && isUnplanned(each));
  };
  const entries = programs.flatMap((each) =>
    isChanged(each)
      ? [[each.id, generation + 1]]
      : pending.has(each.id)
      ? [[each.id, changedIn![each.id]]]
      : []
  );
  return entries.length > 0 ? { changedIn: Object.fromEntries(entries) } : {};
}

/** Whether a `once` job that the current release has changed has yet to succeed. `id` selects one instance. */
export function hasPendingMigration(state: ServiceState, id?: string): boolean {
  return state.graph?.spec.changedIn !== undefined &&
    state.instances.some((each) =>
      (id ?? each.id) === each.id && isOnceJob(state.graph!.spec.clout, each) &&
      hasPendingChange(state, each)
    );
}
