/**
 * Front leases: signal to each local front that its configuration is current, so that an outdated front can give its floating address
 * away. A front names a file in its variable `SITE_LEASE_FILE`. The agent creates the file after each acknowledged heartbeat, unless
 * the front has not loaded the latest sites, and the front deletes the file. A stopped or isolated agent thus renews no lease.
 */
import { formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import { FileError } from "../../../ports/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { Emitter } from "../../runtime/context/emitter.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";

export class FrontLeases {
  /** The lease files of the front services that have loaded the latest sites, by service name. */
  readonly #current = new Map<string, readonly string[]>();
  /** The front services whose running pass has read the latest sites. */
  readonly #informed = new Set<string>();
  /** The files that are due for renewal. */
  readonly #due = new Set<string>();
  readonly #loaded = new Emitter<void>();

  constructor(private readonly context: Pick<AgentContext, "bus" | "files" | "heartbeat">) {}

  /** Records that a pass of a front service has read the sites. */
  recordRead(service: ServiceRef): void {
    this.#informed.add(formatServiceRef(service));
  }

  /** Records the lease files of a service's fronts that a pass has left up to date. */
  record(service: ServiceRef, files: readonly string[]): void {
    const name = formatServiceRef(service);
    this.#current.delete(name);
    const isLatest = this.#informed.delete(name);
    if (files.length === 0) return;
    if (isLatest) this.#current.set(name, files);
    // Renew at once, because frequent changes could leave no heartbeat at which the front is current.
    for (const file of files) this.#due.add(file);
    this.#loaded.emit();
  }

  controller(): Controller {
    const { bus, heartbeat } = this.context;
    return {
      name: "front-leases",
      action: "renew the leases of the fronts",
      triggers: [
        () =>
          bus.listen(({ kind }) => {
            if (kind !== "sites") return;
            this.#current.clear();
            this.#informed.clear();
          }),
        (enqueue) => this.#loaded.subscribe(() => enqueue()),
        (enqueue) =>
          heartbeat.onBeat((isAcknowledged) => {
            if (!isAcknowledged || this.#current.size === 0) return;
            for (const file of [...this.#current.values()].flat()) this.#due.add(file);
            enqueue();
          }),
      ],
      reconcile: () => this.#renew(),
    };
  }

  /** The front's program owns the directory. An exclusive creation follows no link that the program may have put there. */
  async #renew(): Promise<void> {
    for (const file of this.#due) {
      this.#due.delete(file);
      try {
        await this.context.files.writeNew(file, "");
      } catch (error) {
        // The front has not consumed the last renewal, or has just stopped.
        if (!(error instanceof FileError && ["EEXIST", "ENOENT"].includes(error.code))) throw error;
      }
    }
  }
}
