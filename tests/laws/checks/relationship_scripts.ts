/** Checks the order and the retries of the relationship scripts that one step has run. */
import type { Nodes, Step } from "../cases/model.ts";
import { isJob, isProgram } from "../cases/queries.ts";
import type { BuildEvent, ScriptRun } from "../world.ts";
import type { Service } from "./service.ts";
import { Violation } from "./session.ts";

/** Longer than the longest backoff of a retry. */
const retryMsMax = 130_000;

export async function checkRelationshipScripts(
  { current, session: { world } }: Service,
  step: Step,
  sinceMs: number,
): Promise<void> {
  const runsSince = (fromMs: number): ScriptRun[] =>
    world.scriptRuns?.().filter(({ atMs }) => atMs >= fromMs) ?? [];
  const runs = runsSince(sinceMs);
  if (isUpdateInPlace(current, step)) checkTurns(runs);
  if (runs.length > 0) {
    const events = (await world.buildEvents()).filter(({ atMs }) => atMs >= sinceMs);
    checkMovedSources(runs, events);
    checkMovedTargets(runs, events);
  }
  if (!runs.some(({ hasFailed }) => hasFailed)) return;
  const settledMs = world.nowMs();
  await world.sleep(retryMsMax);
  const retry = runsSince(settledMs).find(({ hasFailed }) => hasFailed);
  if (retry === undefined) return;
  const detail = `${retry.operation} for ${retry.source} still fails after the step has ended`;
  throw new Violation("operations", "failing script", detail);
}

/** Whether a step changes only the version or the files of programs that are updated one replica at a time. */
function isUpdateInPlace(nodes: Nodes, step: Step): boolean {
  return "edit" in step &&
    step.changes.every(({ path: [id, key] }) =>
      ["version", "revision", "breaksInScripts"].includes(key) && id in nodes &&
      isProgram(nodes[id]) && !isJob(nodes[id]) && !nodes[id].policies.Update &&
      !nodes[id].policies.HealthCheck &&
      (!step.breaks ||
        nodes[step.breaks] === nodes[id] &&
          step.changes.some(({ path }) => path[1] === "breaksInScripts"))
    );
}

/** No replica loses its grant while another replica is without its grant. */
function checkTurns(runs: readonly ScriptRun[]): void {
  for (const ofLink of Map.groupBy(runs, ({ mark }) => mark).values()) {
    let revoked: string | undefined;
    for (const { hasFailed, operation, source } of ofLink) {
      if (operation === "add_source" && !hasFailed && source === revoked) revoked = undefined;
      if (operation !== "remove_source") continue;
      if ((revoked ??= source) === source) continue;
      const detail = `the grants of ${revoked} and ${source} were revoked at the same time`;
      throw new Violation("makeBeforeBreak", "script turn", detail);
    }
  }
}

/** A replica that serves until its replacement on another host has started keeps its grant until it stops. */
function checkMovedSources(runs: readonly ScriptRun[], events: readonly BuildEvent[]): void {
  for (const { atMs, mark, operation, source, sourceAddress, targetAddress } of runs) {
    if (operation !== "remove_source") continue;
    const first = runs.find((each) =>
      each.operation === "add_source" && each.mark === mark && each.source === source &&
      each.targetAddress === targetAddress
    );
    if (first === undefined || first.sourceAddress === sourceAddress) continue;
    const own = events.filter(({ unit }) => unit?.includes(`.${source}.`));
    const [start, stop] = own.toSorted((a, b) => a.atMs - b.atMs);
    const isHandover = start?.kind === "start" && stop?.kind === "stop" && start.host !== stop.host;
    if (!isHandover || stop.atMs <= atMs) continue;
    const detail = `the grant of ${source} was revoked while it still ran on ${stop.host}`;
    throw new Violation("makeBeforeBreak", "grant of a moved source", detail);
  }
}

/** A target that serves until its replacement on another host has started keeps its grants until then, and loses them before it stops. */
function checkMovedTargets(runs: readonly ScriptRun[], events: readonly BuildEvent[]): void {
  for (const { atMs, mark, operation, source, target, targetAddress } of runs) {
    if (operation !== "remove_source") continue;
    const first = runs.find((each) =>
      each.operation === "add_source" && each.mark === mark && each.source === source &&
      each.target === target
    );
    if (first === undefined || first.targetAddress === targetAddress) continue;
    const hasSourceStopped = events.some((each) =>
      each.kind === "stop" && each.unit?.includes(`.${source}.`) && each.atMs <= atMs
    );
    const own = events.filter(({ unit }) => unit?.includes(`.${target}.`));
    const [start, stop] = own.toSorted((a, b) => a.atMs - b.atMs);
    const isHandover = start?.kind === "start" && stop?.kind === "stop" && start.host !== stop.host;
    if (!isHandover || (hasSourceStopped || start.atMs <= atMs) && atMs <= stop.atMs) continue;
    const when = atMs < start.atMs ? "before its replacement had started" : "after it had stopped";
    const detail = `${target} on ${stop.host} revoked the grant of ${source} ${when}`;
    throw new Violation("makeBeforeBreak", "grant on a moved target", detail);
  }
}
