import {
  formatDurationMs,
  type JsonObject,
  lowerFirst,
  message,
  messageOf,
  type Problem,
  problem,
  ProblemError,
  suggest,
  theTemplate,
  type WaitReason,
  type WithParts,
} from "../../../base/mod.ts";
import type { ResourceId } from "../../../plan/mod.ts";
import type { ItemResponse, Phase } from "../../../plugin/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import { Backoff } from "../../runtime/controllers/backoff.ts";
import type { CheckResult } from "../../services/items/health.ts";

/** The observed state of one item. */
export interface Observation extends WithParts {
  readonly phase: Phase;
  readonly why?: string;
  /** The fix that the plugin suggests. */
  readonly fix?: string;
  /** Why the plugin could not check the item. */
  readonly unknown?: Problem;
  /** The exit details, if the plugin knows them. */
  readonly ended?: ItemResponse["ended"];
  readonly attributes: JsonObject;
  /** The item's resources on the host, if the plugin reports them. */
  readonly owned?: readonly ResourceId[];
  /** The item's ledger entries at the time of the observation. */
  readonly listed?: readonly ResourceId[];
  /** The background command that is running for the item. A pass does not wait for such an item. */
  readonly busy?: string;
  /** Whether the item has a process that could exit, and so needs a short uptime before it counts as ready. */
  readonly runs: boolean;
}

export interface ReadinessOptions {
  readonly clock: Clock;
  readonly host: string;
  /** Returns the subject of a message about the item's failure. */
  readonly describe?: (item: string) => string;
  /** Observes items. Unknown items are missing from the result. */
  readonly observe: (items: readonly string[]) => Promise<ReadonlyMap<string, Observation>>;
  /** Runs the item's health check. Returns `undefined` if the item has no check. */
  readonly check: (item: string, signal: AbortSignal) => Promise<CheckResult | undefined>;
  /** The remaining uptime before the item counts as started. */
  readonly startedInMs: (item: string) => number;
  /** Whether the item should run on this host. The status of remote items may be stale. */
  readonly isLocal: (item: string) => boolean;
  /**
   * Whether the item has been ready since its last step. If it is pending again, an external action such as `umount`
   * undid it.
   */
  readonly wasReady?: (item: string) => boolean;
  /** Whether the item is in a crash loop. */
  readonly isLooping: (item: string) => boolean;
  /** Describes the item's last exit and its exit count. If `undefined`, the observation's reason is used. */
  readonly describeExits?: (item: string) => string | undefined;
  /** The fix that the plugin suggested at the item's last exit. */
  readonly fixOf?: (item: string) => string | undefined;
  /** Called for an item that exited unexpectedly, after its log was read. */
  readonly onExit?: (item: string, observation: Pick<Observation, "ended">) => void;
  /** Returns the last log lines since the item's start, oldest first. */
  readonly lastLines: (item: string) => Promise<readonly string[]>;
  /** Resolves when an item may have changed. */
  readonly changed: (signal: AbortSignal) => Promise<void>;
  /** Called repeatedly with the wait reason, once a wait has lasted a second. */
  readonly waiting?: (item: string, reason: WaitReason, waitedMs: number) => void;
  readonly deadlineMs: (item: string) => number;
}

const pauseMinMs = 20;
const pauseMaxMs = 500;

/** How long a stopped item may take to start again, because a restart passes through the stopped phase. */
const stoppedMaxMs = 3_000;

/** The reason for a readiness wait is reported only after the wait has lasted this long. */
const reportWaitAfterMs = 1_000;

/**
 * Waits until all items are ready (`start`) or stopped (`stop`). Returns the problem of the first item that fails,
 * stays stopped or times out. Returns `undefined` on success or if `signal` is aborted.
 */
export async function waitFor(
  gate: "start" | "stop",
  items: readonly string[],
  options: ReadinessOptions,
  signal: AbortSignal,
): Promise<Problem | undefined> {
  const { clock } = options;
  const begin = clock.monotonicMs();
  let waiting = [...items];
  let pauseMs = pauseMinMs;
  const stoppedSince = new Map<string, number>();
  while (!signal.aborted) {
    const verdicts = await judge(gate, waiting, options, signal);
    const failed = verdicts.find((each) => each.problem !== undefined);
    if (failed) return failed.problem;
    waiting = verdicts.filter((each) => !each.passed).map((each) => each.item);
    if (waiting.length === 0 || signal.aborted) return undefined;
    const nowMs = clock.monotonicMs();
    for (const { item, stopped } of verdicts) {
      if (stopped === undefined) stoppedSince.delete(item);
      else if (!stoppedSince.has(item)) stoppedSince.set(item, nowMs);
      else if (nowMs - stoppedSince.get(item)! >= stoppedMaxMs) {
        return await failedProblem(item, stopped, options);
      }
    }
    const waitedMs = nowMs - begin;
    const late = verdicts.find((each) => !each.passed && waitedMs >= options.deadlineMs(each.item));
    if (late) return lateProblem(gate, late, waitedMs, options);
    if (waitedMs >= reportWaitAfterMs) {
      for (const { item, passed, why = "it is not ready", code = "WAIT_READY" } of verdicts) {
        if (!passed) options.waiting?.(item, { why, code }, waitedMs);
      }
    }
    const uptimesLeft = verdicts.flatMap((each) => each.uptimeLeftMs ?? []);
    // If all items only need more uptime, do not poll until that time has passed.
    const onlyNeedsUptime = uptimesLeft.length === waiting.length;
    const pollInMs = onlyNeedsUptime ? Math.max(...uptimesLeft) : Math.min(pauseMs, ...uptimesLeft);
    await pause(pollInMs, options, signal);
    pauseMs = new Backoff(0, pauseMaxMs).nextMs(pauseMs);
  }
  return undefined;
}

interface Verdict {
  readonly item: string;
  readonly passed: boolean;
  readonly why?: string;
  readonly code?: WaitReason["code"];
  readonly fix?: string;
  readonly problem?: Problem;
  /** The observation, if the item has stopped on this host. */
  readonly stopped?: Observation;
  /** The remaining uptime, if uptime is the only unmet condition. */
  readonly uptimeLeftMs?: number;
}

async function judge(
  gate: "start" | "stop",
  items: readonly string[],
  options: ReadinessOptions,
  signal: AbortSignal,
): Promise<Verdict[]> {
  const observations = await options.observe(items);
  return await Promise.all(items.map((item) => {
    const observation = observations.get(item);
    if (observation?.unknown) return { item, passed: false, problem: observation.unknown };
    if (gate === "stop") return judgeStopped(item, observation);
    return observation
      ? judgeStarted(item, observation, options, signal)
      : { item, passed: false, why: "it has not been started yet" };
  }));
}

export function judgeStopped(item: string, observation: Observation | undefined): Verdict {
  const passed = !observation?.runs ||
    ["absent", "stopped", "pending", "failed"].includes(observation.phase);
  return { item, passed, why: observation?.why ?? "it is still running" };
}

async function judgeStarted(
  item: string,
  observation: Observation,
  options: ReadinessOptions,
  signal: AbortSignal,
): Promise<Verdict> {
  if (observation.phase === "failed" || options.isLooping(item)) {
    return { item, passed: false, problem: await failedProblem(item, observation, options) };
  }
  if (observation.phase !== "ready") {
    const { busy } = observation;
    if (busy !== undefined) {
      const what = `It waits for ${item}: ${lowerFirst(busy)}`;
      return { item, passed: false, problem: problem("AGENT_STEP_LASTS", { what }) };
    }
    const isOver = observation.phase === "stopped" ||
      observation.phase === "pending" && options.wasReady?.(item) === true;
    return {
      item,
      passed: false,
      why: observation.why ?? `it is ${observation.phase}`,
      fix: observation.fix,
      ...(isOver && options.isLocal(item) && { stopped: { ...observation, phase: "stopped" } }),
    };
  }
  const checked = await options.check(item, signal);
  if (checked !== undefined) {
    const why = `its health check failed: ${checked.detail}`;
    return { item, passed: checked.ok, why, code: "AGENT_UNHEALTHY" };
  }
  const uptimeLeftMs = observation.runs ? options.startedInMs(item) : 0;
  if (uptimeLeftMs <= 0) return { item, passed: true };
  return { item, passed: false, why: "it has only just started", uptimeLeftMs };
}

async function pause(ms: number, options: ReadinessOptions, signal: AbortSignal): Promise<void> {
  const early = new AbortController();
  const both = AbortSignal.any([signal, early.signal]);
  try {
    await Promise.race([options.clock.sleep(ms, both).catch(() => {}), options.changed(both)]);
  } finally {
    early.abort();
  }
}

/** Returns the problem of an item that has failed or stopped, with the end of its log. */
export async function failedProblem(
  item: string,
  observation:
    & Pick<Observation, "why" | "fix" | "parts" | "ended" | "runs">
    & Partial<Pick<Observation, "phase">>,
  options: Pick<
    ReadinessOptions,
    "host" | "describe" | "lastLines" | "describeExits" | "fixOf" | "onExit"
  >,
): Promise<Problem> {
  let refused: Problem | undefined;
  const lines = await options.lastLines(item).catch((error) => {
    if (error instanceof ProblemError) refused = error.problem;
    return [];
  });
  options.onExit?.(item, observation);
  const how = options.describeExits?.(item) ?? observation.why ?? "Its program exited";
  const why = lines.length > 0
    ? `${how}. The end of its log:\n${lines.map((line) => `    ${line}`).join("\n")}`
    : refused
    ? `${how}; its log cannot be read: ${refused.why ?? refused.what}`
    : `${how}; it wrote nothing to its log`;
  const hasStopped = observation.phase === "stopped";
  return problem("AGENT_PROCESS_DIED", {
    what: `${subjectOf(item, options)} has ${hasStopped ? "stopped" : "failed"}`,
    where: { host: options.host, subject: item },
    why,
    fix: messageOf(observation, "fix") ?? options.fixOf?.(item) ?? refused?.fix ??
      (hasStopped
        ? message(
          "Check its log to see why it stopped. To start it again, use: ",
          suggest("service restart"),
        )
        : message("Fix the error in its log. If you change ", theTemplate, ", deploy it again")),
  });
}

function subjectOf(item: string, { describe }: Pick<ReadinessOptions, "describe">): string {
  return describe?.(item) ?? `Instance "${item}"`;
}

function lateProblem(
  gate: "start" | "stop",
  late: Verdict,
  waitedMs: number,
  options: ReadinessOptions,
): Problem {
  return problem("AGENT_NOT_READY", {
    what: `${subjectOf(late.item, options)} is not ${
      gate === "start" ? "ready" : "stopped"
    } after ${formatDurationMs(waitedMs)}`,
    where: { host: options.host, subject: late.item },
    why: late.why,
    fix: late.fix ??
      (gate === "start"
        ? "Check its log, and its health check if it has one; the agent keeps trying"
        : "Check why it does not stop; the agent keeps trying"),
  });
}
