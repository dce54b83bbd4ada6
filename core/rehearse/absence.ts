import {
  durationMs,
  exclusiveWaitMs,
  type Instance,
  isExclusive,
  scheduleOf,
} from "../plan/mod.ts";
import type { Clout } from "../clout/mod.ts";
import type { Outcome } from "./outcomes.ts";

/** What it takes to tell for how long an instance is away. */
export interface AbsenceInput {
  readonly outcome: Outcome;
  readonly clout: Clout;
  /** Whether its host is lost, and not drained. */
  readonly isLost: boolean;
  /** Whether its host goes down after the drain. */
  readonly isRebooted?: boolean;
  /** Whether its data moves with it. */
  readonly movesData: boolean;
  /** How many others of its node serve now, and stay where they are. */
  readonly others: number;
  /** How long its last start took, where that is known. */
  readonly startMs?: number;
  /** After how long a loss is known. */
  readonly knownMs: number;
}

/** For how long nobody serves in an instance's place, in the parts of which that is made. */
export interface Absence {
  /** Absent where that is until its host is back. */
  readonly awayMs?: number;
  readonly reason:
    | "others"
    /** It runs on until its replacement is ready, or where it is. */
    | "runs-on"
    | "stopped"
    | "new"
    /** Nobody is served by it: the next host has its later runs. */
    | "job"
    /** Its data moves with it: it is stopped for the last of it. */
    | "data"
    /** It may not run twice: it stops first. */
    | "exclusive"
    | "lost"
    | "waits";
  /** How many others serve. */
  readonly others?: number;
  /** Until another host may start it. */
  readonly waitMs?: number;
  /** Until it has started; absent where no event tells. */
  readonly startMs?: number;
}

export function absenceOf(input: AbsenceInput): Absence {
  const { outcome, clout, isLost, isRebooted, movesData, others, startMs, knownMs } = input;
  const { from, to, left, instance } = outcome;
  if (from === undefined) return { awayMs: 0, reason: "new" };
  if (instance.want === "stopped") return { awayMs: 0, reason: "stopped" };
  const isJob = scheduleOf(clout.vertexes.get(instance.vertex)) !== undefined;
  if (isJob && to.length > 0 && left !== "waits") return { awayMs: 0, reason: "job" };
  if (others > 0 && !isJob) return { awayMs: 0, reason: "others", others };
  const isLeft = to.length === 0 || left === "waits";
  if (isLeft) return isLost || isRebooted ? { reason: "waits" } : { awayMs: 0, reason: "runs-on" };
  const isAlone = isExclusive(clout, instance);
  const start = startMs === undefined ? {} : { startMs };
  if (!isLost && movesData) return { awayMs: startMs ?? 0, reason: "data", ...start };
  if (!isLost && !isAlone) return { awayMs: 0, reason: "runs-on" };
  const waitMs = !isLost ? 0 : isAlone ? exclusiveWaitMs(stopMsOf(clout, instance)) : knownMs;
  return {
    awayMs: waitMs + (startMs ?? 0),
    reason: isAlone ? "exclusive" : "lost",
    ...(waitMs > 0 && { waitMs }),
    ...start,
  };
}

function stopMsOf(clout: Clout, { vertex }: Instance): number | undefined {
  return durationMs(clout.vertexes.get(vertex)?.properties.get("stop_timeout"));
}
