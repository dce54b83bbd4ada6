import type { Json } from "../../../../base/mod.ts";
import type { Observation } from "../readiness.ts";

/**
 * How long a process has to run after its start before it counts as started: longer than an interpreter takes to refuse a bad
 * script.
 */
const settleMs = 300;

/** The same where it has ended by itself more than once of late. */
const recoverMs = 5_000;

/** What has ended so often since it was started does not come up by itself. */
const endsMax = 3;

/** A program that exits cleanly at longer intervals may be meant to: its restart policy runs it periodically. */
const endsWithinMs = 15_000;

/** How long something has to run well before its earlier ends are forgotten. */
const forgivenAfterMs = 60_000;

/** The same after a crash, as in Kubernetes' crash loop backoff. */
const crashForgivenAfterMs = 10 * 60_000;

/** A crash loop is over when the program has run twice as long as before its last crash, or this long. */
const crashRecoverMaxMs = 60_000;

/** What is known of the processes of one item. */
interface Run {
  readonly pid?: Json;
  /** Since when (monotonic) it runs; absent while it does not. */
  readonly sinceMs?: number;
  /** It was found running since it was started. */
  readonly wasSeen: boolean;
  /** How often it has ended by itself since it was started. */
  readonly ends: number;
  /** When it did so last. */
  readonly endedMs?: number;
  /** Whether its last known end was a crash: a signal, or an exit code other than 0. */
  readonly hasCrashed?: boolean;
  /** How long it had run before its last end. */
  readonly uptimeMs?: number;
  /** How often its manager has started it again, by its plugin's count. */
  readonly restarts?: number;
  /** It was seen to end, and its manager has not counted that yet: it does so when it starts it again. */
  readonly isUncounted?: boolean;
  /** How it ended last, as its plugin says it. */
  readonly ending?: string;
  /** What its plugin advised then. */
  readonly fix?: string;
  /** The same as `ending`, in parts. */
  readonly ended?: Observation["ended"];
  /** How often it was started again since it was started as asked, by whom ever. */
  readonly again: number;
}

const never: Run = { wasSeen: false, ends: 0, again: 0 };

/**
 * Since when the processes of a service run, and how often they have ended by themselves: what is ready has to stay so.
 *
 * It is known by looks alone. After a restart of the agent, what runs is taken for something that has always run.
 */
export class Runs {
  readonly #runs = new Map<string, Run>();
  readonly #resumed = new Map<string, number>();

  /** Notes that an item has just been started; with `isAgain`, because it had ended by itself. */
  started(id: string, nowMs: number, isAgain = false): void {
    const { ends, endedMs, hasCrashed, uptimeMs, ending, fix, ended, again } = isAgain
      ? this.#runs.get(id) ?? { ...never, again: this.#resumed.get(id) ?? 0 }
      : never;
    this.#resumed.delete(id);
    this.#runs.set(id, {
      ...{ sinceMs: nowMs, wasSeen: false, ends, endedMs, hasCrashed, uptimeMs },
      ...{ ending, fix, ended },
      again: isAgain ? again + 1 : 0,
    });
  }

  /** Goes on with what the agent's life before has counted. */
  resume(id: string, restarts: number): void {
    if (!this.#runs.has(id)) this.#resumed.set(id, restarts);
  }

  /** Notes how an item was found. */
  seen(
    id: string,
    { phase, why, fix, ended, attributes }: Pick<
      Observation,
      "phase" | "why" | "fix" | "ended" | "attributes"
    >,
    nowMs: number,
  ): void {
    const { pid } = attributes;
    const restarts = typeof attributes.restarts === "number" ? attributes.restarts : undefined;
    const isUp = phase === "ready" || phase === "degraded" ||
      phase === "starting" && pid !== undefined;
    const known = this.#runs.get(id);
    if (known === undefined) {
      const sinceMs = isUp ? -Infinity : undefined;
      const again = this.#resumed.get(id) ?? restarts ?? 0;
      this.#runs.set(id, {
        ...{ pid, sinceMs, wasSeen: isUp, ends: 0, restarts, ending: why, fix, ended, again },
      });
      return;
    }
    const wasUp = known.sinceMs !== undefined;
    // A unit that is deactivating is still up and has no pid. Its end is counted in the next phase.
    const isAnother = isUp && known.pid !== undefined && pid !== undefined && pid !== known.pid;
    const hasFallen = wasUp && !isUp && (phase === "failed" || phase === "starting") &&
      (known.wasSeen || phase === "failed" || (restarts ?? 0) > 0);
    const counted = restarts === undefined || !known.wasSeen && known.restarts === undefined
      ? 0
      : restarts -
        (known.restarts !== undefined && known.restarts <= restarts ? known.restarts : 0);
    const unseen = known.isUncounted ? counted - 1 : counted;
    const endsNow = Math.max(unseen, hasFallen || wasUp && isAnother ? 1 : 0);
    const hasCrashed = ended ? ended.exitCode !== 0 : known.hasCrashed;
    const uptimeMs = nowMs - (known.sinceMs ?? nowMs);
    const isRare = known.ends < endsMax && nowMs - (known.endedMs ?? nowMs) > endsWithinMs;
    const isForgiven = hasCrashed
      ? uptimeMs >= crashForgivenAfterMs
      : isRare || uptimeMs >= forgivenAfterMs;
    this.#runs.set(id, {
      pid: isUp ? pid ?? known.pid : pid,
      hasCrashed,
      uptimeMs: endsNow > 0 ? uptimeMs : known.uptimeMs,
      ...(isUp && { sinceMs: wasUp && !isAnother ? known.sinceMs : nowMs }),
      wasSeen: known.wasSeen || isUp,
      ends: (isForgiven ? 0 : known.ends) + endsNow,
      endedMs: endsNow > 0 ? nowMs : known.endedMs,
      restarts,
      isUncounted: !isUp && counted === 0 && (hasFallen || known.isUncounted),
      ending: isUp ? known.ending : why,
      fix: isUp ? known.fix : fix,
      ended: isUp ? known.ended : ended,
      again: known.again + newRestarts(known.restarts, restarts),
    });
  }

  /** For how long an item has run without an end: 0 where it does not, and for ever where nothing of it runs. */
  lastedMs(id: string, nowMs: number): number {
    const run = this.#runs.get(id);
    if (run === undefined) return Infinity;
    return run.sinceMs === undefined ? 0 : nowMs - run.sinceMs;
  }

  ends(id: string): number {
    return this.#runs.get(id)?.ends ?? 0;
  }

  /** How much longer an item has to run until it counts as started. */
  startedInMs(id: string, nowMs: number): number {
    return wholeMs(settleMs - this.lastedMs(id, nowMs));
  }

  /** How much longer an item that has ended by itself more than once has to run until that is believed to be over. */
  recoveredInMs(id: string, nowMs: number): number {
    const { ends = 0, hasCrashed, uptimeMs = 0 } = this.#runs.get(id) ?? {};
    if (ends < 2) return 0;
    const provingMs = hasCrashed && ends >= endsMax ? Math.min(2 * uptimeMs, crashRecoverMaxMs) : 0;
    return wholeMs(Math.max(recoverMs, provingMs) - this.lastedMs(id, nowMs));
  }

  /** Whether an item ends again and again: it may run at this moment, and is not expected to go on. */
  isLooping(id: string, nowMs: number): boolean {
    return this.ends(id) >= endsMax && this.recoveredInMs(id, nowMs) > 0;
  }

  /** Says how an item ended last, and how often it has; nothing where it has not. */
  tell(id: string): string | undefined {
    const { ends = 0, ending } = this.#runs.get(id) ?? {};
    if (ends < 2) return ending;
    const often = `It has ended ${ends} times since it was started`;
    return ending === undefined ? often : `${ending}. ${often}`;
  }

  /** How an item ended last, in parts. */
  endOf(id: string): Observation["ended"] {
    return this.#runs.get(id)?.ended;
  }

  /** How often an item was started again since it was started as asked. */
  restarts(id: string): number {
    return this.#runs.get(id)?.again ?? 0;
  }

  /** What its plugin advised when an item ended last. */
  fixOf(id: string): string | undefined {
    return this.#runs.get(id)?.fix;
  }

  /** Forgets all items but these. */
  keepOnly(items: ReadonlySet<string>): void {
    for (const notes of [this.#runs, this.#resumed]) {
      for (const id of notes.keys()) if (!items.has(id)) notes.delete(id);
    }
  }
}

/** Returns how many restarts a manager has added to its count, which begins anew when the item is started by hand. */
function newRestarts(before: number | undefined, now: number | undefined): number {
  if (now === undefined) return 0;
  return before === undefined || before > now ? now : now - before;
}

/** Returns what is left of a time, in whole milliseconds: a rest from rounding may be too short for any clock to show its end. */
function wholeMs(leftMs: number): number {
  return Math.max(0, Math.ceil(leftMs));
}
