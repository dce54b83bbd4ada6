/**
 * Decides the race between a restore from a backup and the user's Ctrl-C. A request continues in the agent after its client has gone,
 * so the client may report "nothing was restored" only after the agent has confirmed the cancellation.
 */
import {
  fail,
  formatServiceRef,
  LruCache,
  message,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";

export class RestoreCancellations {
  readonly #states = new LruCache<"reading" | "cancelled" | "committed">({ entriesMax: 1_000 });

  /** Called at the start of each request of a restore. */
  begin(ref: ServiceRef, id: string): void {
    this.#states.set(keyOf(ref, id), this.#states.get(keyOf(ref, id)) ?? "reading");
  }

  /** Throws if the restore may already replace the data. */
  cancel(ref: ServiceRef, id: string): void {
    const state = this.#states.get(keyOf(ref, id));
    if (state !== "committed") this.#states.set(keyOf(ref, id), "cancelled");
    if (state === "reading" || state === "cancelled") return;
    fail("AGENT_DATA_RESTORE", {
      what: "Cannot cancel the restore",
      why: state ? "It has begun to replace the data" : "This agent has not received the request",
      fix: message("See: ", suggest(`event list ${formatServiceRef(ref)}`)),
    });
  }

  /** Makes the restore final. If it was cancelled, discards the data that was read, and throws. */
  async commit(ref: ServiceRef, id: string, discard: () => Promise<unknown>): Promise<void> {
    if (this.#states.get(keyOf(ref, id)) !== "cancelled") {
      return void this.#states.set(keyOf(ref, id), "committed");
    }
    await discard();
    fail("AGENT_DATA_RESTORE", {
      what: "The restore was cancelled",
      fix: "To restore the data, repeat the command",
    });
  }
}

function keyOf(ref: ServiceRef, id: string): string {
  return `${formatServiceRef(ref)} ${id}`;
}
