import { lookup } from "node:dns/promises";
import { parseIp } from "../../../base/mod.ts";
import type {
  Clock,
  Endpoint,
  PacketPath,
  PathProbe,
  PathResult,
  Processes,
} from "../../../ports/mod.ts";
import { libc } from "../../libc.ts";
import { deleteUdpFlows, isRedirected } from "./conntrack.ts";
import { listeningPorts, listensInContainer } from "./listening_sockets.ts";
import { NetworkNamespaces } from "./network_namespaces.ts";
import { probeKinds } from "./probe_sockets.ts";
import { rulesGeneration } from "./rules_generation.ts";
import { familyOf, localEndpointOf } from "./socket_calls.ts";
import { UnacceptedConnections } from "./unaccepted_connections.ts";

/** A discarded packet wakes nobody, so the sockets are polled. The longest delay is below the 200 ms of `TCP_DEFER_ACCEPT`. */
const pollDelaysMs = { first: 10, max: 100 };

/** Implements the `PacketPath` port with Linux system calls. */
export class SystemPacketPath implements PacketPath {
  readonly isRedirected = isRedirected;
  readonly listeningPorts = listeningPorts;
  readonly listensInContainer = listensInContainer;
  readonly rulesGeneration = rulesGeneration;
  readonly #namespaces: NetworkNamespaces;
  readonly #unaccepted = new UnacceptedConnections();

  constructor(private readonly clock: Clock, processes: Pick<Processes, "run">) {
    this.#namespaces = new NetworkNamespaces(processes);
  }

  async probe(probes: readonly PathProbe[], timeoutMs: number): Promise<PathResult[]> {
    const addresses = await resolveAll(probes.map(({ to }) => to.host));
    await this.#namespaces.prepare(probes.flatMap(({ from }) => from ?? []));
    const results = probes.map((): PathResult => ({ outcome: "unknown" }));
    const pending = new Map<number, number>();
    for (const [at, { from, protocol, to }] of probes.entries()) {
      const host = addresses.get(to.host);
      if (host === undefined) continue;
      const { socketType, start } = probeKinds[protocol];
      const socket = this.#namespaces.socket(from, familyOf(parseIp(host)), socketType);
      if (socket < 0) continue;
      start(socket, { host, port: to.port });
      pending.set(at, socket);
    }
    const endMs = this.clock.monotonicMs() + timeoutMs;
    for (let delayMs = pollDelaysMs.first;; delayMs = Math.min(2 * delayMs, pollDelaysMs.max)) {
      const isLate = this.clock.monotonicMs() >= endMs;
      for (const [at, socket] of pending) {
        const outcome = probeKinds[probes[at].protocol].poll(socket) ?? (isLate && "silent");
        if (!outcome) continue;
        results[at] = { outcome, ...outcome === "open" && { source: localEndpointOf(socket) } };
        libc().close(socket);
        pending.delete(at);
      }
      if (pending.size === 0) return results;
      await this.clock.sleep(delayMs);
    }
  }

  deleteUdpFlows(ports: readonly number[], which: "all" | "unanswered"): number {
    // Podman redirects no port at these addresses, which even a host without IPv6 has.
    const addresses = Deno.networkInterfaces().map(({ address }) => address)
      .filter((each) => each !== "::1" && !each.startsWith("fe80:"));
    return deleteUdpFlows(addresses, ports, which);
  }

  resetUnaccepted(endpoints: readonly Endpoint[]): number {
    return this.#unaccepted.reset(endpoints);
  }

  releaseUnused(): void {
    this.#namespaces.releaseUnused();
  }
}

/** Returns the IP address of each host that has one. */
async function resolveAll(hosts: readonly string[]): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  for (const host of new Set(hosts)) {
    const address = parseIp(host).length > 0
      ? host
      : await lookup(host).then(({ address }) => address, () => undefined);
    if (address !== undefined) found.set(host, address);
  }
  return found;
}
