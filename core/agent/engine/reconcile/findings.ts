/** Determines the status of each item at the end of a pass. */
import {
  asClause,
  type JsonObject,
  lowerFirst,
  message,
  messageOf,
  type Problem,
  withParts,
} from "../../../base/mod.ts";
import type { EndSpec } from "../../../store/mod.ts";
import { runningPhases } from "../../services/state/current_status.ts";
import { isOfScripts } from "../../services/state/edge_scripts.ts";
import { servingPhase } from "../../services/state/service_state.ts";
import { replicasAwaitingServers } from "../../services/state/surge_progress.ts";
import { withoutNode } from "../host_plan/released.ts";
import { type Finding, type Findings, isServing } from "./observations.ts";
import type { PassState } from "./pass_state.ts";
import { keepsEarlierEffect } from "./rolling_update/script_turns.ts";
import { hasPendingMigration } from "../../services/state/pending_changes.ts";
import { beginTakeoverChecks, findClosedSite } from "./rolling_update/closed_sites.ts";
import { findingOfUnknown } from "./unknown_state.ts";

/** The delay before retrying a configuration update that failed. */
const staleRetryMs = 30_000;
/** The poll interval for a server's update, in case its notification is lost. */
const serverPollMs = 2_000;
/** No event reports that a program has begun to listen. */
const closedSitePollMs = 1_000;

export async function collectFindings(pass: PassState): Promise<Findings> {
  const findings = new Map<string, Finding>();
  beginTakeoverChecks(pass);
  const awaiting = replicasAwaitingServers(pass.subject.state, pass.context.host);
  if (awaiting.size > 0) pass.requeueAfter(serverPollMs);
  await Promise.all(pass.items.map(async ({ item: { id, want } }) => {
    const record = pass.records.of(id);
    const unknown = record.problem ? undefined : record.unknown;
    if (!unknown) pass.memory.unknownSince.delete(id);
    const finding = unknown
      ? await findingOfUnknown(pass, id, unknown)
      : await findingOf(pass, id, want === "absent");
    const { request } = pass.rollingUpdate;
    const trial = !unknown
      ? pendingUptimeCheck(pass, id, finding)
      : pass.memory.uptimeChecks.isPending(id, request)
      ? request
      : undefined;
    const busy = finding.busy ?? record.busy;
    const hasFailedScript = isOfScripts(id) && finding.phase === "failed";
    // Attributes are not redacted, because other instances use their values.
    const { attributes, ...reported } = want === "stopped" && !unknown && !hasFailedScript
      ? asStopped(finding)
      : finding;
    const awaitsServer = awaiting.has(id) || undefined;
    findings.set(id, {
      ...pass.redact({ ...reported, busy }),
      attributes,
      trial,
      awaitsServer,
      restarts: pass.memory.crashLoops.restarts(id),
    });
  }));
  return findings;
}

async function findingOf(pass: PassState, id: string, isRemoval: boolean): Promise<Finding> {
  const attributes = pass.attributes.get(id) ?? {};
  const { answer, busy, held, idle, observation, outdated, problem, waiting } = pass.records.of(id);
  if (problem) {
    const serves = await isOldVersionServing(pass, id) || undefined;
    return { ...findingOfProblem(problem), end: exitOf(pass, id), serves, attributes };
  }
  if (isRemoval) {
    if (!outdated) {
      return blockedRemoval(pass, id) ?? { phase: answer?.phase ?? "absent", attributes };
    }
    // Use the previous status, because the current attributes under this id may belong to the successor on another host.
    const previous = pass.previous(id);
    const phase = previous?.phase === "degraded" ? "degraded" : "ready";
    return { phase, attributes: previous?.attributes ?? {}, outdated: outdated.why };
  }
  if (idle !== undefined) return { phase: "pending", ...idle, attributes };
  if (held && pass.item(id)?.item.want === "running" && keepsEarlierEffect(pass, id)) {
    const isChanged = outdated !== undefined || observation?.phase !== "ready";
    if (isChanged) return { phase: "ready", attributes, outdated: held.why };
  }
  const waits = waiting ?? held;
  // If a background command is preparing the new version, a failure belongs to the old version.
  if (observation === undefined || observation.phase === "failed" && busy) {
    return { phase: "pending", ...waits, attributes };
  }
  const { phase, why, fix, parts, runs } = observation;
  if (phase === "ready") return await findingOfReady(pass, id, attributes);
  // An instance whose node was removed keeps running until its replacement is prepared, and may hold the resource.
  const user = phase === "failed" && !runs
    ? withoutNode(pass.items).find(({ item }) => blockedRemoval(pass, item.id))
    : undefined;
  if (user !== undefined) {
    const why = `${user.item.id} may use it until it is replaced`;
    return { phase: "pending", code: "WAIT_USED", why, attributes };
  }
  const hasFix = phase === "degraded" || phase === "stopped";
  const ofPlugin = why === undefined
    ? undefined
    : { code: "WAIT_PLUGIN" as const, why, ...(hasFix && { fix, parts }) };
  // For a pending item, the wait reason is more useful than the plugin's "not started".
  return { phase, ...(phase === "pending" ? waits ?? ofPlugin : ofPlugin ?? waits), attributes };
}

export function findingOfProblem(problem: Problem): Finding {
  const { code, what } = problem;
  const cause = messageOf(problem, "why");
  const why = cause ? message(what, ": ", asClause(cause)) : what;
  return withParts({ phase: "failed", why, code, fix: messageOf(problem, "fix"), attributes: {} });
}

/** Whether a failed update, such as a failed pull or build, has left the old process running and healthy. */
async function isOldVersionServing(pass: PassState, id: string): Promise<boolean> {
  const pid = pass.previous(id)?.attributes.pid;
  if (pid === undefined || pass.wasUpToDate(id) || !pass.isReady(id)) return false;
  // The failed step may have stopped the process after the last observation.
  const observation = (await pass.watch.observe([id]).catch(() => undefined))?.get(id);
  if (observation?.phase !== "ready" || observation.attributes.pid !== pid) return false;
  return (await pass.watch.health.checkResult(id, pass.signal))?.ok ?? true;
}

/** Checks the configuration, the crash history and the health of an item that its plugin reports as ready. */
async function findingOfReady(
  pass: PassState,
  id: string,
  attributes: JsonObject,
): Promise<Finding> {
  const { context: { clock }, memory: { crashLoops } } = pass;
  const stale = staleConfiguration(pass, id);
  if (stale !== undefined) {
    pass.requeueAfter(staleRetryMs);
    return { phase: "degraded", ...stale, attributes };
  }
  const recoveredInMs = crashLoops.recoveredInMs(id, clock.monotonicMs());
  if (recoveredInMs > 0) {
    pass.requeueAfter(recoveredInMs);
    const why = crashLoops.describeExits(id);
    return { phase: "starting", ...(why && { code: "WAIT_READY" as const, why }), attributes };
  }
  const outdated = pass.records.of(id).outdated?.why;
  const verdict = await pass.watch.health.checkResult(id, pass.signal);
  const failure = outdated === undefined ? pass.watch.health.changedCheckFailure(id) : undefined;
  if (failure !== undefined) {
    pass.records.of(id).failsChangedCheck = true;
    pass.requeueAfter(pass.watch.health.checkOf(id)?.intervalMs);
    return { phase: "ready", attributes, outdated: `the changed health check fails: ${failure}` };
  }
  if (verdict === undefined || verdict.ok) {
    const isUpdated = outdated === undefined && !pass.records.has(id, "held");
    const closed = isUpdated ? await findClosedSite(pass, id) : undefined;
    if (closed === undefined) return { phase: "ready", attributes, outdated };
    pass.records.of(id).closedSite = closed;
    pass.requeueAfter(closedSitePollMs);
    // A program that has not restarted keeps serving its other sites and its clients.
    const previous = pass.previous(id);
    if (
      previous?.phase === "ready" && attributes.pid !== undefined &&
      previous.attributes.pid === attributes.pid
    ) {
      pass.records.of(id).failsChangedCheck = true;
      return { phase: "ready", attributes, outdated: closed.why };
    }
    return { phase: "starting", why: closed.why, code: "WAIT_READY", attributes };
  }
  const before = servingPhase(pass.previous(id));
  // An unhealthy replica does not have to wait for its turn in the rolling update.
  if (outdated !== undefined && before === "ready") pass.requeueAfter(0);
  const why = `its health check failed: ${verdict.detail}`;
  const phase = isServing(before) ? "degraded" : "starting";
  return { phase, why, code: "AGENT_UNHEALTHY", attributes, outdated };
}

/** Returns the previous status of an item whose removal is blocked, or `undefined` if the removal has begun. */
function blockedRemoval(pass: PassState, id: string): Finding | undefined {
  const { answer, held, waiting } = pass.records.of(id);
  const reason = waiting ?? (answer && held);
  const previous = pass.previous(id);
  if (!reason || !previous || pass.watch.touched().includes(id)) return undefined;
  const { phase, attributes } = previous;
  return { phase: phase as Finding["phase"], attributes, outdated: reason.why };
}

/**
 * Returns why the configuration of a running instance cannot be updated, or `undefined` if it can. Such an instance is
 * degraded: a proxy, for example, keeps sending requests to replicas that have moved.
 */
function staleConfiguration(
  { context, items, records, subject: { snapshot } }: PassState,
  id: string,
): Pick<Finding, "why" | "code" | "fix" | "parts"> | undefined {
  const { waiting } = records.of(id);
  if (waiting?.code !== "WAIT_VALUE") return undefined;
  const instance = snapshot.instances.find((each) => each.id === id && each.host === context.host);
  const edges = (instance && snapshot.clout.vertexes.get(instance.vertex)?.edges) ?? [];
  const problem = snapshot.remote?.problems.find(({ where }) =>
    edges.some(({ target }) => target === where?.subject)
  );
  const prefix = "its configuration cannot be updated";
  if (problem !== undefined) {
    const { what, why = "", code } = problem;
    const fix = messageOf(problem, "fix");
    return withParts({ why: `${prefix}: ${lowerFirst(what)}: ${lowerFirst(why)}`, code, fix });
  }
  const isHeldBack = items.some(({ item, isFileHeldBack }) => item.id === id && isFileHeldBack);
  return isHeldBack ? { why: `${prefix}: ${waiting.why}`, code: waiting.code } : undefined;
}

/** Updates an item's minimum-uptime check. Returns the request that changed the item, until the check has passed. */
function pendingUptimeCheck(
  pass: PassState,
  id: string,
  { phase, outdated }: Finding,
): number | undefined {
  const { memory: { uptimeChecks }, subject: { previousStatus, state }, rollingUpdate } = pass;
  const isStoppedByUser = state.instances.some((each) =>
    each.id === id && each.host === pass.context.host && each.want === "stopped"
  );
  if (isStoppedByUser) uptimeChecks.end(id);
  // A change can break a new or healthy item in the first pass of a generation, before any step has run for the item.
  const previous = pass.previous(id);
  const mayBeBroken = previousStatus?.acted !== pass.generation &&
    (!previous || isServing(servingPhase(previous)));
  if (phase === "failed" && mayBeBroken) uptimeChecks.begin(id, rollingUpdate.request);
  // A migration may have begun or waited under an earlier request.
  if (phase === "failed" && previous?.phase !== "failed" && hasPendingMigration(state, id)) {
    uptimeChecks.begin(id, rollingUpdate.request);
  }
  // A surge replica passes the check after every start, even if a newer request or a crash of the agent intervenes.
  const isUnchecked = !isServing(previous?.phase) || previous?.trial !== undefined;
  if (isUnchecked && rollingUpdate.isSurge(id)) {
    uptimeChecks.require(id, rollingUpdate.request, pass.context.clock.monotonicMs());
  }
  // The status keeps the request, so that the update is rolled back even if the agent restarts.
  if (pass.records.has(id, "failsChangedCheck")) {
    uptimeChecks.begin(id, rollingUpdate.request);
    return rollingUpdate.request;
  }
  if (outdated !== undefined || !uptimeChecks.isPending(id, rollingUpdate.request)) {
    return undefined;
  }
  if (phase !== "ready") return rollingUpdate.request;
  const leftMs = rollingUpdate.uptimeLeftMs(id, pass.records.all("outdated"));
  if (leftMs > 0) pass.requeueAfter(leftMs);
  else uptimeChecks.end(id);
  // The old replicas and the clients on this host wait for the status that this pass writes.
  if (leftMs <= 0 && rollingUpdate.isSurge(id)) pass.requeueAfter(0);
  return leftMs > 0 ? rollingUpdate.request : undefined;
}

/** Returns the exit details of an item, if the exit is the item's current problem. */
export function exitOf({ records, watch }: PassState, id: string): EndSpec | undefined {
  const { problem, givenUp } = records.of(id);
  const end = watch.exitOf(id);
  const isExit = problem?.code === "AGENT_PROCESS_DIED" || problem?.code === "AGENT_RESTART_LIMIT";
  if (!end || !isExit || problem.where?.subject !== id) return undefined;
  return { ...end, ...(givenUp && { givenUp: givenUp.why }) };
}

/** Reports an item that should be stopped as "stopped" if it is not running, even if it crashed. */
function asStopped(found: Finding): Finding {
  return runningPhases.has(found.phase)
    ? found
    : { phase: "stopped", attributes: found.attributes };
}
