/**
 * Schedules the periodic rounds. They are paused while there are no other members, so that a lone member does not
 * wake up for them. The step that adds a member resumes them on their original schedule.
 */
import type { Round } from "./state.ts";
import type { Swim } from "./swim.ts";

/** Schedules the next round, or pauses the round if there is no member to contact. */
export function scheduleRound(swim: Swim, kind: Round, atMs: number): void {
  if (hasOthers(swim, kind)) swim.schedule({ kind }, atMs);
  else swim.pausedRounds.set(kind, atMs);
}

/** Resumes the paused rounds that have a member to contact again. */
export function resumeRounds(swim: Swim, nowMs: number): void {
  for (const [kind, atMs] of swim.pausedRounds) {
    if (!hasOthers(swim, kind)) continue;
    swim.pausedRounds.delete(kind);
    const missed = Math.max(0, Math.ceil((nowMs - atMs) / intervalMsOf(swim, kind)));
    swim.schedule({ kind }, atMs + missed * intervalMsOf(swim, kind));
  }
}

/**
 * Scales the push/pull interval logarithmically above 32 members, because the total traffic grows with the square of
 * the cluster's size.
 */
export function pushPullIntervalMs({ settings, members }: Swim): number {
  const factor = members.size <= 32 ? 1 : Math.ceil(Math.log2(members.size) - 5) + 1;
  return settings.pushPullIntervalMs * factor;
}

/** Dead members count too, because the probe round must run to remove them. */
function hasOthers({ members, seeds, lost }: Swim, kind: Round): boolean {
  return kind === "rejoin" ? seeds.size + lost.size > 0 : members.size > 1;
}

function intervalMsOf(swim: Swim, kind: Round): number {
  if (kind === "pushPull") return pushPullIntervalMs(swim);
  return kind === "probe" ? swim.settings.probeIntervalMs : swim.settings.rejoinIntervalMs;
}
