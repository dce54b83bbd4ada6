/**
 * The order of a release. A changed or new program is held until its dependencies have their new version, and above all until
 * its migrations have succeeded. A start gate is not enough: the unit would be written first, and a crash would start it.
 * The pass does not wait, because the other host may be waiting for this host's status.
 */
import { lowerFirst, problem, upperFirst } from "../../../base/mod.ts";
import {
  durationMs,
  type HostPlan,
  type Instance,
  isLongDownload,
  isProgram,
  partsOfInstanceId,
  scheduleOf,
  type Step,
  targetsAllReplicas,
} from "../../../plan/mod.ts";
import { stopsProgram } from "../../services/items/replica_clients.ts";
import { leadsToDependentPod } from "../../services/items/start_order.ts";
import { pendingHandovers } from "../../services/state/handovers.ts";
import {
  hasPendingChange,
  isOnceJob,
  statusOfChange,
} from "../../services/state/pending_changes.ts";
import { servingPhaseOf } from "../../services/state/service_state.ts";
import { instanceKey, isOrdering, wire } from "../../services/state/wiring.ts";
import { reasonOf } from "./item_records.ts";
import type { PassState } from "./pass_state.ts";
import { markBusy } from "./plan_run.ts";
import { hasType } from "../../../clout/mod.ts";
import { reservesType } from "../../services/state/open_ports.ts";

/** The poll interval for another host's first status, in case its notification is lost or the read is stale. */
const statusPollMs = 2_000;

export function holdForDependencies(pass: PassState): void {
  const { context: { host }, records, subject: { state } } = pass;
  const { changedIn, clout } = state.graph!.spec;
  if (changedIn === undefined) return;
  const isUnstarted = (id: string): boolean =>
    ["pending", "absent", undefined].includes(records.of(id).observation?.phase);
  const waits = new Map<string, string>();
  for (const each of state.instances) {
    if (each.host !== host || each.want !== "running" || each.onHold) continue;
    if (!isProgram(clout.vertexes.get(each.vertex)) || !pass.item(each.id)) continue;
    const why = isUnstarted(each.id)
      ? findWait(pass, each) ?? upperFirst(pass.networkWaits.get(each.id)?.why ?? "")
      : hasPendingChange(state, each) && findWait(pass, each);
    if (why) waits.set(each.id, why);
  }
  // The start gate of a local dependent would block the pass.
  for (const [id, why] of waits) {
    for (const { item, needs } of isUnstarted(id) ? pass.items : []) {
      if (item.want === "running" && needs.includes(id) && !pass.serves(item.id)) {
        waits.getOrInsert(item.id, why);
      }
    }
  }
  // With the code of a background command, the hold would delay a teardown for which the dependency may be waiting.
  const awaitsTeardown = pendingHandovers(state).some(({ handover }) =>
    handover!.hasTeardown && handover!.precedes.length > 0
  );
  for (const [id, what] of waits) {
    if (records.has(id, "held")) continue;
    const cause = problem("AGENT_STEP_LASTS", { what });
    const reason = awaitsTeardown ? { code: "WAIT_READY", why: what } as const : reasonOf(cause);
    pass.hold(new Map([[id, reason]]), pass.items);
    records.of(id).awaitsDependency = true;
    markBusy(pass, id, cause);
  }
}

/** Makes the steps that stop a changed program wait for all pulls and builds of the plan, which may be slow or fail. */
export function withDownloadsFirst(pass: PassState, plan: HostPlan): HostPlan {
  const { context: { host }, subject: { state } } = pass;
  const downloads = plan.steps.filter(isLongDownload).map(({ key }) => key);
  if (downloads.length === 0) return plan;
  // The steps are in execution order, so a backward scan finds their transitive dependencies.
  const needed = new Set(downloads);
  for (const { key, needs } of plan.steps.toReversed()) {
    if (needed.has(key)) { for (const need of needs) needed.add(need); }
  }
  const first = plan.steps.filter(({ key }) => needed.has(key));
  // A gated step may wait for a restart.
  if (first.some(({ gate }) => gate !== undefined)) return plan;
  const changed = new Set(
    state.instances.filter((each) =>
      each.host === host && pass.isReady(each.id) && hasPendingChange(state, each)
    ).map(({ id }) => id),
  );
  const isDelayed = (step: Step): boolean => changed.has(step.item) && stopsProgram(step);
  if (!plan.steps.some(isDelayed)) return plan;
  const others = plan.steps.filter(({ key }) => !needed.has(key)).map((step) =>
    isDelayed(step) ? { ...step, needs: [...new Set([...step.needs, ...downloads])] } : step
  );
  return { ...plan, steps: [...first, ...others] };
}

/** Describes the direct or indirect dependency for which an instance must wait. The most distant one is the cause. */
function findWait(pass: PassState, instance: Instance): string | undefined {
  const { graph, instances } = pass.subject.state;
  const { outgoing } = wire(graph!.spec.clout, instances);
  // A replica may wait for its load balancer to drain it, so a load balancer must not wait for the turns of replicas.
  const { vertexes } = graph!.spec.clout;
  const { edges } = vertexes.get(instance.vertex)!;
  const replicated = edges.filter(targetsAllReplicas);
  const mayBalance = edges.some((edge) => hasType(edge, reservesType)) ||
    replicated.some(({ target }) =>
      durationMs(vertexes.get(target)?.properties.get("drain_timeout")) !== 0
    );
  const turns = replicated.length === 0 ? "remote" : mayBalance ? "none" : "all";
  const needed = new Set([instance]);
  for (const each of needed) {
    for (const link of outgoing.get(instanceKey(each)) ?? []) {
      if (isOrdering(link) && !leadsToDependentPod(graph!.spec.clout, link)) {
        needed.add(link.target);
      }
    }
  }
  const direct = new Set(
    outgoing.get(instanceKey(instance))?.filter(isOrdering).map(({ target }) => target),
  );
  for (const each of [...needed].slice(1).reverse()) {
    if (awaitsNetworkMove(pass, each)) continue;
    const why = whyUnfinished(pass, each, turns) ??
      (direct.has(each) ? undefined : whyUnready(pass, each, turns));
    if (why !== undefined) return `It waits for ${each.id}: ${lowerFirst(why.split("\n")[0])}`;
  }
}

/** A dependency, or a replica that is updated before it, may be waiting for its clients to move to a new network. */
function awaitsNetworkMove({ networkWaits }: PassState, dependency: Instance): boolean {
  const { node } = partsOfInstanceId(dependency.id);
  return networkWaits.keys().some((id) => partsOfInstanceId(id).node === node);
}

/** Describes the wait for a changed or new indirect dependency, which neither a start gate nor the order of the steps covers. */
function whyUnready(
  pass: PassState,
  dependency: Instance,
  turns: "all" | "none" | "remote",
): string | undefined {
  const { state } = pass.subject;
  const { changedIn, clout } = state.graph!.spec;
  const isAwaited = changedIn?.[dependency.id] !== undefined && dependency.want === "running" &&
    !dependency.onHold && !state.away.has(dependency.host) &&
    scheduleOf(clout.vertexes.get(dependency.vertex)) === undefined;
  if (!isAwaited) return undefined;
  const { node } = partsOfInstanceId(dependency.id);
  const hasReadyReplica = state.instances.some((each) =>
    each.want === "running" && partsOfInstanceId(each.id).node === node &&
    servingPhaseOf(state, each) === "ready"
  );
  if (hasReadyReplica && (turns === "none" || !hasPendingChange(state, dependency))) {
    return undefined;
  }
  pass.requeueAfter(statusPollMs);
  const { busy, outdated, why } = statusOfChange(state, dependency) ?? {};
  return busy ?? outdated ?? why ?? "It does not have the new version yet";
}

/** @param turns The turns of a rolling update that the dependent waits for. */
function whyUnfinished(
  pass: PassState,
  dependency: Instance,
  turns: "all" | "none" | "remote",
): string | undefined {
  const { context: { host }, records, subject: { state } } = pass;
  if (dependency.onHold || !hasPendingChange(state, dependency)) return undefined;
  const isJob = isOnceJob(state.graph!.spec.clout, dependency);
  if (dependency.host === host) {
    if (turns === "all" && !isJob) {
      pass.requeueAfter(statusPollMs);
      return "It does not have the new version yet";
    }
    // The plan orders the steps of other local programs.
    const { phase, why = "The job has not run yet" } = records.of(dependency.id).observation ?? {};
    return isJob && phase !== "ready" ? why : undefined;
  }
  if (state.away.has(dependency.host)) return isJob ? "Its host is down" : undefined;
  const status = statusOfChange(state, dependency);
  if (status === undefined) {
    pass.requeueAfter(statusPollMs);
    return "Its host has not reported the new version yet";
  }
  if (isJob) return status.busy ?? status.why ?? "The job has not run yet";
  return turns === "none" ? undefined : status.busy ?? status.outdated;
}
