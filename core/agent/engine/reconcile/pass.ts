import { type Problem, problem, ProblemError, sameJson } from "../../../base/mod.ts";
import type { HostPlan, Instance, Step } from "../../../plan/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { waitingForStopped } from "../../services/items/waiting_for_stopped.ts";
import { hasPodmanHealth, podmanHealthPollMs } from "../../services/state/podman_health.ts";
import type { PluginResponses } from "../host_plan/plugin_responses.ts";
import { updateLeavingClients } from "./draining/leaving_clients.ts";
import { withEarlySteps } from "./early_steps.ts";
import { isPartOf, isUnknown, type ItemRecord, reasonOf } from "./item_records.ts";
import { isServing } from "./observations.ts";
import { InterimStatus } from "./interim_status.ts";
import { planRollingUpdate, planRound, startedBy } from "./pass_planner.ts";
import { forgetLostResources, reportPass } from "./pass_report.ts";
import type { PassState } from "./pass_state.ts";
import type { PassResult } from "./pass_types.ts";
import { markBusy, releaseRemoved, runPlan, settlePlan } from "./plan_run.ts";
import { delayRestart, markUnhealthy, recordFailure } from "./restarts/restarts.ts";
import { holdForDependencies, withDownloadsFirst } from "./release_order.ts";
import { recordRepairs } from "./repair_events.ts";

/** The delay before repeating a pass during which the service changed. */
const changedRetryMs = 1_000;

/** How often to check whether a port can be closed to a former client host, in case its notification is lost. */
const leavingPollMs = 15_000;

/** The maximum number of planning rounds in a pass. Later rounds use values that earlier steps have produced. */
const roundsMax = 8;

/** One reconcile pass over the instances of a service on this host: observe, plan, execute, wait and report. */
export async function runPass(pass: PassState): Promise<PassResult> {
  const { context, generation, memory, records, subject } = pass;
  const interimStatus = new InterimStatus(pass);
  pass.hooks.all.push(...await context.hooks.run("forPass", subject.state));
  restoreFromStatus(pass);
  pass.hooks.call("onSnapshot", subject.snapshot);
  const results = await pass.hooks.run("beforeObserve", () => pass.snapshot(), pass.signal);
  for (const { item, problem, isHeld } of results.flat()) {
    if (isHeld) pass.block(item, problem);
    else records.of(item).problem = problem;
  }
  await observeExisting(pass);
  await scheduleJobs(pass);
  holdUnprepared(pass);
  await beforeStart(pass, (id) => {
    const phase = records.of(id).observation?.phase;
    return phase !== undefined && phase !== "pending" && phase !== "absent";
  });
  await provideFiles(pass);
  holdForDependencies(pass);
  markUnhealthy(pass);
  interimStatus.followBootedItems();
  let round = await runRound(pass, interimStatus);
  for (let count = 1; count < roundsMax && !round.isDone; count++) {
    round = await runRound(pass, interimStatus);
  }
  await updateLeavingClients(pass);
  const hasInterimStatus = await interimStatus.settle();
  if (pass.signal.aborted) return { generation, problems: [] };
  const { steps } = round.plan;
  if (!round.isDone) reportEndlessSteps(pass, steps);
  else if (steps.length === 0) {
    for (const built of pass.items) {
      const record = records.of(built.item.id);
      record.problem ??= stuckRemovalProblem(built, record, context.options.hostName);
    }
  }
  const unobserved = pass.items.filter(({ item }) =>
    item.want !== "absent" && !records.has(item.id, "observation")
  );
  await pass.observe(unobserved.map(({ item }) => item.id));
  await removeFiles(pass, round.plan);
  await pass.hooks.run("afterPass");
  const { clout, ref } = pass.subject.snapshot;
  await context.hooks.run("afterItems", ref, pass.items.map(({ item }) => item), clout);
  const report = await reportPass(pass, steps, hasInterimStatus);
  const busy = records.all("busy");
  if (pass.isWaitingForTurn) {
    const hasActed = pass.watch.touched().some((id) => !busy.has(id));
    memory.idlePolls = hasActed ? 0 : memory.idlePolls + 1;
    pass.requeueAfter(pass.rollingUpdate.requeueAfterMs({ hasActed, isBusy: busy.size > 0 }));
  }
  for (const { item, leaving } of pass.items) {
    if (leaving) pass.requeueAfter(leavingPollMs);
    if (hasPodmanHealth(item.id, pass.attributes)) pass.requeueAfter(podmanHealthPollMs);
  }
  for (const delayMs of memory.hooks.call("requeueAfterMs")) pass.requeueAfter(delayMs);
  return { ...report, generation, requeueAfterMs: pass.requeueAfterMs, isBusy: busy.size > 0 };
}

/**
 * Stops instances that must not run on this host after it was offline, and changes nothing else. The next pass writes the
 * status. An instance that is waiting for its successor keeps running.
 */
export async function stopForbidden(pass: PassState, forbidden: readonly Instance[]) {
  const interimStatus = new InterimStatus(pass);
  const snapshot = await pass.snapshot();
  pass.update(snapshot);
  const held = {
    code: "WAIT_OTHERS",
    why: "the agent first stops the instances that must not run on this host",
  } as const;
  for (const { item } of pass.items) {
    const mustStop = item.want !== "running" && forbidden.some(({ id }) => isPartOf(item.id, id));
    if (!mustStop) pass.records.of(item.id).held = held;
  }
  const { plan, items, answers } = await planRollingUpdate(pass, snapshot);
  pass.update(snapshot, items);
  for (const [id, response] of answers.responses) pass.records.of(id).answer = response;
  if (plan.steps.length > 0 && !pass.signal.aborted) {
    // A late interim status would overwrite the status of the next pass.
    const result = await runPlan(pass, interimStatus, plan).finally(() => interimStatus.settle());
    await releaseRemoved(pass, plan, result);
  }
  const unknown = answers.problems.values().find(isUnknown);
  if (unknown) throw new ProblemError(unknown);
}

/** Restores the restart counts and minimum-uptime checks from this host's last status. */
function restoreFromStatus(pass: PassState): void {
  const { context, generation, memory: { crashLoops, uptimeChecks }, subject, rollingUpdate } =
    pass;
  const nowMs = context.clock.monotonicMs();
  // The previous agent process may have changed instances and crashed before it wrote the status.
  const mayHaveChanged = uptimeChecks.isNew && subject.previousStatus?.acted !== generation;
  uptimeChecks.isNew = false;
  for (const { id, phase, trial, restarts } of subject.previousStatus?.items ?? []) {
    if (restarts !== undefined) crashLoops.resume(id, restarts);
    if (trial === rollingUpdate.request) uptimeChecks.resume(id, trial, nowMs);
    else if (mayHaveChanged && isServing(phase)) uptimeChecks.begin(id, rollingUpdate.request);
  }
}

/** Observes the existing items, and applies the restart backoff to items that have exited. */
async function observeExisting(pass: PassState): Promise<void> {
  pass.update(await pass.snapshot());
  const reported = new Set(pass.subject.previousStatus?.items.map((each) => each.id));
  const existing = pass.items.map(({ item }) => item).filter(({ id, owned, want }) =>
    want === "running" && (owned.length > 0 || reported.has(id))
  );
  await pass.observe(existing.map(({ id }) => id));
  await forgetLostResources(pass);
  const idle = waitingForStopped(pass.items, pass.subject.snapshot.instances);
  await Promise.all(existing.map(async ({ id, kind, owned, properties }) => {
    const { observation } = pass.records.of(id);
    // A relationship without resources on this host cannot have exited, and jobs have their own retry policy.
    if (kind === "edge" && owned.length === 0 || properties.job !== undefined) return;
    if (!pass.isKnown(id) || observation === undefined || idle.has(id)) return;
    const isHeld = observation.phase === "failed" && delayRestart(pass, id);
    if (isHeld || pass.memory.crashLoops.isLooping(id, pass.context.clock.monotonicMs())) {
      recordFailure(pass, id, await pass.watch.failed(id, observation));
    }
  }));
}

/** Lets the jobs feature decide which jobs to run, based on the observations. */
async function scheduleJobs(pass: PassState): Promise<void> {
  const { memory: { hooks }, records } = pass;
  const statusOf = (id: string) => hooks.first("jobStatus", id);
  const hasJobs = pass.items.some(({ item }) => item.properties.job !== undefined);
  if (!hasJobs && !hooks.first("jobOrders")?.size) return;
  const snapshot = await pass.snapshot();
  pass.update(snapshot);
  const observed = pass.items.map(({ item }) => item.id).filter((id) =>
    records.has(id, "observation")
  );
  const before = new Map(observed.map((id) => [id, statusOf(id)]));
  for (const delayMs of await hooks.run("afterObserve", snapshot, pass.items)) {
    pass.requeueAfter(delayMs);
  }
  await pass.observe(observed.filter((id) => !sameJson(before.get(id), statusOf(id))));
  for (const id of observed) {
    const { observation } = records.of(id);
    if (observation === undefined || statusOf(id)?.phase !== "failed") continue;
    records.of(id).problem = await pass.watch.failed(id, observation);
  }
}

/** Holds items whose preparation (an image pull, for example) is still running or has failed. */
function holdUnprepared(pass: PassState): void {
  for (const [id, cause] of pass.subject.waiting ?? []) {
    pass.memory.uptimeChecks.begin(id, pass.rollingUpdate.request);
    pass.records.of(id).held = reasonOf(cause);
    if (cause.code === "AGENT_STEP_LASTS") markBusy(pass, id, cause);
    else pass.records.of(id).problem = cause;
  }
}

async function beforeStart(pass: PassState, isIncluded: (id: string) => boolean): Promise<void> {
  const ids = new Set(pass.items.map(({ item }) => item.id).filter(isIncluded));
  await pass.hooks.run("beforeStart", ids, pass.pathOf);
}

/** Plans and executes one round of steps. `isDone` is true if no further round is needed. */
async function runRound(pass: PassState, interimStatus: InterimStatus) {
  const snapshot = await pass.snapshot();
  const { items, answers, plan: unblocked } = await planRound(pass, snapshot);
  const plan = withDownloadsFirst(pass, await withEarlySteps(pass, snapshot, unblocked));
  pass.update(snapshot, items);
  recordAnswers(pass, plan, answers);
  if (plan.steps.length === 0 || pass.signal.aborted) return { plan, isDone: true };
  if (await holdUnrecorded(pass, plan)) return { plan, isDone: false };
  const starting = startedBy(plan);
  await beforeStart(pass, (id) => starting.has(id));
  if ((await pass.hooks.run("isOutdated", starting)).includes(true)) {
    pass.requeueAfter(changedRetryMs);
    return { plan, isDone: true };
  }
  if (pass.drainer.hasNewDrains()) await interimStatus.publishDraining();
  await recordRepairs(pass, plan);
  // Check immediately before each start, because a disk can be unmounted while the start waits for earlier steps.
  const result = await runPlan(pass, interimStatus, plan, async (item) => {
    const problem = (await pass.hooks.run("checkStart", item, pass.pathOf)).find(Boolean);
    if (problem !== undefined) throw new ProblemError(problem);
  });
  await settlePlan(pass, plan, result);
  return { plan, isDone: ![...result.outcomes.values()].some((each) => each.kind === "done") };
}

/**
 * Holds new items that cannot be added to the last-applied record (on a full disk, for example), because they could never
 * be removed. Returns true if the plan has steps for these items and must be recomputed.
 */
async function holdUnrecorded(pass: PassState, plan: HostPlan): Promise<boolean> {
  const unrecorded = await pass.subject.recordNew?.(pass.items);
  let isOutdated = false;
  for (const { item: { id, want } } of pass.items) {
    const problem = unrecorded?.get(id);
    if (problem === undefined || want === "absent" || pass.records.has(id, "held")) continue;
    pass.block(id, problem);
    isOutdated ||= plan.steps.some(({ item }) => item === id);
  }
  return isOutdated;
}

function recordAnswers(pass: PassState, plan: HostPlan, answers: PluginResponses): void {
  const { records } = pass;
  for (const [id, each] of answers.problems) {
    if (isUnknown(each)) pass.holdUnknown(id, each);
    else records.of(id).problem = each;
  }
  records.clear("waiting");
  for (const { item, why, code = "WAIT_PLUGIN" } of plan.later) {
    if (!records.has(item, "held")) records.of(item).waiting = { code, why };
    // Without the problem, an item whose steps were omitted would count as up to date, or as removed.
    if (code === "PLAN_STEP_CYCLE") {
      records.of(item).problem = plan.problems.find((each) => each.code === code);
    }
  }
  for (const [id, response] of answers.responses) {
    records.of(id).answer = response;
    if (typeof response.again === "object") pass.requeueAfter(response.again.afterMs);
  }
  for (const { item, problem } of pass.items) {
    if (problem === undefined) continue;
    const found = plan.problems.find((each) => each.where?.subject === item.id);
    if (found) records.of(item.id).problem = found;
  }
}

function reportEndlessSteps({ context, records }: PassState, steps: readonly Step[]): void {
  for (const id of new Set(steps.map(({ item }) => item))) {
    records.of(id).problem = problem("AGENT_NEVER_DONE", {
      what: `Instance "${id}" is not up to date after ${roundsMax} rounds of steps`,
      where: { host: context.options.hostName, subject: id },
      why: "Its plugin keeps returning more steps",
      fix: "Report this to the plugin's author",
    });
  }
}

/** Returns a problem if a plugin neither removes an item nor reports it absent, which would block deletion forever. */
function stuckRemovalProblem(
  { item, plugin, leaving }: BuiltItem,
  { answer, busy, held, outdated, problem: known, waiting }: ItemRecord,
  host: string,
): Problem | undefined {
  if (item.want !== "absent" || answer === undefined || leaving) return undefined;
  if (answer.again || busy || held || known || outdated || waiting) return undefined;
  const { owned = [], phase = "absent" } = answer;
  if (phase === "absent" && owned.length === 0) return undefined;
  const { name } = plugin.manifest;
  return problem("AGENT_NEVER_DONE", {
    what: `Plugin "${name}" does not finish the removal of "${item.id}"`,
    where: { host, subject: item.id },
    why: `The plugin returns no more steps, but reports that the phase is "${phase}"${
      owned.length > 0 ? ` and that "${item.id}" still owns ${owned.join(", ")}` : ""
    }`,
    fix:
      `Report this to the plugin's author: the last response to "remove" must have the phase "absent" and no owned resources`,
  });
}

/** Creates the secret files, certificates and sockets of instances. An instance is held if that fails. */
async function provideFiles(pass: PassState): Promise<void> {
  const items = pass.items.filter(({ item: { kind, want } }) =>
    kind === "instance" && want !== "absent"
  );
  const results = await pass.context.hooks.run("provideFiles", items, pass.subject.state);
  // If several features have a problem with an item, the first feature's problem is reported.
  for (const { problems, requeueAfterMs } of results.toReversed()) {
    pass.requeueAfter(requeueAfterMs);
    for (const [id, problem] of problems) pass.block(id, problem);
  }
}

/** Removes the secret files, certificates and sockets of removed instances, after the instances have stopped. */
async function removeFiles(pass: PassState, plan: HostPlan): Promise<void> {
  const busy = new Set(plan.steps.map(({ item }) => item));
  const items = pass.items.map(({ item }) => item);
  const staying = new Set(items.filter(({ want }) => want !== "absent").map(({ name }) => name));
  const gone = items.filter(({ id, kind, want, name }) =>
    kind === "instance" && want === "absent" && !staying.has(name) && !busy.has(id) &&
    pass.records.has(id, "answer") && !pass.records.has(id, "held")
  );
  for (const problems of (await pass.context.hooks.run("releaseFiles", gone)).toReversed()) {
    for (const [id, problem] of problems) pass.records.of(id).problem = problem;
  }
}
