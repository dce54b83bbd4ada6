/**
 * Deletes stale UDP flows from connection tracking. The kernel decides on the redirection at a flow's first datagram, and a steady
 * sender keeps the flow alive. So a flow that began before the container's start would never reach the container.
 */
import type { PacketPath } from "../../../ports/mod.ts";
import type { UdpPort } from "./service_paths.ts";

/** The kernel walks its whole table for each search, which takes up to 15 ms. */
const roundsPerSearch = 2;

export class StaleUdpFlows {
  #runs: ReadonlyMap<number, unknown> | undefined;
  #round = 0;

  constructor(private readonly path: PacketPath) {}

  delete(ports: readonly UdpPort[]): void {
    // A flow to the previous container has its address. An agent that has just started knows no previous container.
    const started = ports.filter(({ port, run }) => this.#runs && this.#runs.get(port) !== run);
    if (started.length > 0) this.path.deleteUdpFlows(started.map(({ port }) => port), "all");
    if (ports.length > 0 && this.#round++ % roundsPerSearch === 0) {
      this.path.deleteUdpFlows(ports.map(({ port }) => port), "unanswered");
    }
    this.#runs = new Map(ports.map(({ port, run }) => [port, run]));
  }
}
