import {
  durationMs,
  exclusiveWaitMs,
  type Instance,
  isExclusive,
  outermost,
  scheduleOf,
} from "../plan/mod.ts";
import type { Clout } from "../clout/mod.ts";
import type { Outcome } from "./outcomes.ts";

export interface DowntimeEstimateInput {
  readonly outcome: Outcome;
  readonly clout: Clout;
  /** Whether the instance's host fails, as opposed to being drained. */
  readonly isLost: boolean;
  /** Whether the instance's host is rebooted after the drain. */
  readonly isRebooted?: boolean;
  /** Whether the instance's data is moved too. */
  readonly movesData: boolean;
  /** The number of other replicas that are serving and stay on their hosts. */
  readonly others: number;
  /** The duration of the instance's last start, if known. */
  readonly startMs?: number;
  /** The time needed to detect a failed host. */
  readonly knownMs: number;
}

/** The estimated downtime of an instance, split by cause. */
export interface DowntimeEstimate {
  /** The total downtime. Absent if the downtime lasts until the host returns. */
  readonly awayMs?: number;
  readonly reason:
    | "others"
    /** The instance keeps running, either until its replacement is ready or on its current host. */
    | "runs-on"
    | "stopped"
    | "new"
    /** The instance is a job, whose later runs take place on the new host. */
    | "job"
    /** The instance is stopped while the last part of its data is copied. */
    | "data"
    /** An exclusive instance must stop before the replacement starts. */
    | "exclusive"
    | "lost"
    | "waits";
  /** The number of other replicas that keep serving. */
  readonly others?: number;
  /** The time until another host may start the instance. */
  readonly waitMs?: number;
  /** The time that the instance needs to start. Absent if no event records a start. */
  readonly startMs?: number;
}

export function estimateDowntime(input: DowntimeEstimateInput): DowntimeEstimate {
  const { outcome, clout, isLost, isRebooted, movesData, others, startMs, knownMs } = input;
  const { from, to, left, instance } = outcome;
  if (from === undefined) return { awayMs: 0, reason: "new" };
  if (instance.want === "stopped") return { awayMs: 0, reason: "stopped" };
  const isJob = scheduleOf(clout.vertexes.get(instance.vertex)) !== undefined;
  if (isJob && to.length > 0 && left !== "waits") return { awayMs: 0, reason: "job" };
  if (others > 0 && !isJob) return { awayMs: 0, reason: "others", others };
  const isLeft = to.length === 0 || left === "waits";
  if (isLeft) return isLost || isRebooted ? { reason: "waits" } : { awayMs: 0, reason: "runs-on" };
  // The programs inside an exclusive pod stop and start with it.
  const vertex = clout.vertexes.get(instance.vertex);
  const root = { vertex: vertex ? outermost(clout, vertex).id : instance.vertex };
  const exclusive = [instance, root].find((each) => isExclusive(clout, each));
  const mustRunOnce = exclusive !== undefined;
  const start = startMs === undefined ? {} : { startMs };
  if (!isLost && movesData) return { awayMs: startMs ?? 0, reason: "data", ...start };
  if (!isLost && !mustRunOnce) return { awayMs: 0, reason: "runs-on" };
  const waitMs = !isLost ? 0 : mustRunOnce ? exclusiveWaitMs(stopMsOf(clout, exclusive)) : knownMs;
  return {
    awayMs: waitMs + (startMs ?? 0),
    reason: mustRunOnce ? "exclusive" : "lost",
    ...(waitMs > 0 && { waitMs }),
    ...start,
  };
}

function stopMsOf(clout: Clout, { vertex }: Pick<Instance, "vertex">): number | undefined {
  return durationMs(clout.vertexes.get(vertex)?.properties.get("stop_timeout"));
}
