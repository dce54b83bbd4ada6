interface Note {
  readonly generation: number;
  /** How often it has failed in a row. */
  readonly failures: number;
  readonly atMs: number;
}

/** What the health checks of a service have said between passes. It can be lost: what is not well fails again. */
export class CheckHistory {
  readonly #notes = new Map<string, Note>();

  /** Whether it is time for an instance's check: those of a service have intervals of their own. */
  isDue(item: string, intervalMs: number, nowMs: number): boolean {
    const atMs = this.#notes.get(item)?.atMs;
    return atMs === undefined || nowMs - atMs >= intervalMs;
  }

  /** Notes what a check has said. Returns how often it has failed in a row. */
  note(item: string, generation: number, ok: boolean, nowMs: number): number {
    const failures = ok ? 0 : this.failures(item, generation) + 1;
    this.#notes.set(item, { generation, failures, atMs: nowMs });
    return failures;
  }

  failures(item: string, generation: number): number {
    const note = this.#notes.get(item);
    return note?.generation === generation ? note.failures : 0;
  }

  /** An instance that was started has all of its failures before it. */
  forget(item: string): void {
    this.#notes.delete(item);
  }

  /** Forgets all instances but these. */
  keepOnly(items: ReadonlySet<string>): void {
    for (const item of this.#notes.keys()) if (!items.has(item)) this.#notes.delete(item);
  }
}
