/**
 * Decides when to restart items that have exited or are unhealthy. `RestartBackoff` enforces the delays and the limit of
 * the Restart policy, and `CrashLoopTracker` counts exits.
 */

import {
  formatServiceRef,
  inComposeTerms,
  isCompose,
  message,
  parseDurationMs,
  policySetting,
  type Problem,
  problem,
  suggest,
} from "../../../../base/mod.ts";
import { readRunningRules } from "../../../../plan/mod.ts";
import type { BuiltItem } from "../../../services/items/built_item.ts";
import { describeFailed } from "../../../services/state/rolled_back.ts";
import type { PassState } from "../pass_state.ts";
import type { RestartPace } from "./restart_backoff.ts";

/** Holds an exited item during its restart backoff. Returns false if the item may be restarted immediately. */
export function delayRestart(pass: PassState, id: string): boolean {
  // systemd marks a container as failed if the stop signal has ended it, as in the pause for a move.
  if (pass.previous(id)?.phase === "stopped" && !pass.records.has(id, "hasBegun")) return false;
  const nowMs = pass.context.clock.monotonicMs();
  const hold = pass.memory.backoff.failed(id, pass.generation, nowMs, restartPace(pass, id));
  const record = pass.records.of(id);
  if (hold === undefined) {
    record.isRestarting = true;
    return false;
  }
  record.held = hold;
  if (hold.waitMs === undefined) record.givenUp = hold;
  pass.requeueAfter(hold.waitMs);
  return true;
}

/** Marks running instances for a restart if they have failed too many health checks and their backoff has expired. */
export function markUnhealthy(pass: PassState): void {
  const { context: { clock }, generation, memory: { backoff, checkHistory }, records } = pass;
  for (const { item: { id, want } } of pass.items) {
    const restartAfter = pass.watch.health.checkOf(id)?.restartAfter ?? Infinity;
    const failures = checkHistory.failures(id, generation);
    if (want !== "running" || failures < restartAfter || records.has(id, "held")) continue;
    const { delayMs, limit } = restartPace(pass, id);
    // The service manager counts only exits, so the agent enforces the limit for unhealthy instances.
    const pace = { delayMs, limit: limit && { ...limit, isCounted: false } };
    const hold = backoff.failed(id, generation, clock.monotonicMs(), pace);
    if (hold === undefined) records.of(id).failedChecks = failures;
    else pass.requeueAfter(hold.waitMs);
  }
}

/** Updates the crash loop and health check state after an item's start step. */
export function recordStart(pass: PassState, id: string): void {
  const { checkHistory, hooks, crashLoops, provenChecks } = pass.memory;
  hooks.call("afterStart", id);
  crashLoops.started(id, pass.context.clock.monotonicMs(), pass.isRestart(id));
  // The service manager restarts the programs inside the item too, which is no exit of theirs.
  for (const { item } of pass.items.filter((each) => runsInside(each, id))) {
    if (pass.records.of(item.id).observation?.phase !== "ready") continue;
    crashLoops.started(item.id, pass.context.clock.monotonicMs(), pass.isRestart(id));
  }
  checkHistory.forget(id);
  provenChecks.forget(id);
  const record = pass.records.of(id);
  record.hasBegun = true;
  if (record.failedChecks !== undefined) record.restartedAfterChecks = record.failedChecks;
  record.failedChecks = undefined;
}

function runsInside({ item, pod }: BuiltItem, id: string): boolean {
  return pod?.id === id ||
    item.relations.some(({ other, side, types }) =>
      side === "source" && other.id === id && types.includes("org.khutulun:1.0::Inside")
    );
}

/** Records an item's failure, and mentions the restart limit if the item has reached it. */
export function recordFailure(pass: PassState, id: string, failure: Problem): void {
  const record = pass.records.of(id);
  const service = formatServiceRef(pass.subject.state.ref);
  record.problem = record.givenUp === undefined ? failure : problem("AGENT_RESTART_LIMIT", {
    what: `${
      describeFailed(pass.subject.state, id)
    } has failed and will not be restarted: ${record.givenUp.why}`,
    where: failure.where,
    why: failure.why,
    fix: message(
      "Fix the error in its log, then run: ",
      suggest(`service restart ${service} ${id}`),
    ),
  });
}

/** Returns an instance's restart delay and limit. If there is a service manager, it enforces both. */
function restartPace(pass: PassState, id: string): RestartPace {
  const { instances, graph, asked } = pass.subject.state;
  const { clout } = graph!.spec;
  const instance = instances.find((each) => each.id === id);
  const name = instance && clout.vertexes.get(instance.vertex)?.name;
  const rule = readRunningRules(clout).restart.get(name ?? "");
  const delay = pass.item(id)?.item.properties.restart_delay;
  const isManaged = pass.context.options.systemd !== "none";
  const delayMs = typeof delay === "string" ? parseDurationMs(delay) : undefined;
  const pace = { delayMs: isManaged ? undefined : delayMs };
  if (rule?.limit === undefined) return pace;
  const policy = policySetting(rule.policy);
  const source = String(isCompose(asked?.spec.template) ? inComposeTerms(policy) : policy);
  return {
    ...pace,
    limit: { source, starts: rule.limit, withinMs: rule.withinMs, isCounted: isManaged },
  };
}
