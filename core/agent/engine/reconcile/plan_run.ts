/** Executes the plans of a pass, publishes progress, and waits until the started items are ready or have failed. */
import { type Problem, problem, ProblemError, toProblem, upperFirst } from "../../../base/mod.ts";
import {
  type HostPlan,
  isExistingUnit,
  isLongRunning,
  isWorkload,
  type Step,
  stepText,
} from "../../../plan/mod.ts";
import { formatRfc3339 } from "../../runtime/context/agent_context.ts";
import { leavingRecorder } from "../../services/data/leaving_recorder.ts";
import { hasNewestData } from "../../services/data/newest_data.ts";
import { removalKey } from "../../services/data/removed_data.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { stopsProgram } from "../../services/items/replica_clients.ts";
import { isOfScripts } from "../../services/state/edge_scripts.ts";
import { replicaIdOf } from "../../services/state/rolled_back.ts";
import { servingPhase } from "../../services/state/service_state.ts";
import { executePlan } from "../execute/execute_plan.ts";
import { type ExecutionResult, isStillRunning } from "../execute/execute.ts";
import type { InvalidationCause } from "../host_plan/plugin_results.ts";
import { writesRendered } from "../host_plan/rendered_files.ts";
import { passiveTypeOf } from "../host_plan/settled_responses.ts";
import { isDeferred } from "./blocked_starts.ts";
import { whyGateStaysClosed } from "./closed_gates.ts";
import { explainFailedReload, isReload } from "./failed_reload.ts";
import { isUnknown, reasonOf } from "./item_records.ts";
import { isServing } from "./observations.ts";
import { type InterimStatus, isReleased } from "./interim_status.ts";
import type { PassState } from "./pass_state.ts";
import { delayRestart, recordFailure, recordStart } from "./restarts/restarts.ts";
import { busyEveryMs } from "./rolling_update/rolling_update.ts";
import { skipDamaged } from "../../../store/mod.ts";

/** `checkStart` runs immediately before each start step, and throws if the item may not start. */
export function runPlan(
  pass: PassState,
  interimStatus: InterimStatus,
  plan: HostPlan,
  checkStart?: (item: string) => Promise<void>,
): Promise<ExecutionResult> {
  const { context, generation, memory, signal, subject: { state }, watch } = pass;
  pass.predicted.forget();
  const total = plan.steps.length;
  let done = 0;
  const isOpenPort = (id: string) => pass.item(id)?.item.properties.callers !== undefined;
  // With several firewalls, a port is open only after its last step.
  const stepsLeft = new Map(
    [...Map.groupBy(plan.steps, ({ item }) => item)].map(([id, steps]) => [id, steps.length]),
  );
  for (const id of pass.portsToOpen()) if (!stepsLeft.has(id)) interimStatus.follow(id, "start");
  const lastGated = new Map(
    plan.steps.flatMap(({ gate, item, key }) => gate ? [[`${item} ${gate}`, key]] : []),
  );
  // An idle or finished job and an adopted program need no gated step, but other hosts may wait for their statuses too.
  for (const { item } of pass.items) {
    const { id, properties, want } = item;
    const gate = want === "running" ? "start" : "stop";
    if (lastGated.has(`${id} ${gate}`)) continue;
    const isAdopted = gate === "start" && isExistingUnit(item) &&
      pass.previous(id)?.phase !== "ready";
    const hasEnded = gate === "stop" && !stepsLeft.has(id) && !pass.records.has(id, "held") &&
      pass.previous(id)?.phase === "ready";
    const isPlanned = isAdopted || isReleased(item) || hasEnded
      ? !plan.later.some((each) => each.item === id)
      : gate === "stop" && properties.job !== undefined && stepsLeft.has(id);
    if (isPlanned) interimStatus.follow(id, gate);
  }
  const recordLeaving = leavingRecorder(context.own, state.ref);
  const steps = pass.drainer.withSeparateStops(plan.steps).map((it) => namingReplica(pass, it));
  return executePlan(context, state.ref, { ...plan, steps }, {
    items: pass.items.map(({ item }) => item),
    before: async (step) => {
      const drainsLate = stopsProgram(step) &&
        (pass.retriesUpdate(step.item) || pass.drainer.isLastOfSite(step.item));
      if (drainsLate) await requireDrain(pass, step);
      const replica = pass.item(step.item)?.removedWith ?? step.item;
      await pass.drainer.awaitIdle({ ...step, item: replica }, signal);
      await pass.fenced.admit(step);
      memory.scriptRetries.requireDue(state, step, (delayMs) => pass.requeueAfter(delayMs));
      if (step.gate === "start") await checkStart?.(step.item);
      await recordLeaving(step);
      if (isRequestedChange(pass, step.item) || await followsRollback(pass, step)) {
        memory.uptimeChecks.begin(step.item, pass.rollingUpdate.request);
      }
      if (step.gate === "start" && !pass.isRestart(step.item) || isReload(step)) {
        await memory.logs.begin(step);
      }
    },
    after: (step) => {
      watch.touch(step.item);
      pass.drainer.recordStep(step, writesRendered(step, pass.items));
      if (step.gate === "start") recordStart(pass, step.item);
      // An instance is not up to date after a script that precedes its restart.
      if (lastGated.get(`${step.item} ${step.gate}`) === step.key && !isOpenPort(step.item)) {
        interimStatus.follow(step.item, step.gate!);
      }
    },
    requester: ({ item }) => ({
      isRemoval: pass.items.some((each) => each.item.id === item && each.item.want === "absent"),
      progress: { generation, done, total },
    }),
    setAsideFacts: (item) => ({
      wasNewest: hasNewestData(state, context.host, item),
      removal: removalKey(state, context.host, item),
    }),
    explain: (step, error) =>
      isOfScripts(step.item)
        ? memory.scriptRetries.onError(state, pass.item(step.item)?.item, step, error)
        : (isReload(step) ? explainFailedReload : explainFailedStart)(pass, step, error),
    gate: async (gate, items, signal, { item }) =>
      await whyGateStaysClosed(pass, gate, items) ??
        await watch.wait(gate, items, signal, pass.item(item)?.pod?.id),
    report: (step, outcome) => {
      const { item, key } = step;
      context.pluginResults.invalidate(causeOfStep(pass.item(item)), state.ref);
      if (outcome.kind === "done") {
        done++;
        stepsLeft.set(item, stepsLeft.get(item)! - 1);
        if (stepsLeft.get(item) === 0 && isOpenPort(item)) interimStatus.follow(item, "start");
        if (isReload(step)) {
          interimStatus.acknowledgeDrains(steps.filter((each) => stepsLeft.get(each.item)! > 0));
        }
      }
      const isPostponed = outcome.kind === "skipped" && isWaitingFor(outcome);
      if (isPostponed && step.gate === "start") {
        interimStatus.postpone(item, (outcome.problem.cause ?? outcome.problem).what);
      }
      // Do not report a running background command, or the steps that wait for it, in every pass.
      if (outcome.kind === "begun" || isPostponed) return;
      const at = formatRfc3339(context.clock.nowMs());
      const details = outcome.kind === "done"
        ? { message: stepText(step) }
        : { message: outcome.problem.what, problem: outcome.problem };
      pass.publishProgress({ at, kind: "step", item, step: key, ...details, done, total });
    },
  }, signal).finally(() => {
    memory.lastPlanAtMs = context.clock.nowMs();
  });
}

/** A plugin names a surge replica by its own id, but a release's progress shows only the replica that it replaces. */
function namingReplica({ subject }: PassState, step: Step): Step {
  const replica = replicaIdOf(subject.state, step.item);
  return replica === step.item
    ? step
    : { ...step, why: `${step.why} for the update of ${replica}` };
}

function causeOfStep(built: BuiltItem | undefined): InvalidationCause {
  if (built === undefined || built.item.operations) return "step";
  const passive = passiveTypeOf(built);
  const isContained = isWorkload(built.item) || passive !== undefined && !passive.changesHost;
  return isContained ? { item: built.item.name } : "step";
}

/** Starts the drain of a replica that a step would stop, and throws so that a later pass runs the step. */
async function requireDrain(pass: PassState, step: Step): Promise<void> {
  const used = (await pass.drainer.stillUsed([step], (id) => pass.isReady(id), true)).get(
    step.item,
  );
  if (used === undefined) return;
  pass.requeueAfter(0);
  throw new ProblemError(
    problem("AGENT_STEP_LASTS", { severity: "warning", what: upperFirst(used.why) }),
  );
}

/** Whether an item's steps apply a requested change or create a new instance, as opposed to repairing an instance. */
function isRequestedChange(pass: PassState, id: string): boolean {
  const item = pass.item(id)?.item;
  if (item?.want !== "running" || item.kind !== "instance" && !isOfScripts(id)) return false;
  const previous = pass.previous(id);
  if (previous === undefined || previous.epoch < item.epoch) return true;
  if (isOfScripts(id)) {
    return !pass.isKnown(id) || previous.outdated !== undefined || previous.phase === "pending";
  }
  // A new instance that has waited for a dependency.
  if (previous.phase === "pending" && previous.busy !== undefined) return true;
  // Use only the last status, because the agent may have stopped the instance and then crashed.
  if (pass.subject.previousStatus?.acted !== pass.generation) {
    return isServing(servingPhase(previous));
  }
  return pass.serves(id) && previous.outdated !== undefined;
}

/** Whether a step starts the next version of the instance whose failure has caused the preceding rollback. */
async function followsRollback(pass: PassState, { gate, item }: Step): Promise<boolean> {
  const { graph, ref } = pass.subject.state;
  const { previous } = graph!.spec;
  if (gate !== "start" || previous === undefined || pass.isKnown(item)) return false;
  const request = await pass.context.store.asked(ref).at(previous).catch(skipDamaged);
  return request?.spec.rolledBack?.item === replicaIdOf(pass.subject.state, item);
}

/**
 * Replaces the error of a failed start with the item's state and log, which explain more. Returns `undefined` if the
 * service manager is restarting the item, so that the normal readiness wait handles the failure.
 */
async function explainFailedStart({ watch }: PassState, step: Step, error: unknown) {
  if (step.gate !== "start" || isStillRunning(error)) return error;
  const observation = (await watch.observe([step.item]).catch(() => undefined))?.get(step.item);
  if (observation?.phase === "starting" && Number(observation.attributes.restarts) > 0) return;
  if (observation?.phase !== "failed") return error;
  const failure = await watch.failed(step.item, observation);
  return new ProblemError({ ...failure, cause: toProblem(error, step.why) });
}

/** Records the failed steps, and waits until the started items are ready or have failed. */
export async function settlePlan(pass: PassState, plan: HostPlan, result: ExecutionResult) {
  const { records } = pass;
  const { outcomes } = result;
  for (const { item, key } of plan.steps) {
    const outcome = outcomes.get(key)!;
    if (outcome.kind === "failed") pass.block(item, outcome.problem);
    else if (outcome.kind === "skipped" && !records.has(item, "held")) {
      const cause = outcome.problem.cause ?? outcome.problem;
      records.of(item).waiting = records.of(item).held = reasonOf(cause);
      if (cause.code === "AGENT_STEP_LASTS") markBusy(pass, item, cause);
      if (isUnknown(cause)) pass.holdUnknown(item, cause);
    }
  }
  // Keep the dependencies of instances that failed to stop, so that a port in use is not given to another service.
  const running = plan.steps.filter(({ gate, key }) =>
    gate === "stop" && outcomes.get(key)!.kind !== "done"
  );
  const kept = new Map(running.map(({ item }) => [item, records.of(item).held!]));
  pass.hold(pass.rollingUpdate.withUsed(kept), pass.items);
  await releaseRemoved(pass, plan, result);
  // The steps may only have prepared the item: a long-running command, as with OpenTofu's plan before its apply, or the scripts and
  // the agent's own steps for an item whose plugin has deferred the start.
  const hasMoreSteps = (id: string) => {
    const { answer } = records.of(id);
    return isDeferred(plan, id, answer) ||
      answer?.again === true && plan.steps.some((each) => each.item === id && isLongRunning(each));
  };
  const changed = pass.items.map(({ item }) => item).filter(({ id, want }) =>
    want === "running" && pass.watch.touched().includes(id) && !records.has(id, "held") &&
    !hasMoreSteps(id)
  );
  // Nobody waits for a job, but its observation from before the steps is outdated too.
  const started = changed.filter(({ properties }) => properties.job === undefined);
  // A port's firewall unit restarts if the list of client hosts changes.
  const reopened = pass.portsToOpen();
  for (const { id } of started) {
    const hadExited = records.has(id, "hasBegun") && !records.has(id, "isRewritten") &&
      pass.wasUpToDate(id) && !reopened.has(id);
    if (records.has(id, "restartedAfterChecks") || hadExited) records.of(id).isRestarting = true;
  }
  await Promise.all(
    started.map(({ id }) => awaitReady(pass, id, incompletePod(pass, id, started))),
  );
  // This pass observes and plans the started items again, so their unit changes need no further pass, unless an item is blocked.
  const isPlannedAgain = [...outcomes.values()].some(({ kind }) => kind === "done");
  if (isPlannedAgain && !records.hasAny("problem", "held", "outdated")) {
    for (const { name } of started) pass.memory.changedUnits.delete(name);
  }
  await pass.observe(changed.map(({ id }) => id), { isAfterWait: true });
}

/** Marks an item as waiting for a background command. A serving instance keeps running meanwhile. */
export function markBusy(pass: PassState, id: string, cause: Problem): void {
  pass.records.of(id).busy = cause.what;
  if (pass.serves(id)) pass.records.of(id).outdated = reasonOf(cause);
  pass.requeueAfter(busyEveryMs);
}

/** Updates the ledger after successful removal steps, with the resources that the plugin said would remain. */
export async function releaseRemoved(pass: PassState, plan: HostPlan, result: ExecutionResult) {
  const { context: { hooks, own }, subject: { state: { ref } } } = pass;
  const byItem = Map.groupBy(plan.steps, ({ item }) => item);
  const removed = pass.items.flatMap(({ item: { id: item, want } }) => {
    const isDone = byItem.get(item)?.every(({ key }) => result.outcomes.get(key)?.kind === "done");
    const resources = pass.records.of(item).answer?.owned;
    const isComplete = !plan.later.some((each) =>
      each.item === item && each.code === "PLAN_STEP_CYCLE"
    );
    return want === "absent" && isDone && resources && isComplete ? [{ item, resources }] : [];
  });
  const released = removed.filter(({ resources }) => resources.length === 0);
  await hooks.run("beforeRelease", ref, released.map(({ item }) => item));
  await own.ledger.set(ref, removed);
}

/** Returns an item's pod, or the item itself if it is a pod, if a member does not run in that pod yet, and starts later. */
function incompletePod(
  { items, records }: PassState,
  id: string,
  started: readonly { readonly id: string }[],
): string | undefined {
  const own = items.find(({ item }) => item.id === id)?.pod?.id ?? id;
  const isIncomplete = items.some(({ item, pod }) =>
    pod?.id === own && item.want === "running" && item.properties.job === undefined &&
    (records.of(item.id).observation?.phase !== "ready" || records.has(item.id, "held")) &&
    !started.some(({ id }) => id === item.id)
  );
  return isIncomplete ? own : undefined;
}

async function awaitReady(pass: PassState, id: string, uncheckedPod?: string): Promise<void> {
  const failure = await pass.watch.wait("start", [id], pass.signal, uncheckedPod);
  const record = pass.records.of(id);
  if (record.isRestarting) {
    record.isRestarting = false;
    const count = pass.memory.backoff.restarted(id, pass.context.clock.monotonicMs());
    const failures = record.restartedAfterChecks;
    const data = { count, ...(failures !== undefined && { failures }) };
    await pass.record({ item: id, type: "restarted", data });
  }
  // The next round plans the steps that the item still needs.
  if (failure === undefined || failure.code === "AGENT_STEP_LASTS") return;
  if (isUnknown(failure)) return pass.holdUnknown(id, failure);
  record.held = reasonOf(failure);
  delayRestart(pass, id);
  recordFailure(pass, id, failure);
  record.isRestarting = false;
}

function isWaitingFor({ problem }: { readonly problem: Problem }): boolean {
  return (problem.cause ?? problem).code === "AGENT_STEP_LASTS";
}
