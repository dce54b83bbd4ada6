/** Tracks the services whose programs are frozen for a backup, so that a pause does not count as a failed health check. */
import { formatServiceRef, type ServiceRef } from "../../../base/mod.ts";

interface Pause {
  readonly ended: Promise<unknown>;
  isOver: boolean;
}

export class Pauses {
  /** The latest pause of each service. The backup queue lets a service have one pause at a time. */
  readonly #latest = new Map<string, Pause>();

  during<T>(ref: ServiceRef, work: () => Promise<T>): Promise<T> {
    const done = work();
    const pause: Pause = {
      isOver: false,
      ended: done.catch(() => {}).then(() => pause.isOver = true),
    };
    this.#latest.set(formatServiceRef(ref), pause);
    return done;
  }

  /** Runs a check after the present pause, and repeats it if it has failed during a new pause. */
  async check<T extends { readonly ok: boolean }>(
    ref: ServiceRef,
    run: () => Promise<T>,
  ): Promise<T> {
    const service = formatServiceRef(ref);
    const pause = this.#latest.get(service);
    if (pause && !pause.isOver) await pause.ended;
    const result = await run();
    return result.ok || this.#latest.get(service) === pause ? result : await this.check(ref, run);
  }
}
