import { formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import type { Progress } from "./progress.ts";

/** The limit for all services together. */
const stepsMax = 200;
/** A client follows a change as soon as the agent has accepted it, so an older step belongs to an earlier request. */
const ageMsMax = 10_000;

interface EndedStep {
  readonly ref: ServiceRef;
  readonly generation: number;
  readonly progress: Progress;
  /** A monotonic time. */
  readonly atMs: number;
}

/** The latest steps on this host. A change starts before its client follows it, so its first steps may have ended by then. */
export class RecentSteps {
  #steps: EndedStep[] = [];

  add(step: EndedStep): void {
    if (this.#steps.push(step) > stepsMax) this.#steps.shift();
  }

  /** Removes and returns the recent steps of a generation and of later generations. */
  take(ref: ServiceRef, generation: number, nowMs: number): Progress[] {
    const { taken = [], kept = [] } = Object.groupBy(
      this.#steps,
      (each) =>
        formatServiceRef(each.ref) === formatServiceRef(ref) && each.generation >= generation
          ? "taken"
          : "kept",
    );
    this.#steps = kept;
    return taken.filter(({ atMs }) => nowMs - atMs <= ageMsMax).map(({ progress }) => progress);
  }
}
