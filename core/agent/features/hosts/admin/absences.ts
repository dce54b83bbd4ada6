import { ProblemError } from "../../../../base/mod.ts";
import { type AbsenceSpec, isConflict } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { AgentEvent } from "../../../runtime/context/events.ts";
import {
  afterMs,
  type Controller,
  onMembership,
  onStart,
} from "../../../runtime/controllers/controller.ts";
import { leaderRank, liveHosts } from "../../../runtime/controllers/leader_order.ts";
import { shortBootId } from "../../../runtime/members/boot_id.ts";
import { writtenAt } from "../../../runtime/members/heartbeat_words.ts";

/** The number of live hosts that try to record an absence, one after the other. */
const recordersMax = 4;

/** The delay before the next of those hosts tries. */
const takeoverStepMs = 4_000;

/** Permanent errors that affect the documents of a single host. */
const damageCodes: ReadonlySet<string> = new Set(["STATE_DAMAGED", "STATE_FORMAT_NEWER"]);

interface Absence {
  change: "dead" | "back";
  /** The monotonic time of the last liveness change. */
  sinceMs: number;
  isDone: boolean;
}

/** Records one event when a host goes down and one when it returns, even if the recording host crashes. */
export function absenceController(
  context: EngineContext,
  heartbeatBefore: string | undefined,
): Controller {
  const absences = new Map<string, Absence>();
  let hasRecordedReturn = false;
  return {
    name: "absences",
    action: "record that a host is down or back",
    triggers: [onStart, onMembership(context.membership)],
    retryDelay: { ms: takeoverStepMs },
    async reconcile(_, signal) {
      if (!hasRecordedReturn) {
        await ignoringDamage(context, () => recordOwnReturn(context, heartbeatBefore));
      }
      hasRecordedReturn = true;
      return afterMs(await recordDueAbsences(context, absences, signal));
    },
  };
}

/** Records the absences that are due on this host. Returns the delay until the next is due, if any. */
async function recordDueAbsences(
  context: EngineContext,
  absences: Map<string, Absence>,
  signal: AbortSignal,
): Promise<number | undefined> {
  const { clock, membership } = context;
  update(context, absences);
  if (absences.size === 0) return undefined;
  const alive = liveHosts(membership);
  let waitMs: number | undefined;
  for (const [host, absence] of absences) {
    if (absence.isDone) continue;
    const delayMs = takeoverDelayMs(context.host, alive, host, absence);
    const leftMs = delayMs + absence.sinceMs - clock.monotonicMs();
    if (leftMs > 0) {
      if (leftMs < Infinity) waitMs = Math.min(waitMs ?? Infinity, leftMs);
      continue;
    }
    if (signal.aborted) break;
    if (absence.change === "dead") {
      // The host may have returned unnoticed, because the heartbeats of dead hosts are rarely read.
      await membership.look(host);
      if (membership.liveness(host) !== "dead") continue;
    }
    await ignoringDamage(
      context,
      () =>
        absence.change === "dead" ? recordHostDead(context, host) : recordHostBack(context, host),
    );
    absence.isDone = true;
    if (absence.change === "back") absences.delete(host);
  }
  return waitMs;
}

/** Logs a damaged document instead of throwing, so that the events of other hosts are still recorded. */
async function ignoringDamage(context: EngineContext, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof ProblemError) || !damageCodes.has(error.problem.code)) throw error;
    const { what, why } = error.problem;
    context.logger.log("warning", what, { why });
  }
}

/** Tracks dead and returned hosts. Hosts that left or were removed get other events, so they are dropped. */
function update({ clock, membership }: EngineContext, absences: Map<string, Absence>): void {
  const sinceMs = clock.monotonicMs();
  const dead = new Set(membership.away().filter((id) => membership.liveness(id) === "dead"));
  for (const id of dead) {
    if (absences.get(id)?.change !== "dead") {
      absences.set(id, { change: "dead", sinceMs, isDone: false });
    }
  }
  if (absences.size === 0) return;
  const known = new Set(membership.list().map(({ id }) => id));
  for (const [id, { change }] of absences) {
    const liveness = membership.liveness(id);
    if (!known.has(id) || liveness === "left") absences.delete(id);
    else if (change === "dead" && liveness === "alive") {
      absences.set(id, { change: "back", sinceMs, isDone: false });
    }
  }
}

/** Returns how long this host waits for hosts earlier in the leader order. A returning host goes first itself. */
function takeoverDelayMs(
  self: string,
  alive: readonly string[],
  host: string,
  { change }: Absence,
): number {
  const others = alive.filter((id) => id !== host);
  const rank = leaderRank(host, others, self) +
    (change === "back" ? 1 : 0);
  return rank < recordersMax ? rank * takeoverStepMs : Infinity;
}

/** Records the `host-dead` event, unless another host has recorded it. */
async function recordHostDead(context: EngineContext, host: string): Promise<void> {
  const { store } = context;
  const spec = await store.host(host).read();
  const heartbeat = await store.heartbeat(host);
  // A host that was removed in the meantime gets a removal event instead.
  if (spec === undefined || heartbeat === undefined) return;
  await recordOnce(context, host, { heartbeat }, { type: "host-dead", data: { host: spec.name } });
}

/** Records the `host-back` event if the host was recorded as down and its return is not recorded yet. */
async function recordHostBack(context: EngineContext, host: string): Promise<void> {
  const { store } = context;
  const before = (await store.absence(host).newest())?.spec;
  if (before === undefined || before.isBack && before.isTold) return;
  await recordReturn(context, host, before.heartbeat);
}

/**
 * Records this host's own return, even if all hosts were down. `heartbeat` is the previous agent process's last one.
 */
async function recordOwnReturn(
  context: EngineContext,
  heartbeat: string | undefined,
): Promise<void> {
  const { host, options } = context;
  // A heartbeat starts with the boot id. The same boot id means that only the agent restarted.
  if (heartbeat === undefined || heartbeat.startsWith(shortBootId(options.boot))) {
    return await recordHostBack(context, host);
  }
  await recordReturn(context, host, heartbeat);
}

async function recordReturn(
  context: EngineContext,
  host: string,
  heartbeat: string,
): Promise<void> {
  const name = (await context.store.host(host).read())?.name ?? host;
  const since = writtenAt(heartbeat);

  const data = { host: name, ...(since !== undefined && { since }) };
  await recordOnce(context, host, { heartbeat, isBack: true }, { type: "host-back", data });
}

/**
 * Records an event on only one host: claims it by compare-and-swap, records it, then marks it as done. If the host
 * crashes in between, the next host records the event.
 */
async function recordOnce(
  { recorder, store }: EngineContext,
  host: string,
  spec: AbsenceSpec,
  event: AgentEvent,
): Promise<void> {
  const document = store.absence(host);
  const before = await document.newest();
  const { heartbeat, isBack, isTold } = before?.spec ?? {};
  if (isTold && heartbeat === spec.heartbeat && !isBack === !spec.isBack) return;
  try {
    const claimed = await document.write(spec, before?.generation ?? 0, {
      isPart: true,
      read: before,
    });
    await recorder.record(event);
    await document.write({ ...spec, isTold: true }, claimed.generation, { read: claimed });
  } catch (error) {
    // Another host was faster, or the host was removed.
    if (!isConflict(error)) throw error;
  }
}
