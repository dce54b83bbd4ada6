/** Runs the commands that repair a drift fault, with exponential backoff for a fault that remains. */
import type { DriftFault } from "../../../plugin/mod.ts";
import { Backoff } from "../../runtime/controllers/backoff.ts";
import type { EngineContext } from "../engine_context.ts";

interface Attempts {
  readonly count: number;
  readonly nextAtMs: number;
  readonly error?: string;
}

const commandTimeoutMs = 120_000;
/** A repair can interrupt traffic briefly, so an ineffective repair must become rare. */
const backoff = new Backoff(5_000, 600_000);

export class DriftRepairs {
  /** By fault id. */
  readonly #attempts = new Map<string, Attempts>();

  constructor(private readonly parts: Pick<EngineContext, "clock" | "logger" | "processes">) {}

  isDue({ id, repair }: DriftFault): boolean {
    const nextAtMs = this.#attempts.get(id)?.nextAtMs ?? -Infinity;
    return repair.length > 0 && this.parts.clock.monotonicMs() >= nextAtMs;
  }

  /** Whether the fault has remained after an earlier repair. */
  wasTried({ id }: DriftFault): boolean {
    return this.#attempts.has(id);
  }

  /** Returns the first error of the fault's last repair. */
  errorOf({ id }: DriftFault): string | undefined {
    return this.#attempts.get(id)?.error;
  }

  /** Runs all commands, even after an error. A shutdown waits for the current command, which may have removed an interface. */
  async run({ id, repair, title }: DriftFault, signal: AbortSignal): Promise<void> {
    const { clock, logger, processes } = this.parts;
    let error: string | undefined;
    for (const argv of repair) {
      if (signal.aborted) break;
      const { exit, failure, stderr } = await processes.run({ argv, timeoutMs: commandTimeoutMs });
      if (exit === 0) continue;
      error ??= failure ?? (stderr.trim().split("\n").at(-1) || `exit code ${exit}`);
    }
    if (error) logger.log("warning", `${title}, and the repair has failed: ${error}`);
    const count = (this.#attempts.get(id)?.count ?? 0) + 1;
    const nextAtMs = clock.monotonicMs() + backoff.delayMs(count);
    this.#attempts.set(id, { count, nextAtMs, error });
  }

  /** Resets the backoff of the faults that are gone. */
  retain(faults: readonly DriftFault[]): void {
    for (const id of this.#attempts.keys()) {
      if (!faults.some((each) => each.id === id)) this.#attempts.delete(id);
    }
  }
}
