import type { Clock } from "../../../ports/mod.ts";
import type { TrackedStep } from "./tracked_steps.ts";

/** How long a batch waits for steps whose dependencies are still running. */
const lingerMs = 100;

interface Batch {
  readonly steps: TrackedStep[];
  readonly departed: AbortController;
  isLingering: boolean;
  /** The batch has waited for `lingerMs`. */
  isDue: boolean;
}

/** Batches steps that can run as one command. A batch waits briefly for steps that are almost ready. */
export class StepCompanies {
  readonly #clock: Pick<Clock, "sleep">;
  readonly #signal: AbortSignal;
  readonly #byCommand: ReadonlyMap<string | undefined, readonly TrackedStep[]>;
  readonly #companies = new Map<string, Batch>();
  readonly #onDue: () => void;

  constructor(
    steps: Iterable<TrackedStep>,
    clock: Pick<Clock, "sleep">,
    signal: AbortSignal,
    onDue: () => void,
  ) {
    this.#clock = clock;
    this.#signal = signal;
    this.#byCommand = Map.groupBy(steps, ({ command }) => command);
    this.#onDue = onDue;
  }

  add(command: string, step: TrackedStep): void {
    const batch = this.#companies.get(command);
    if (batch) batch.steps.push(step);
    else {
      const departed = new AbortController();
      this.#companies.set(command, { steps: [step], departed, isLingering: false, isDue: false });
    }
  }

  /** Removes and returns the batches that are ready to run. */
  depart(): TrackedStep[][] {
    const departing: TrackedStep[][] = [];
    for (const [command, batch] of this.#companies) {
      if (!batch.isDue && this.#expectsOthers(command)) {
        this.#linger(batch);
        continue;
      }
      this.#companies.delete(command);
      batch.departed.abort();
      departing.push(batch.steps);
    }
    return departing;
  }

  /** Whether another step with this command waits only for steps that are already ready or running. */
  #expectsOthers(command: string): boolean {
    return !this.#signal.aborted &&
      this.#byCommand.get(command)!.some(({ stage, before }) =>
        stage === "held" && before.every((each) => each.stage === "ready" || each.stage === "over")
      );
  }

  #linger(batch: Batch): void {
    if (batch.isLingering) return;
    batch.isLingering = true;
    const signal = AbortSignal.any([this.#signal, batch.departed.signal]);
    void this.#clock.sleep(lingerMs, signal).catch(() => {}).then(() => {
      batch.isDue = true;
      if (!batch.departed.signal.aborted) this.#onDue();
    });
  }
}
