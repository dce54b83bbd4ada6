import {
  formatServiceRef,
  isCompose,
  message,
  messageOf,
  type Problem,
  problem,
  problemInComposeTerms,
  type ServiceRef,
  suggest,
  theTemplate,
} from "../../../../base/mod.ts";
import { type Instance, scheduleOf } from "../../../../plan/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { readServiceStatus } from "../../../engine/status/service_status.ts";
import { formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import type { Progress } from "../../../runtime/context/progress.ts";
import { rollingBackProblem } from "../../../services/state/rolled_back.ts";
import {
  failedScripts,
  haveActed,
  isDegradedButUsable,
  isStranded,
  observedHere,
  phaseOf,
  readServiceState,
  serviceProgress,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { ephemeralVolumeWarnings } from "../../../services/state/ephemeral_volumes.ts";
import { blockedInstances } from "../../../services/state/blocked_instances.ts";
import { describeHold } from "../../../services/state/held_update.ts";
import { statusDelayMs } from "../../../services/state/local_state.ts";
import { whyNotReady } from "../../../services/state/why_not_ready.ts";
import { describeCause, mainCause } from "../../../services/status/service_cause.ts";
import { awaitSites } from "./await_sites.ts";
import { ReleaseRows } from "./release_rows.ts";
import { remoteFingerprints, remoteProgress } from "./remote_progress.ts";
import { supersededProblem } from "./superseded.ts";
import type { SitesContext } from "../../sites/sites_context.ts";

/** Progress on other hosts is polled from shared storage. Local progress arrives immediately through the bus. */
const pollIntervalMs = 2_000;
/** An older agent does not announce a rollback, so its failure ends a wait only after this time without progress. */
const olderRollbackWaitMs = 10_000;

interface Reconciler {
  hasReconciled(ref: ServiceRef): boolean;
}

/**
 * Yields the progress of a generation until it settles or fails. If a newer generation replaces it, follows that
 * generation, unless it is another release.
 */
export async function* follow(
  context: SitesContext,
  loop: Reconciler,
  { ref, generation, withRows }: {
    readonly ref: ServiceRef;
    readonly generation: number;
    readonly withRows?: boolean;
  },
  signal: AbortSignal,
): AsyncIterable<Progress> {
  const rows = withRows ? new ReleaseRows(context.store, generation) : undefined;
  for await (const progress of untilSettled(context, loop, { ref, generation, rows }, signal)) {
    const isEnd = progress.kind === "settled" || progress.kind === "failed";
    if (!isEnd) {
      yield progress;
      continue;
    }
    const superseded = await supersededProblem(context.store, ref, generation);
    if (superseded) {
      return yield { ...progress, kind: "failed", message: superseded.what, problem: superseded };
    }
    const state = await readServiceState(context.store, ref, context.membership);
    if (rows) yield await rowsProgress(rows, state, progress);
    if (progress.kind === "settled") {
      // Warn of image volumes that are not persisted. An image's volumes are known only after the pull.
      const wanted = state.instances.filter(({ want }) => want === "running");
      const found = ephemeralVolumeWarnings(
        wanted.map((each) => [each.id, observedHere(state, each)?.attributes]),
      );
      for (
        const each of isCompose(state.asked?.spec.template)
          ? found.map(problemInComposeTerms)
          : found
      ) {
        yield { ...progress, kind: "phase", message: each.what, problem: each };
      }
    }
    const end = progress.kind === "settled"
      ? yield* settle(context, state, progress, signal)
      : progress;
    yield end.problem && isCompose(state.asked?.spec.template)
      ? { ...end, problem: problemInComposeTerms(end.problem) }
      : end;
  }
}

/** Waits for the sites, and adds the service's status to the last event. No other cause fails a change, because the change is complete. */
async function* settle(
  context: SitesContext,
  state: ServiceState,
  settled: Progress,
  signal: AbortSignal,
): AsyncGenerator<Progress, Progress> {
  if (state.graph === undefined || settled.phase === "held") return settled;
  const end = yield* awaitSites(context, state, settled, signal);
  if (end.kind === "failed") return end;
  const { own, status } = await readServiceStatus(context, state, []);
  const { phase } = status;
  if (phase === "stopped") return { ...end, phase, message: "The service is stopped" };
  if (phase !== "degraded") return end;
  // The message of an incomplete change already names the instances.
  const text = own.phase === "ready" ? String(describeCause(mainCause(status)!)) : end.message;
  return { ...end, phase, message: text };
}

async function rowsProgress(
  rows: ReleaseRows,
  state: ServiceState,
  { at, done, total }: Pick<Progress, "at" | "done" | "total">,
): Promise<Progress> {
  return { at, kind: "rows", rows: await rows.update(state), message: "", done, total };
}

async function* untilSettled(
  context: EngineContext,
  loop: Reconciler,
  { ref, generation, rows }: {
    readonly ref: ServiceRef;
    readonly generation: number;
    readonly rows?: ReleaseRows;
  },
  signal: AbortSignal,
): AsyncIterable<Progress> {
  const ended = new AbortController();
  const stop = AbortSignal.any([signal, ended.signal]);
  // With many hosts, the state is polled more often, and status notifications are ignored.
  let delayMs = 0;
  const local = context.bus.stream<Progress | "poll">((each) => {
    const isStateChange = each.kind === "graph" ||
      (each.kind === "observed" || each.kind === "reported" && rows !== undefined) && delayMs === 0;
    if (isStateChange && formatServiceRef(each.ref) === formatServiceRef(ref)) return "poll";
    const isFollowed = each.kind === "progress" &&
      formatServiceRef(each.ref) === formatServiceRef(ref) &&
      each.generation >= generation;
    return isFollowed ? each.progress : undefined;
  }, stop);
  const takeRecentSteps = (): Progress[] =>
    context.bus.recentSteps.take(ref, generation, context.clock.monotonicMs());
  const tick = (): Promise<IteratorResult<"tick">> =>
    context.clock.sleep(delayMs || pollIntervalMs, stop)
      .then(() => ({ value: "tick" }), () => ({ done: true, value: undefined }));
  let seen: ReadonlyMap<string, string> | undefined;
  // The causes of a wait are reported after a whole poll interval without other progress, and again only if they change.
  let shownWaits: readonly string[] = [];
  let quietMs = 0;
  /** The newest generation that is known not to supersede the followed generation. */
  let checked = generation;
  try {
    yield* takeRecentSteps();
    let next = local.next();
    let nextTick: ReturnType<typeof tick> | undefined;
    for (;;) {
      const state = await readServiceState(context.store, ref, context.membership);
      const at = formatRfc3339(context.clock.nowMs());
      const { done, total } = serviceProgress(state);
      if (state.graph && state.graph.generation > checked) {
        checked = state.graph.generation;
        const problem = await supersededProblem(context.store, ref, generation);
        if (problem) {
          return yield { at, kind: "failed", message: problem.what, problem, done, total };
        }
      }
      delayMs = statusDelayMs(new Set(state.instances.map(({ host }) => host)).size);
      for (const update of seen ? remoteProgress(seen, state, context.host) : []) {
        quietMs = 0;
        yield { at, kind: "phase", ...update, done, total };
      }
      seen = remoteFingerprints(state, context.host);
      const isStale = state.instances.some(({ host }) => host === context.host) &&
        !loop.hasReconciled(ref);
      const end = isStale ? undefined : finalProgress(context, state, generation, quietMs);
      if (end) return yield end;
      if (rows) yield await rowsProgress(rows, state, { at, done, total });
      if (quietMs > pollIntervalMs) {
        const waits = describeWaits(state);
        const isNew = waits.some(({ message }) => !shownWaits.includes(message));
        for (const wait of isNew ? waits : []) yield { at, kind: "phase", ...wait, done, total };
        shownWaits = waits.map(({ message }) => message);
      }
      for (;;) {
        const first = await Promise.race([next, nextTick ??= tick()]);
        if (first.done) return;
        if (first.value === "tick") {
          nextTick = undefined;
          quietMs += delayMs || pollIntervalMs;
          break;
        }
        next = local.next();
        if (first.value === "poll") break;
        quietMs = 0;
        // The local pass may not have read the other hosts' statuses.
        yield delayMs > 0 && first.value.kind === "phase" ? { ...first.value, done } : first.value;
        if (first.value.kind === "settled" || first.value.kind === "failed") return;
      }
    }
  } finally {
    ended.abort();
    // A client that reconnects must not get the same steps again.
    takeRecentSteps();
  }
}

/** Returns the final progress event if the stored state shows that the generation has settled or failed. */
function finalProgress(
  context: EngineContext,
  state: ServiceState,
  generation: number,
  quietMs: number,
): Progress | undefined {
  const at = formatRfc3339(context.clock.nowMs());
  if (state.graph === undefined) {
    return { at, kind: "settled", message: "Everything is deleted", done: 0, total: 0 };
  }
  const { phase, done, total } = serviceProgress(state);
  const settled = (message: string): Progress => ({ at, kind: "settled", message, done, total });
  const { rolledBack } = state.asked?.spec ?? {};
  const failed = rolledBack !== undefined && rolledBack.from >= generation
    ? rollingBackProblem(state.ref, rolledBack)
    : remoteFailure(state, generation, context.host, quietMs);
  if (failed) return { at, kind: "failed", message: failed.what, problem: failed, done, total };
  if (!haveActed(state, generation) || state.instances.some(({ restoring }) => restoring)) {
    return undefined;
  }
  if (phase === "ready") return settled("Everything is ready");
  if (phase === "held") return { ...settled(describeHold(state)!), phase };
  const waiting = blockedInstances(state);
  if (waiting.length === 0) return undefined;
  const degraded = state.instances.find((each) =>
    isDegradedButUsable(state, each, phaseOf(state, each))
  );
  if (degraded) {
    const job = scheduleOf(state.graph!.spec.clout.vertexes.get(degraded.vertex));
    const why = whyNotReady(state, degraded);
    if (job !== undefined) {
      return settled(`Everything is ready, but the last run of ${degraded.id} failed: ${why}`);
    }
    return settled(`Everything is running, but ${degraded.id} differs from the template: ${why}`);
  }
  const isForHost = state.instances.some((each) => isStranded(state, each));
  const cause = isForHost ? "wait for a host that is down" : "need a stopped instance";
  return settled(`Everything is ready except instances that ${cause}: ${waiting.join(", ")}`);
}

/**
 * Returns a failure on another host in this or a newer generation. Skips failures that trigger a rollback, because the
 * rollback is reported instead. The local reconciler reports local failures.
 */
function remoteFailure(
  state: ServiceState,
  generation: number,
  self: string,
  quietMs: number,
): Problem | undefined {
  for (const instance of state.instances) {
    const { id, host, want } = instance;
    const acted = state.observed.get(host)?.acted ?? 0;
    if (want === "absent" || acted < generation || phaseOf(state, instance) !== "failed") continue;
    const reported = observedHere(state, instance)!;
    const { code, rollsBack = quietMs < olderRollbackWaitMs } = reported;
    // A lasting failure of a check is no problem of the local pass.
    if (rollsBack || host === self && code !== "PLUGIN_CANNOT_CHECK") continue;
    return problem("AGENT_INSTANCE_FAILED", {
      what: `Instance "${id}" has failed on host "${host}"`,
      where: { host, subject: id },
      why: messageOf(reported, "why"),
      fix: message(
        "Fix the problem above, and deploy ",
        theTemplate,
        " again if you change it. For details: ",
        suggest(`why ${formatServiceRef(state.ref)}/${id}`),
      ),
    });
  }
  for (const reported of failedScripts(state)) {
    const { host, id, rollsBack } = reported;
    if (rollsBack || state.observed.get(host)!.acted < generation) continue;
    return problem("AGENT_INSTANCE_FAILED", {
      what: `A relationship script has failed on host "${host}"`,
      where: { host, subject: id },
      why: messageOf(reported, "why"),
      fix: messageOf(reported, "fix"),
    });
  }
  return undefined;
}

const pendingChanges = { running: "updated", stopped: "stopped", absent: "removed" } as const;

type WaitProgress = Pick<Progress, "item" | "message">;

/**
 * Returns why a change is not complete: at most one instance that waits for others, then at most one instance that is not ready. The
 * cause comes last, because a terminal and the timeout error show only the last message.
 */
function describeWaits(state: ServiceState): WaitProgress[] {
  const reported = state.instances.flatMap((instance) => {
    const seen = observedHere(state, instance);
    return seen ? [{ instance, seen, phase: phaseOf(state, instance) }] : [];
  });
  const held = reported.find(({ seen, phase }) =>
    seen.outdated !== undefined && seen.outdated !== seen.busy && phase === "ready"
  );
  const unready = ["starting", "degraded", "pending"].flatMap((wanted) =>
    reported.filter(({ instance, seen, phase }) =>
      instance.want === "running" && phase === wanted && seen.why !== undefined &&
      seen.busy === undefined // A running step reports its own progress.
    )
  ).at(0);
  const change = pendingChanges[held?.instance.want ?? "running"];
  return [
    ...held ? [progressOf(held.instance, `is not ${change} yet`, held.seen.outdated!)] : [],
    ...unready ? [progressOf(unready.instance, `is ${unready.phase}`, unready.seen.why!)] : [],
  ];
}

function progressOf({ id, host }: Instance, status: string, reason: string): WaitProgress {
  return { item: id, message: `${id} on host "${host}" ${status}: ${reason.split("\n")[0]}` };
}
