/**
 * Decides which statuses a pass on a large elastic network reads. The DNS names depend on every host's status, but a notification
 * names the host whose status has changed, and the store still has the other statuses from the previous pass.
 *
 * A notification can be lost, so such a pass is followed by a complete read within `completeReadMs` of the last complete read.
 */
import type { ServiceState, UnchangedStatuses } from "../../services/state/service_state.ts";

const completeReadMs = 5_000;

export class StatusNotifications {
  #notified = new Set<string>();
  /** The last complete read. */
  #read?: UnchangedStatuses & { readonly atMs: number };

  record(host: string): void {
    if (this.#read) this.#notified.add(host);
  }

  /** Makes the next pass read all statuses. */
  reset(): void {
    this.#read = undefined;
  }

  /** Reads the state for a pass. A pass that no notification has caused is a poll, and reads all statuses. */
  async read(
    nowMs: number,
    readState: (unchanged?: UnchangedStatuses) => Promise<ServiceState>,
  ): Promise<ServiceState> {
    const last = this.#read, notified = this.#notified;
    this.#notified = new Set();
    const unchanged = last && notified.size > 0 && this.dueInMs(nowMs) > 0
      ? { generation: last.generation, hosts: last.hosts.difference(notified) }
      : undefined;
    // Until this read has succeeded, no status counts as unchanged.
    const pending = this.#read = { generation: 0, hosts: new Set<string>(), atMs: nowMs };
    const state = await readState(unchanged);
    if (this.#read === pending) {
      this.#read = {
        generation: state.graph?.generation ?? 0,
        hosts: new Set(state.observed.keys()),
        atMs: state.isPartlyRead ? last!.atMs : nowMs,
      };
    }
    return state;
  }

  /** The delay until the next complete read. */
  dueInMs(nowMs: number): number {
    return Math.max(0, (this.#read?.atMs ?? -Infinity) + completeReadMs - nowMs);
  }
}
