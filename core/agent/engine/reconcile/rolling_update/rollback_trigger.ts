import { type Problem, problem } from "../../../../base/mod.ts";
import { describeFailed, replicaIdOf } from "../../../services/state/rolled_back.ts";
import type { Findings } from "../observations.ts";
import type { PassState } from "../pass_state.ts";

/** How long an updated instance without a health check may be unready before the update is rolled back. */
const defaultUnreadyTimeoutMs = 60_000;

/** Marks the failed and retried items whose failure will cause a rollback, so that a waiting command reports the rollback instead. */
export async function markRollbacks(pass: PassState, findings: Findings): Promise<Findings> {
  const failed = [...findings].filter(([id, { code, phase }]) =>
    phase === "failed" && code !== "PLUGIN_CANNOT_CHECK" ||
    phase === "starting" && pass.previous(id)?.phase === "failed"
  );
  if (failed.length === 0 || pass.memory.declinedRollback === pass.generation) return findings;
  await pass.rollingUpdate.readAllStatuses();
  const marked = failed.filter(([id]) => isGuarded(pass, id) && hasRollbackTarget(pass, id))
    .map(([id, finding]) => [id, { ...finding, rollsBack: true }] as const);
  return new Map([...findings, ...marked]);
}

/** Rolls back an update if a changed instance fails or does not stay ready. Returns the problem that reports the rollback. */
export async function rollBackIfFailed(
  pass: PassState,
  findings: Findings,
): Promise<Problem | undefined> {
  const { generation, memory, records, rollingUpdate } = pass;
  const isHealthy = !records.hasAny("problem", "failsChangedCheck") &&
    findings.values().every(({ phase }) => phase !== "degraded" && phase !== "starting");
  if (!isHealthy) await rollingUpdate.readAllStatuses();
  const unready = findUnready(pass, findings);
  const [item, problem] = [...records.all("problem")].find(([id]) => isGuarded(pass, id)) ??
    unready ?? [];
  if (item === undefined || problem === undefined || !hasRollbackTarget(pass, item)) {
    return undefined;
  }
  const replica = replicaIdOf(pass.subject.state, item);
  const where = problem.where?.subject === item &&
    { where: { ...problem.where, subject: replica } };
  const failed = { item: replica, problem: pass.redact({ ...problem, ...where }) };
  const rollback = await memory.rollBack(generation, failed);
  if (rollback === undefined) memory.declinedRollback = generation;
  return rollback;
}

/**
 * Whether an item's failure counts against the update. The failure of an instance on hold says nothing about the new version.
 * See `hasOthersWaiting` for `isLikely`.
 */
function isGuarded(
  { memory, records, rollingUpdate }: PassState,
  id: string,
  isLikely = false,
): boolean {
  return (memory.uptimeChecks.isPending(id, rollingUpdate.request) ||
    rollingUpdate.hasOthersWaiting(id, records.all("outdated"), isLikely)) &&
    rollingUpdate.mayRollBack(id);
}

/** Without a previous request, a rollback only stops a restart that other replicas wait for. */
function hasRollbackTarget({ records, rollingUpdate, subject }: PassState, id: string): boolean {
  return subject.state.graph!.spec.previous !== undefined ||
    rollingUpdate.hasOthersWaiting(id, records.all("outdated"));
}

/**
 * Returns an updated instance that has been unready for its whole start timeout, and would block the rolling update
 * forever. If no timeout has expired yet, requests a pass for the time when the first one does.
 */
function findUnready(pass: PassState, findings: Findings): [string, Problem] | undefined {
  const { context, generation, memory: { unreadySince } } = pass;
  const nowMs = context.clock.monotonicMs();
  let first: { item: string; why?: string; waitMs: number } | undefined;
  for (const [item, finding] of findings) {
    const { busy, phase } = finding;
    const failsCheck = pass.records.has(item, "failsChangedCheck");
    const why = failsCheck ? finding.outdated : finding.why;
    const key = `${generation} ${item}`;
    // An item with a running background command has not been updated yet.
    const isUnready = busy === undefined &&
      (phase === "degraded" || phase === "starting" || failsCheck) &&
      isGuarded(pass, item, true);
    if (!isUnready) {
      unreadySince.delete(key);
      continue;
    }
    const since = unreadySince.get(key) ?? inheritedUnreadySince(pass, item) ?? nowMs;
    unreadySince.set(key, since);
    const startMs = pass.watch.health.checkOf(item)?.startMs ?? defaultUnreadyTimeoutMs;
    // A check that does not use the port may allow less time than the program needs to listen.
    const minMs = pass.records.has(item, "closedSite") ? defaultUnreadyTimeoutMs : 0;
    const waitMs = since + Math.max(startMs, minMs) - nowMs;
    if (waitMs < (first?.waitMs ?? Infinity)) first = { item, why, waitMs };
  }
  if (first === undefined || first.waitMs > 0) return void pass.requeueAfter(first?.waitMs);
  const { closedSite } = pass.records.of(first.item);
  if (closedSite) return [first.item, closedSite];
  const subject = describeFailed(pass.subject.state, first.item);
  const what = pass.records.has(first.item, "failsChangedCheck")
    ? `${subject} passes only its previous health check`
    : `${subject} was ready after the update, but did not stay ready`;
  const where = { host: context.options.hostName, subject: first.item };
  return [first.item, problem("AGENT_NOT_READY", { what, where, why: first.why })];
}

/** Returns when an item became unready in the previous generation, if the agent wrote this generation during the update. */
function inheritedUnreadySince({ memory, subject }: PassState, item: string): number | undefined {
  if (subject.state.graph!.spec.trial === undefined) return undefined;
  return [...memory.unreadySince].findLast(([key]) => key.endsWith(` ${item}`))?.[1];
}
