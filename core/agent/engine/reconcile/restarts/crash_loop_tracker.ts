import type { Json } from "../../../../base/mod.ts";
import { isServing } from "../observations.ts";
import type { Observation } from "../readiness.ts";

/** The uptime after which a process counts as started. An interpreter rejects a bad script in less time. */
const settleMs = 300;

/** The uptime after which a process that has exited repeatedly counts as recovered. */
const recoverMs = 5_000;

/** The number of exits that counts as a crash loop. */
const crashLoopExits = 3;

/** Clean exits at longer intervals are not a crash loop, because a restart policy can run a program periodically. */
const crashLoopWindowMs = 15_000;

/** The exit count is reset after this much uptime. */
const resetAfterMs = 60_000;

/** After a crash, the exit count is reset only after this much uptime, as in Kubernetes' crash loop backoff. */
const crashResetAfterMs = 10 * 60_000;

/** A crash loop is over when the program has run twice as long as before its last crash, or this long. */
const crashRecoverMaxMs = 60_000;

/** The process history of one item. */
interface ProcessHistory {
  readonly pid?: Json;
  /** The start of the current process on the monotonic clock, or `undefined` if no process is running. */
  readonly sinceMs?: number;
  /** The item has been observed running since it was started. */
  readonly wasSeen: boolean;
  /** The number of unrequested exits since the item was started. */
  readonly exits: number;
  /** The time of the last exit. */
  readonly endedMs?: number;
  /** Whether the last exit was a crash: a signal, or an exit code other than 0. */
  readonly hasCrashed?: boolean;
  /** The uptime before the last exit. */
  readonly uptimeMs?: number;
  /** The service manager's restart count, as reported by the plugin. */
  readonly managerRestarts?: number;
  /** An exit was observed that the service manager will count only at the next restart. */
  readonly isUncounted?: boolean;
  /** The plugin's description of the last exit. */
  readonly exitReason?: string;
  /** The fix that the plugin suggested at the last exit. */
  readonly fix?: string;
  /** The structured details of the last exit. */
  readonly ended?: Observation["ended"];
  /** The number of restarts, by the agent or the service manager, since the last requested start. */
  readonly restartCount: number;
}

const emptyHistory: ProcessHistory = { wasSeen: false, exits: 0, restartCount: 0 };

/**
 * Tracks the uptime and the exits of a service's processes from observations, to detect crash loops. After the agent
 * restarts, a running process is assumed to have unlimited uptime.
 */
export class CrashLoopTracker {
  readonly #histories = new Map<string, ProcessHistory>();
  readonly #resumed = new Map<string, number>();

  /** Records a start. `isRestart` marks a restart after a failure, which keeps the exit history. */
  started(id: string, nowMs: number, isRestart = false): void {
    const { exits, endedMs, hasCrashed, uptimeMs, exitReason, fix, ended, restartCount } = isRestart
      ? this.#histories.get(id) ?? { ...emptyHistory, restartCount: this.#resumed.get(id) ?? 0 }
      : emptyHistory;
    this.#resumed.delete(id);
    this.#histories.set(id, {
      ...{ sinceMs: nowMs, wasSeen: false, exits, endedMs, hasCrashed, uptimeMs },
      ...{ exitReason, fix, ended },
      restartCount: isRestart ? restartCount + 1 : 0,
    });
  }

  /** Restores the restart count from before the agent restarted. */
  resume(id: string, restarts: number): void {
    if (!this.#histories.has(id)) this.#resumed.set(id, restarts);
  }

  /** Records an observation, and counts the exits since the previous observation. */
  observe(
    id: string,
    { phase, why, fix, ended, attributes }: Omit<Observation, "runs">,
    nowMs: number,
  ): void {
    const { pid } = attributes;
    // A starting unit may still hand over to another main process, as podman does to conmon.
    const mainPid = phase === "starting" ? undefined : pid;
    const restarts = typeof attributes.restarts === "number" ? attributes.restarts : undefined;
    const isUp = isServing(phase) || phase === "starting" && pid !== undefined;
    const known = this.#histories.get(id);
    if (known === undefined) {
      const sinceMs = isUp ? -Infinity : undefined;
      const restartCount = this.#resumed.get(id) ?? restarts ?? 0;
      const counts = { exits: 0, managerRestarts: restarts, restartCount };
      const exit = { exitReason: why, fix, ended };
      this.#histories.set(id, { pid: mainPid, sinceMs, wasSeen: isUp, ...counts, ...exit });
      return;
    }
    const wasUp = known.sinceMs !== undefined;
    // A deactivating unit is still up but has no pid. Its exit is counted in the next phase.
    const isAnother = isUp && known.pid !== undefined && pid !== undefined && pid !== known.pid;
    const hasExited = wasUp && !isUp && (phase === "failed" || phase === "starting") &&
      (known.wasSeen || phase === "failed" || (restarts ?? 0) > 0);
    const hasBaseline = known.wasSeen || known.managerRestarts !== undefined;
    const counted = hasBaseline ? newRestarts(known.managerRestarts, restarts) : 0;
    const unseen = known.isUncounted ? counted - 1 : counted;
    const newExits = Math.max(unseen, hasExited || wasUp && isAnother ? 1 : 0);
    const hasCrashed = ended ? ended.exitCode !== 0 : known.hasCrashed;
    const uptimeMs = nowMs - (known.sinceMs ?? nowMs);
    const isRare = known.exits < crashLoopExits &&
      nowMs - (known.endedMs ?? nowMs) > crashLoopWindowMs;
    const shouldReset = hasCrashed
      ? uptimeMs >= crashResetAfterMs
      : isRare || uptimeMs >= resetAfterMs;
    this.#histories.set(id, {
      pid: isUp && pid === undefined ? known.pid : mainPid,
      hasCrashed,
      uptimeMs: newExits > 0 ? uptimeMs : known.uptimeMs,
      ...(isUp && { sinceMs: wasUp && !isAnother ? known.sinceMs : nowMs }),
      wasSeen: known.wasSeen || isUp,
      exits: (shouldReset ? 0 : known.exits) + newExits,
      endedMs: newExits > 0 ? nowMs : known.endedMs,
      managerRestarts: restarts,
      isUncounted: !isUp && counted === 0 && (hasExited || known.isUncounted),
      exitReason: isUp ? known.exitReason : why,
      fix: isUp ? known.fix : fix,
      ended: isUp ? known.ended : ended,
      restartCount: known.restartCount + newRestarts(known.managerRestarts, restarts),
    });
  }

  /** Returns an item's uptime: 0 if the item is down, and `Infinity` if the item has no process. */
  uptimeMs(id: string, nowMs: number): number {
    const run = this.#histories.get(id);
    if (run === undefined) return Infinity;
    return run.sinceMs === undefined ? 0 : nowMs - run.sinceMs;
  }

  exitCount(id: string): number {
    return this.#histories.get(id)?.exits ?? 0;
  }

  /** Returns the remaining uptime before an item counts as started. */
  startedInMs(id: string, nowMs: number): number {
    return wholeMs(settleMs - this.uptimeMs(id, nowMs));
  }

  /** Returns the remaining uptime before an item that has exited repeatedly counts as recovered. */
  recoveredInMs(id: string, nowMs: number): number {
    const { exits = 0, hasCrashed, uptimeMs = 0 } = this.#histories.get(id) ?? {};
    if (exits < 2) return 0;
    const requiredMs = hasCrashed && exits >= crashLoopExits
      ? Math.min(2 * uptimeMs, crashRecoverMaxMs)
      : 0;
    return wholeMs(Math.max(recoverMs, requiredMs) - this.uptimeMs(id, nowMs));
  }

  /** Whether an item is in a crash loop, even if its process is running at the moment. */
  isLooping(id: string, nowMs: number): boolean {
    return this.exitCount(id) >= crashLoopExits && this.recoveredInMs(id, nowMs) > 0;
  }

  /** Describes an item's last exit and its exit count. Returns `undefined` if the item has not exited. */
  describeExits(id: string): string | undefined {
    const { exits = 0, exitReason } = this.#histories.get(id) ?? {};
    if (exits < 2) return exitReason;
    const summary = `It has exited ${exits} times since it was started`;
    return exitReason === undefined ? summary : `${exitReason}. ${summary}`;
  }

  exitOf(id: string): Observation["ended"] {
    return this.#histories.get(id)?.ended;
  }

  /** Returns the number of restarts since the last requested start. */
  restarts(id: string): number {
    return this.#histories.get(id)?.restartCount ?? 0;
  }

  fixOf(id: string): string | undefined {
    return this.#histories.get(id)?.fix;
  }

  keepOnly(items: ReadonlySet<string>): void {
    for (const map of [this.#histories, this.#resumed]) {
      for (const id of map.keys()) if (!items.has(id)) map.delete(id);
    }
  }
}

/** Returns the increase of the service manager's restart count. A manual start resets that count. */
function newRestarts(before: number | undefined, now: number | undefined): number {
  if (now === undefined) return 0;
  return before === undefined || before > now ? now : now - before;
}

/** Rounds a remaining time up to whole milliseconds, because a timer cannot wait for a tiny rounding remainder. */
function wholeMs(leftMs: number): number {
  return Math.max(0, Math.ceil(leftMs));
}
