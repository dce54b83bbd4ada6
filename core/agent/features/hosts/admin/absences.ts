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

/** So many live hosts see to it that the absence of one is told: the first at once, each next one where those before it did not. */
const tellersMax = 4;

/** What is wrong with the documents of one host alone, and does not pass. */
const damages: ReadonlySet<string> = new Set(["STATE_DAMAGED", "STATE_FORMAT_NEWER"]);

/** A host that this one has seen dead. */
interface Absence {
  news: "dead" | "back";
  /** Since when that is so, by our monotonic clock. */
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

/** Tells what is this host's to tell. Returns after how long there is more; nothing where only a change brings more. */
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
      // It may be back, and not known to be: heartbeats of dead hosts are read now and then.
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

/** Tells of one host. Where what the state has of that is damaged, the others are told of all the same. */
async function attempt(context: EngineContext, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof ProblemError) || !damages.has(error.problem.code)) throw error;
    const { what, why } = error.problem;
    context.logger.log("warning", what, { why });
  }
}

/** Takes note of who is dead, and who is alive again: one that has left, or was removed, is told as that. */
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

/** Returns how long a host leaves it to others; for ever where enough are before it. One that is back tells it itself, if it can. */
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
