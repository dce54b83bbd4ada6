import {
  formatDurationMs,
  type JsonObject,
  lowerFirst,
  type Problem,
  problem,
  ProblemError,
  type WaitReason,
} from "../../../base/mod.ts";
import type { ResourceId } from "../../../plan/mod.ts";
import type { ItemResponse, Phase } from "../../../plugin/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import { Backoff } from "../../runtime/controllers/backoff.ts";

/** How one item was found. */
export interface Observation {
  readonly phase: Phase;
  readonly why?: string;
  /** What to do about it, where its plugin knows. */
  readonly fix?: string;
  /** How it has ended, where its plugin knows. */
  readonly ended?: ItemResponse["ended"];
  readonly attributes: JsonObject;
  /** What its plugin says it has on the host; nothing where the plugin does not say. */
  readonly owned?: readonly ResourceId[];
  /** What the ledger had of it when its plugin said that. */
  readonly listed?: readonly ResourceId[];
  /** Which command is under way for it that takes long: it is not late, and nobody stays to wait for it. */
  readonly busy?: string;
  /** Whether something runs that could still end by itself: it has to last for a moment before it counts as ready. */
  readonly runs: boolean;
}

/** What waiting for items needs. */
export interface ReadinessOptions {
  readonly clock: Clock;
  readonly host: string;
  /** Looks at items now; an item that nobody knows of is left out. */
  readonly look: (items: readonly string[]) => Promise<ReadonlyMap<string, Observation>>;
  /**
   * Runs the item's health check: nothing where it has none, else whether it passed and what it saw.
   */
  readonly check: (
    item: string,
    observation: Observation,
    signal: AbortSignal,
  ) => Promise<{ readonly ok: boolean; readonly detail: string } | undefined>;
  /** How much longer the item has to run until it counts as started. */
  readonly startedInMs: (item: string) => number;
  /** Whether the item is to run on this host: what is known of others is older. */
  readonly isHere: (item: string) => boolean;
  /** Whether the item has been ready since its last step. If it is pending now, something outside undid that, such as `umount`. */
  readonly wasReady?: (item: string) => boolean;
  /** Whether the item ends again and again, though something starts it each time. */
  readonly isLooping: (item: string) => boolean;
  /** Says how the item ended last, and how often it has; nothing where its look says enough. */
  readonly tellEnds?: (item: string) => string | undefined;
  /** What its plugin advised when the item ended last. */
  readonly fixOf?: (item: string) => string | undefined;
  /** Is told of an item that has ended and was to run on, once its log was read. */
  readonly ended?: (item: string, look: Pick<Observation, "ended">) => void;
  /** Returns the end of what the item wrote to its log since it was started last, oldest line first. */
  readonly lastLines: (item: string) => Promise<readonly string[]>;
  /** Resolves early when something on this host may have changed. */
  readonly changed: (signal: AbortSignal) => Promise<void>;
  /** Is told, again and again, what is waited for once that takes longer than a moment. */
  readonly waiting?: (item: string, reason: WaitReason, waitedMs: number) => void;
  /** How long an item is waited for. */
  readonly deadlineMs: (item: string) => number;
}

const pauseMinMs = 20;
const pauseMaxMs = 500;

/** What has stopped is given so long to be started again: a restart passes through that. */
const stoppedMaxMs = 3_000;

/** A wait that is over sooner is not worth a word. */
const noticedAfterMs = 1_000;

/**
 * Waits until all items are ready (`start`) or stopped (`stop`). Returns the problem of the first that will not be:
 * it failed, has stopped here and is not started again, or was not ready in time. Nothing is returned when all are, or once the
 * signal is given.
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
    if (waitedMs >= noticedAfterMs) {
      for (const { item, passed, why = "it is not ready", code = "WAIT_READY" } of verdicts) {
        if (!passed) options.waiting?.(item, { why, code }, waitedMs);
      }
    }
    const lasts = verdicts.flatMap((each) => each.lastsInMs ?? []);
    // Those that only have to last for a moment need no look before it is over.
    const isLasting = lasts.length === waiting.length;
    const lookInMs = isLasting ? Math.max(...lasts) : Math.min(pauseMs, ...lasts);
    await pause(lookInMs, options, signal);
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
  /** How it was found, where it has stopped on this host. */
  readonly stopped?: Observation;
  /** After how long it will have lasted long enough, where it is only that. */
  readonly lastsInMs?: number;
}

async function judge(
  gate: "start" | "stop",
  items: readonly string[],
  options: ReadinessOptions,
  signal: AbortSignal,
): Promise<Verdict[]> {
  const observations = await options.look(items);
  return await Promise.all(items.map((item) => {
    const observation = observations.get(item);
    if (gate === "stop") return judgeStopped(item, observation);
    return observation
      ? judgeStarted(item, observation, options, signal)
      : { item, passed: false, why: "it has not been started yet" };
  }));
}

function judgeStopped(item: string, observation: Observation | undefined): Verdict {
  const passed = observation === undefined || !observation.runs || observation.phase === "absent" ||
    observation.phase === "stopped" || observation.phase === "pending" ||
    observation.phase === "failed";
  return { item, passed, why: observation?.why ?? "it still runs" };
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
      ...(isOver && options.isHere(item) && { stopped: { ...observation, phase: "stopped" } }),
    };
  }
  const checked = await options.check(item, observation, signal);
  if (checked !== undefined) {
    const why = `its health check says: ${checked.detail}`;
    return { item, passed: checked.ok, why, code: "AGENT_UNHEALTHY" };
  }
  const lastsInMs = observation.runs ? options.startedInMs(item) : 0;
  if (lastsInMs <= 0) return { item, passed: true };
  return { item, passed: false, why: "it was started just now", lastsInMs };
}

async function pause(ms: number, options: ReadinessOptions, signal: AbortSignal): Promise<void> {
  const early = new AbortController();
  const both = AbortSignal.any([signal, early.signal]);
  try {
    await Promise.race([
      options.clock.sleep(ms, both).catch(() => {}),
      options.changed(both),
    ]);
  } finally {
    early.abort();
  }
}

/** Returns the problem of an item that has failed or stopped, with the end of its log. */
export async function failedProblem(
  item: string,
  look: Pick<Observation, "why" | "fix" | "ended" | "runs"> & Partial<Pick<Observation, "phase">>,
  options: Pick<ReadinessOptions, "host" | "lastLines" | "tellEnds" | "fixOf" | "ended">,
): Promise<Problem> {
  let refused: Problem | undefined;
  const lines = await options.lastLines(item).catch((error) => {
    if (error instanceof ProblemError) refused = error.problem;
    return [];
  });
  options.ended?.(item, look);
  const how = options.tellEnds?.(item) ?? look.why ?? "Its program ended";
  const said = lines.length > 0
    ? `${how}. The end of its log:\n${lines.map((line) => `    ${line}`).join("\n")}`
    : refused
    ? `${how}; its log cannot be read: ${refused.why ?? refused.what}`
    : `${how}; it wrote nothing to its log`;
  const hasStopped = look.phase === "stopped";
  return problem("AGENT_PROCESS_DIED", {
    what: `Instance "${item}" has ${hasStopped ? "stopped" : "failed"}`,
    where: { host: options.host, subject: item },
    why: said,
    fix: look.fix ?? options.fixOf?.(item) ?? refused?.fix ??
      (hasStopped
        ? "Check in its log why it stopped; khutulun service restart starts it again"
        : "Fix the error in its log, and deploy the template again if you change it"),
  });
}

function lateProblem(
  gate: "start" | "stop",
  late: Verdict,
  waitedMs: number,
  options: ReadinessOptions,
): Problem {
  return problem("AGENT_NOT_READY", {
    what: `Instance "${late.item}" is not ${gate === "start" ? "ready" : "stopped"} after ${
      formatDurationMs(waitedMs)
    }`,
    where: { host: options.host, subject: late.item },
    why: late.why,
    fix: late.fix ??
      (gate === "start"
        ? "Check its log, and its health check if it has one; the agent keeps trying"
        : "Check why it does not stop; the agent keeps trying"),
  });
}
