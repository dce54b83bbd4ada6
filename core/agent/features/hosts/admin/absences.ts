import { ProblemError } from "../../../../base/mod.ts";
import { takeoverStepMs } from "../../../../plan/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import {
  afterMs,
  type Controller,
  onMembership,
  onStart,
} from "../../../runtime/controllers/controller.ts";
import { leaderRank, liveHosts } from "../../../runtime/controllers/leader_order.ts";
import type { MemberFacts } from "../../../runtime/members/membership.ts";
import { tellBack, tellDead, tellOwnReturn } from "./tell_absence.ts";

/** The number of live hosts that try to record an absence, one after the other. */
const tellersMax = 4;

/** Permanent errors that affect the documents of a single host. */
const damages: ReadonlySet<string> = new Set(["STATE_DAMAGED", "STATE_FORMAT_NEWER"]);

interface Absence {
  news: "dead" | "back";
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
    action: "tell that a host is down or back",
    triggers: [onStart, onMembership(context.membership)],
    retryDelay: { ms: takeoverStepMs },
    async reconcile(_, signal) {
      if (!hasRecordedReturn) await attempt(context, () => tellOwnReturn(context, heartbeatBefore));
      hasRecordedReturn = true;
      return afterMs(await lookOnce(context, absences, signal));
    },
  };
}

/** Records the absences that are due on this host. Returns the delay until the next is due, if any. */
async function lookOnce(
  context: EngineContext,
  absences: Map<string, Absence>,
  signal: AbortSignal,
): Promise<number | undefined> {
  const { clock, membership } = context;
  const members = membership.list();
  update(context, members, absences);
  const alive = liveHosts(membership);
  let waitMs: number | undefined;
  for (const [host, absence] of absences) {
    if (absence.isDone) continue;
    const turnMs = turnOf(context.host, alive, host, absence);
    const leftMs = turnMs + absence.sinceMs - clock.monotonicMs();
    if (leftMs > 0) {
      if (leftMs < Infinity) waitMs = Math.min(waitMs ?? Infinity, leftMs);
      continue;
    }
    if (signal.aborted) break;
    if (absence.news === "dead") {
      // The host may have returned unnoticed, because the heartbeats of dead hosts are rarely read.
      await membership.look(host);
      if (membership.liveness(host) !== "dead") continue;
    }
    await attempt(
      context,
      () => absence.news === "dead" ? tellDead(context, host) : tellBack(context, host),
    );
    absence.isDone = true;
    if (absence.news === "back") absences.delete(host);
  }
  return waitMs;
}

/** Logs a damaged document instead of throwing, so that the events of other hosts are still recorded. */
async function attempt(context: EngineContext, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof ProblemError) || !damages.has(error.problem.code)) throw error;
    const { what, why } = error.problem;
    context.logger.log("warning", what, { why });
  }
}

/** Tracks dead and returned hosts. Hosts that left or were removed get other events, so they are dropped. */
function update(
  { clock, membership }: EngineContext,
  members: readonly MemberFacts[],
  absences: Map<string, Absence>,
): void {
  const sinceMs = clock.monotonicMs();
  const dead = new Set(membership.away().filter((id) => membership.liveness(id) === "dead"));
  for (const id of dead) {
    if (absences.get(id)?.news !== "dead") {
      absences.set(id, { news: "dead", sinceMs, isDone: false });
    }
  }
  const known = new Set(members.map(({ id }) => id));
  for (const [id, { news }] of absences) {
    const liveness = membership.liveness(id);
    if (!known.has(id) || liveness === "left") absences.delete(id);
    else if (news === "dead" && liveness === "alive") {
      absences.set(id, { news: "back", sinceMs, isDone: false });
    }
  }
}

/** Returns how long this host waits for hosts earlier in the leader order. A returning host goes first itself. */
function turnOf(
  self: string,
  alive: readonly string[],
  host: string,
  { news }: Pick<Absence, "news">,
): number {
  const others = alive.filter((id) => id !== host);
  const rank = leaderRank(host, others, self) +
    (news === "back" ? 1 : 0);
  return rank < tellersMax ? rank * takeoverStepMs : Infinity;
}
