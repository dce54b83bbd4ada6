/** What is asked for sooner than this is asked for at once. */
const atOnceMs = 100;

/** So many passes in a row may ask for the next one at once: what needs that is done by then. */
const hastyMax = 20;

const pauseMs = 1_000;

/** Keeps the passes over one service apart, so that a wait which is over, and is asked for again, never uses a whole processor. */
export class Haste {
  #hasty = 0;

  /** To be called where something new is asked for: that does not wait for what came before it. */
  forget(): void {
    this.#hasty = 0;
  }

  /** Returns after how long the next pass begins that is asked for after `askedMs`. */
  delayMs(askedMs: number): number {
    this.#hasty = askedMs < atOnceMs ? this.#hasty + 1 : 0;
    return this.#hasty > hastyMax ? pauseMs : Math.max(0, askedMs);
  }
}
