import type { GossipSettings } from "./settings.ts";

/**
 * Lifeguard's dynamic suspicion timeout, after which a suspect is declared dead. It starts at the maximum, and shrinks
 * with each independent confirmation from another member.
 */
export class Suspicion {
  readonly #startMs: number;
  readonly #minMs: number;
  readonly #maxMs: number;
  readonly #confirmationsExpected: number;
  readonly #accusers: Set<string>;
  #wasExtended = false;

  /** `members` is the number of known members, whatever their state. */
  constructor(settings: GossipSettings, members: number, accuser: string, nowMs: number) {
    this.#startMs = nowMs;
    this.#minMs = suspicionMinMs(settings, members);
    this.#maxMs = this.#minMs * settings.suspicionMaxMultiplier;
    const wanted = settings.suspicionMultiplier - 2;
    // A small cluster has too few members to confirm a suspicion, so the minimum timeout applies from the start.
    this.#confirmationsExpected = members - 2 < wanted ? 0 : wanted;
    this.#accusers = new Set([accuser]);
  }

  /** When the member is to be declared dead. */
  get deadlineMs(): number {
    if (this.#confirmationsExpected < 1) return this.#startMs + this.#minMs;
    const confirmations = this.#accusers.size - 1;
    const share = Math.log(confirmations + 1) / Math.log(this.#confirmationsExpected + 1);
    const lastsMs = Math.floor(this.#maxMs - (this.#maxMs - this.#minMs) * share);
    return this.#startMs + Math.max(this.#minMs, lastsMs);
  }

  /**
   * Records a confirmation, and returns whether it counted. Each member counts once, up to the expected number of
   * confirmations.
   */
  confirm(accuser: string): boolean {
    if (this.#accusers.size - 1 >= this.#confirmationsExpected || this.#accusers.has(accuser)) {
      return false;
    }
    this.#accusers.add(accuser);
    return true;
  }

  /**
   * Returns `true`, at most once, if the timer fired so late that the local process must have been paused. The suspect
   * then gets extra time, because its refutation may still be unread.
   */
  extendIfLate(nowMs: number, lateMs: number): boolean {
    if (this.#wasExtended || nowMs - this.deadlineMs <= lateMs) return false;
    this.#wasExtended = true;
    return true;
  }
}

/** Returns the minimum suspicion timeout for a cluster of the given size. */
export function suspicionMinMs(settings: GossipSettings, members: number): number {
  const factor = Math.max(1, Math.log10(Math.max(1, members)));
  return settings.suspicionMultiplier * Math.trunc(factor * 1_000) / 1_000 *
    settings.probeIntervalMs;
}
