/**
 * Partition healing: retries failed members, and seeds that are not members, with exponential backoff, long after SWIM
 * has removed them. memberlist itself never reconnects after a long partition.
 */
import type { Problem } from "../base/mod.ts";
import type { Endpoint } from "../ports/mod.ts";
import { requestEcho } from "./echo.ts";
import { isPresent, type Member } from "./member.ts";
import { pushPullWith } from "./push_pull.ts";
import { scheduleRound } from "./rounds.ts";
import type { LostMember, RetryState, Seed } from "./state.ts";
import type { Swim } from "./swim.ts";

/** The maximum number of lost members that are tracked. The oldest entry is evicted first. */
const lostMax = 4_096;
/** The maximum number of seeds that are tracked. The seed that was passed to `join` longest ago is evicted first. */
const seedsMax = 256;
/** The maximum number of connection attempts per rejoin round. */
const triesMax = 2;

/** The delays between a joining member's fast retries of an unresponsive seed. Each delay gets up to 50% jitter. */
const fastRetryDelaysMs = [600, 900, 1_400, 2_000, 3_000];

/** Starts a push/pull with each seed immediately, even if the seed is already being retried. */
export function join(swim: Swim, seeds: readonly Endpoint[], nowMs: number): void {
  const isNewcomer = swim.aliveOthers() === 0;
  for (const endpoint of seeds) {
    const key = keyOf(endpoint);
    const seed = swim.seeds.get(key) ?? newSeed(endpoint, nowMs);
    seed.isKnownUnreached = false;
    seed.isAnswered = false;
    seed.fastRetries = 0;
    swim.seeds.delete(key); // re-insert the seed as the newest entry
    swim.seeds.set(key, seed);
    if (swim.seeds.size > seedsMax) swim.seeds.delete(swim.seeds.keys().next().value!);
    attempt(swim, key, seed, nowMs);
    if (isNewcomer) scheduleFastRetry(swim, key, seed, nowMs);
  }
}

function newSeed(endpoint: Endpoint, nowMs: number): Seed {
  const [attempts, hurries] = [0, 0];
  return {
    endpoint,
    attempts,
    fastRetries: hurries,
    nextAtMs: nowMs,
    isKnownUnreached: false,
    isAnswered: false,
    isFastRetryScheduled: false,
  };
}

function scheduleFastRetry(swim: Swim, key: string, seed: Seed, nowMs: number): void {
  const pauseMs = fastRetryDelaysMs[seed.fastRetries++];
  if (pauseMs === undefined || seed.isFastRetryScheduled) return;
  seed.isFastRetryScheduled = true;
  swim.schedule({ kind: "hurry", seed: key }, nowMs + pauseMs * (1 + swim.random.next() / 2));
}

/**
 * Fast retry for a seed that was busy or whose reply was lost, without waiting for the stream timeout. If no other
 * member is known yet, tries the seed again in parallel. Otherwise requests a push/pull with another member.
 */
export function onFastRetryTimer(swim: Swim, key: string, nowMs: number): void {
  const seed = swim.seeds.get(key);
  if (!seed) return;
  seed.isFastRetryScheduled = false;
  if (seed.isAnswered || swim.isLeaving) return;
  if (swim.aliveOthers() > 0) return requestEcho(swim, nowMs);
  attempt(swim, key, seed, nowMs);
  scheduleFastRetry(swim, key, seed, nowMs);
}

function keyOf({ host, port }: Endpoint): string {
  return `${host} ${port}`;
}

/** Tracks a failed member for periodic reconnection attempts. */
export function rememberLost(swim: Swim, { endpoint }: Member, nowMs: number): void {
  if (swim.settings.rejoinIntervalMs <= 0) return;
  const key = keyOf(endpoint);
  const lost: LostMember = { endpoint, attempts: 0, nextAtMs: 0, sinceMs: nowMs };
  lost.nextAtMs = nowMs + backoffMs(swim, 0);
  swim.lost.delete(key);
  swim.lost.set(key, lost);
  if (swim.lost.size > lostMax) swim.lost.delete(swim.lost.keys().next().value!);
}

/** Stops retrying a member that has returned or has left gracefully. */
export function forgetLost(swim: Swim, { endpoint }: Member): void {
  if (swim.lost.size > 0) swim.lost.delete(keyOf(endpoint));
}

export function onRejoinTimer(swim: Swim, nowMs: number): void {
  const { rejoinIntervalMs, rejoinForMs } = swim.settings;
  scheduleRound(swim, "rejoin", nowMs + rejoinIntervalMs * (0.75 + swim.random.next() / 2));
  if (swim.isLeaving) return;
  const due: [string, RetryState][] = dueSeeds(swim, nowMs);
  for (const [key, lost] of swim.lost) {
    if (nowMs - lost.sinceMs > rejoinForMs) swim.lost.delete(key);
    else if (lost.nextAtMs <= nowMs && !swim.seeds.has(key)) due.push([key, lost]);
  }
  for (let tries = 0; tries < triesMax && due.length > 0; tries++) {
    const [[key, it]] = due.splice(Math.floor(swim.random.next() * due.length), 1);
    attempt(swim, key, it, nowMs);
  }
}

/**
 * Returns the seeds that are due for a retry and are not members. Postpones the next check of seeds that are members.
 */
function dueSeeds(swim: Swim, nowMs: number): [string, Seed][] {
  const due = [...swim.seeds].filter(([, { nextAtMs }]) => nextAtMs <= nowMs);
  if (due.length === 0) return due;
  const present = presentEndpoints(swim);
  const { rejoinIntervalMaxMs } = swim.settings;
  return due.filter(([key, seed]) => {
    if (!present.has(key)) return true;
    seed.attempts = 0;
    seed.nextAtMs = nowMs + rejoinIntervalMaxMs / 2;
    return false;
  });
}

function presentEndpoints(swim: Swim): Set<string> {
  const present = new Set([keyOf(swim.self()!.endpoint)]);
  for (const member of swim.members.all()) {
    if (isPresent(member)) present.add(keyOf(member.endpoint));
  }
  return present;
}

function attempt(swim: Swim, key: string, it: RetryState, nowMs: number): void {
  it.nextAtMs = nowMs + swim.settings.streamTimeoutMs + backoffMs(swim, it.attempts++);
  pushPullWith(swim, it.endpoint, { kind: "rejoin", key });
}

/**
 * Returns the backoff delay. It grows with the number of attempts, and with the cluster's size, so that a thousand
 * members do not all dial one dead host.
 */
function backoffMs(swim: Swim, attempts: number): number {
  const { rejoinIntervalMs, rejoinIntervalMaxMs } = swim.settings;
  const alone = Math.min(rejoinIntervalMs * 2 ** Math.min(attempts, 16), rejoinIntervalMaxMs);
  const sharing = Math.max(1, swim.aliveOthers() / 8);
  return alone * sharing * (0.5 + swim.random.next() / 2);
}

/** Handles a successful push/pull with a seed or lost member. */
export function onReached(swim: Swim, key: string): void {
  const it = swim.seeds.get(key) ?? swim.lost.get(key);
  if (!it) return;
  it.attempts = 0;
  const seed = swim.seeds.get(key);
  if (seed) {
    seed.isKnownUnreached = false;
    seed.isAnswered = true;
  }
  swim.lost.delete(key);
  swim.notify({ kind: "reached", endpoint: it.endpoint });
}

/**
 * Handles a failed push/pull with a seed or lost member. Notifies the application once per unreachable seed, and never
 * for lost members.
 */
export function onUnreached(
  swim: Swim,
  key: string,
  endpoint: Endpoint,
  it: Problem,
  nowMs: number,
): void {
  const entry = swim.seeds.get(key) ?? swim.lost.get(key);
  if (entry) entry.nextAtMs = nowMs + backoffMs(swim, entry.attempts);
  const seed = swim.seeds.get(key);
  if (!seed || seed.isKnownUnreached) return;
  seed.isKnownUnreached = true;
  swim.notify({ kind: "unreached", endpoint, problem: it });
}
