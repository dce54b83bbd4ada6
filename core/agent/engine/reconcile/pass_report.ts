import { type Problem, toProblem } from "../../../base/mod.ts";
import { isWorkload, type Step } from "../../../plan/mod.ts";
import type { ObservedSpec } from "../../../store/mod.ts";
import { formatRfc3339 } from "../../runtime/context/agent_context.ts";
import { phaseText } from "../../runtime/context/event_text.ts";
import { claimsOn, freeReplacedClaims } from "../../services/claims/free_claims.ts";
import { hasRendered } from "../../services/items/artifact_names.ts";
import { isOfScripts } from "../../services/state/edge_scripts.ts";
import { describeHold } from "../../services/state/held_update.ts";
import { serviceProgress, type ServiceState } from "../../services/state/service_state.ts";
import { completeUpdates, programsOf } from "../../services/state/surge_progress.ts";
import { collectFindings, exitOf, findingOfProblem } from "./findings.ts";
import { buildStatus, type Findings, type PhaseChange } from "./observations.ts";
import type { PassState } from "./pass_state.ts";
import type { PassResult } from "./pass_types.ts";
import type { Observation } from "./readiness.ts";
import { rememberPass } from "./remember_pass.ts";
import { markRollbacks, rollBackIfFailed } from "./rolling_update/rollback_trigger.ts";
import { finishTombstones } from "./tombstones.ts";

/** The delay before files are rendered again after a phase change. More changes usually follow in this time. */
const rerenderDelayMs = 1_000;

/**
 * Ends a pass: writes the host's status, acknowledges removals and records events. `pending` are the steps that the pass
 * has not completed. If an interim status was written, it is overwritten even if nothing has changed.
 */
export async function reportPass(
  pass: PassState,
  pending: readonly Step[],
  hasInterimStatus: boolean,
): Promise<Omit<PassResult, "generation">> {
  const { context, generation: acted, items, records, signal } = pass;
  const { bus, clock, host, membership, store } = context;
  const { state, previousStatus } = pass.subject;
  const findings = await markRollbacks(pass, await collectFindings(pass));
  // The result of an interrupted health check is meaningless. The next pass writes the status.
  if (signal.aborted) return { problems: [] };
  const { released, removed, tornDown, finish } = await finishTombstones(pass, pending);
  const heldData = () => pass.hooks.call("heldData").flat();
  // A directory that stays on the disk has no removal step, so the ledger has released it only now.
  if (heldData().some(({ directory }) => released.includes(directory.id))) {
    await pass.hooks.run("afterPass");
  }
  const holds = heldData();
  const ledgerProblem = await updateLedger(pass);
  const at = formatRfc3339(clock.nowMs());
  const { requeueAfterMs, ...draining } = pass.drainer.settle({
    isUpToDate: (id) => pass.hasLoadedConfiguration(id, pending),
    isOutdated: (id) => records.has(id, "outdated"),
  }, (id) => records.of(id).held?.code === "WAIT_USED");
  pass.requeueAfter(requeueAfterMs);
  if (tornDown.length > 0) draining.letGo = [...draining.letGo ?? [], ...tornDown];
  const delays = pass.hooks.call("beforeReport", pass.subject.snapshot, {
    isDown: (id) => pass.isDown(id),
    hasLoadedConfiguration: (id) => pass.hasLoadedConfiguration(id, pending),
    waitsForTurn: (id) => records.has(id, "outdated"),
  });
  for (const delayMs of delays) pass.requeueAfter(delayMs);
  const hostFacts = { boot: pass.boot, ...pass.slots.field, ...pass.builds() };
  const { failedTeardowns = [] } = pass.subject;
  const reported = new Map(findings);
  for (const { item, problem } of failedTeardowns) {
    reported.set(item.id, pass.redact(findingOfProblem(problem)));
  }
  const current = { acted, hostFacts, findings: reported, removed, at, holds, draining };
  const status = buildStatus(previousStatus, { ...current, items: [...items, ...failedTeardowns] });
  // Rendered files still list the replicas as they were at the start of this pass.
  if (status.phases.length > 0 && hasRendered(state.graph!.spec.clout)) {
    pass.requeueAfter(rerenderDelayMs);
  }
  // So do the DNS names on container networks.
  if (
    status.isNews &&
    items.some(({ item }) =>
      (item.properties.replicas ?? item.properties.former_networks) !== undefined
    )
  ) {
    pass.requeueAfter(0);
  }
  const involvesHost = items.length > 0 || previousStatus !== undefined || removed.length > 0;
  const after = { ...state, observed: new Map([...state.observed, [host, status.spec]]) };
  const endsUpdate = isUpdateComplete(pass, after);
  const isNews = (status.isNews || hasInterimStatus) && involvesHost;
  const ending = endsUpdate ? drainReplaced(pass, after) : undefined;
  if ((status.changed || hasInterimStatus || ending) && involvesHost) {
    await store.observed(state.ref, host).write({ ...status.spec, ...ending });
  }
  if (isNews && !endsUpdate) pass.notifyStatus();
  else if (status.hasAcknowledged) pass.notifyAcknowledgement();
  await releaseObsoleteClaims(pass, findings);
  const before = serviceProgress(state);
  let { done } = before;
  await Promise.all(status.phases.map((change) => {
    done += Number(change.to === "ready") - Number(change.from === "ready");
    return reportPhaseChange(pass, change, { done, total: before.total });
  }));
  await recordExternalRestarts(pass, status.spec);
  const isGone = await finish(status.spec);
  const rollback = signal.aborted ? undefined : await rollBackIfFailed(pass, findings);
  const unfinished = endsUpdate && !rollback && !signal.aborted
    ? await pass.memory.finishUpdate(acted)
    : undefined;
  // After the next generation, load balancers add the new replica and drop the old one in a single reload.
  if (isNews && endsUpdate) pass.notifyStatus();
  const failed = [...records.all("problem").values(), ledgerProblem ?? [], unfinished ?? []].flat();
  const problems = pass.redact(rollback ? [rollback] : [...new Set(failed)]);
  const { phase, total, done: doneAfter } = serviceProgress(after);
  const counts = { at, done: doneAfter, total };
  if (isGone || phase === "ready") {
    const message = isGone ? "Everything is deleted" : "Everything is ready";
    pass.publishProgress({ ...counts, kind: "settled", message, ...(isGone && { done: total }) });
  } else if (phase === "held") {
    pass.publishProgress({ ...counts, kind: "settled", phase, message: describeHold(after)! });
  } else if (problems.length > 0) {
    const [problem] = problems;
    pass.publishProgress({ ...counts, kind: "failed", message: problem.what, problem });
  }
  if (isGone) {
    bus.publish({ kind: "graph", ref: state.ref });
    membership.hint({ ref: state.ref, generation: acted + 1 });
  }
  rememberPass(pass, findings);
  return { problems, isComplete: true, isGone, hasUnreadyItem: hasUnreadyItem(pass) };
}

/** Whether this host has a surge replica, and a start-first update can end. The host polls for as long as it has one. */
function isUpdateComplete(pass: PassState, state: ServiceState): boolean {
  const hasSurge = state.instances.some(({ host, surge, want }) =>
    surge !== undefined && want === "running" && host === pass.context.host
  );
  if (!hasSurge || state.instances.some(({ onHold }) => onHold)) return false;
  pass.isWaitingForTurn = true;
  const { obsolete, promoted } = completeUpdates(state);
  return obsolete.size + promoted.size > 0;
}

/**
 * Starts the drain of the local replicas that the next generation removes. Their clients can then load that generation and acknowledge
 * the drain in one pass. Returns the status field, or `undefined` if no replica drains.
 */
function drainReplaced(
  { context: { host }, drainer }: PassState,
  state: ServiceState,
): Pick<ObservedSpec, "ending"> | undefined {
  const { promoted } = completeUpdates(state);
  const programs = [...promoted].flatMap((node) => programsOf(state, node));
  const replaced = programs.filter((old) =>
    old.host === host && programs.some(({ replaces }) => replaces === old.id)
  );
  if (replaced.length === 0) return undefined;
  // The next generation is decided from the written status, in which a draining replica counts as being updated.
  const ending = [...drainer.entries, ...replaced.map(({ id }) => `${id}@0`)];
  const observed = new Map(state.observed).set(host, { ...state.observed.get(host)!, ending });
  if (!completeUpdates({ ...state, observed }).promoted.isSupersetOf(promoted)) return undefined;
  for (const { id } of replaced) drainer.begin(id);
  return { ending: drainer.entries };
}

/**
 * Writes the observed resources to the ledger. A write error (a full disk, for example) is returned instead of thrown, so
 * that the status is still published and the pass is retried.
 */
async function updateLedger(pass: PassState): Promise<Problem | undefined> {
  const { ledger } = pass.context.own;
  const { ref } = pass.subject.state;
  try {
    const current = await ledger.of(ref);
    const owned = pass.items.flatMap(({ item: { id: item, want } }) => {
      const { observation, problem } = pass.records.of(item);
      if (want === "absent" || !observation?.owned || problem) return [];
      return [{ item, resources: mergeOwned(observation, current.get(item) ?? []) }];
    });
    await ledger.set(ref, owned);
  } catch (error) {
    return toProblem(error, "update this host's record of the service's resources");
  }
}

/**
 * Removes from the ledger the resources that a program has lost by its exit, such as the mark that its image is present. The plugin
 * then checks them before the next start. `updateLedger` cannot do so, because it skips the items with a problem.
 */
export async function forgetLostResources({ context, items, records, subject }: PassState) {
  const lost = items.flatMap(({ item }) => {
    const { listed = [], owned, phase = "" } = records.of(item.id).observation ?? {};
    if (!isWorkload(item) || !owned || !["failed", "starting", "stopped"].includes(phase)) {
      return [];
    }
    const resources = listed.filter((each) => !owned.includes(each));
    return resources.length > 0 ? [{ item: item.id, resources }] : [];
  });
  // On a full disk, the pass must go on. `updateLedger` reports the error.
  if (lost.length > 0) {
    await context.own.ledger.removeResources(subject.state.ref, lost).catch(() => {});
  }
}

/**
 * Merges the resources that a plugin observed with the current ledger. Ledger changes made after the observation take
 * precedence, for example a unit file that was written while its restart is delayed.
 */
export function mergeOwned(
  { owned = [], listed = [] }: Pick<Observation, "owned" | "listed">,
  ledger: readonly string[],
): string[] {
  const [previousStatus, now] = [new Set<string>(listed), new Set(ledger)];
  const found = owned.filter((each) => !previousStatus.has(each) || now.has(each));
  const entered = ledger.filter((each) => !previousStatus.has(each));
  return [...new Set([...found, ...entered])];
}

/** Releases obsolete claims, but only after all local items have converged, because an old item may still use them. */
async function releaseObsoleteClaims(pass: PassState, findings: Findings): Promise<void> {
  const { context, items, memory, records, subject: { state } } = pass;
  const hasConverged = !records.hasAny("problem", "outdated", "held") &&
    items.every(({ item: { id, want } }) => {
      const phase = findings.get(id)?.phase;
      return want === "absent" || phase === "ready" || phase === "stopped";
    });
  if (!hasConverged || pass.signal.aborted) return;
  const isDone = await freeReplacedClaims(context, state, memory.claims, memory.isDeploying);
  if (isDone) memory.claims = claimsOn(state.instances, context.host);
}

/** Records an event for each restart that the agent did not perform, such as a restart by systemd. */
async function recordExternalRestarts(pass: PassState, status: ObservedSpec): Promise<void> {
  for (const { id, attributes: { pid } } of status.items) {
    const previousPid = pass.previous(id)?.attributes.pid;
    const isByAgent = pass.watch.touched().includes(id) || !pass.wasUpToDate(id);
    if (isByAgent || !previousPid || !pid || previousPid === pid) continue;
    await pass.record({ item: id, type: "restarted", data: {} });
  }
}

async function reportPhaseChange(
  pass: PassState,
  change: PhaseChange,
  counts: { readonly done: number; readonly total: number },
) {
  const { item, to, from, ...reason } = change;
  if (to === "pending" && from === undefined) return;
  const isScriptFailure = isOfScripts(item) && [from, to].includes("failed");
  if (pass.item(item)?.item.kind === "edge" && !isScriptFailure) return;
  const isAgain = from === to;
  // `recordExternalRestarts` reports the restarts that the agent did not perform.
  if (isAgain && !pass.watch.touched().includes(item)) return;
  const end = to === "failed" ? exitOf(pass, item) : undefined;
  const ended = end && end.exitCode === undefined ? { ended: end.how } : {};
  await pass.record({ item, type: to, data: { ...(isAgain && { isAgain }), ...reason, ...ended } });
  const { problem } = pass.records.of(item);
  const at = formatRfc3339(pass.context.clock.nowMs());
  const details = { message: phaseText(item, to, { isAgain }), ...(problem && { problem }) };
  pass.publishProgress({ at, kind: "phase", item, phase: to, ...details, ...counts });
}

/** Whether an item that should run is observed as failed or degraded. Failed health checks do not count. */
function hasUnreadyItem({ items, records }: PassState): boolean {
  return items.some(({ item: { id, want } }) => {
    const phase = records.of(id).observation?.phase;
    return want === "running" && (phase === "failed" || phase === "degraded");
  });
}
