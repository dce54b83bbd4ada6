/**
 * Lifeguard's local health score, where 0 is healthy. The score rises with each refutation and each failed probe that
 * lacks nacks, because both suggest that the local member is at fault. A higher score slows down probing.
 */
export class Awareness {
  readonly #max: number;
  #score = 0;

  /** The score stays below `max`. */
  constructor(max: number) {
    this.#max = max;
  }

  get score(): number {
    return this.#score;
  }

  add(delta: number): void {
    this.#score = Math.min(Math.max(this.#score + delta, 0), this.#max - 1);
  }

  /** Multiplies a duration by the health score plus one. */
  scale(durationMs: number): number {
    return durationMs * (this.#score + 1);
  }
}
