import type { Endpoint } from "./transport.ts";

/**
 * `open`: a socket has answered. `closed`: the answer was a TCP reset. `rejected`: the answer was an ICMP error, or there is no
 * route. `silent`: no answer came. `unknown`: the probe could not be sent.
 */
export type PathOutcome = "open" | "closed" | "rejected" | "silent" | "unknown";

export interface PathProbe {
  readonly to: Endpoint;
  /** `tcp` sends a SYN, and never completes the handshake, so the program notices nothing. `dns` sends a query over UDP. */
  readonly protocol: "tcp" | "dns";
  /**
   * The network namespace of the sender, if it is not the host's. A number is the main process of a container's unit. `outside` is a
   * namespace from which packets enter the host like those of another machine. Both need root.
   */
  readonly from?: number | "outside";
}

export interface PathResult {
  readonly outcome: PathOutcome;
  /** The sender's address and port, if the outcome is `open`. */
  readonly source?: Endpoint;
}

/** Access to the kernel's packet path. */
export interface PacketPath {
  /** Sends all probes at once, and returns their results in the same order. */
  probe(probes: readonly PathProbe[], timeoutMs: number): Promise<PathResult[]>;
  /** Whether the kernel has redirected a recent TCP connection (DNAT). Returns `undefined` if connection tracking cannot be read. */
  isRedirected(source: Endpoint, to: Endpoint): boolean | undefined;
  /** Returns those of the TCP ports on which a socket of this host listens at one of its addresses, whatever the firewall does. */
  listeningPorts(address: string, ports: readonly number[]): Promise<ReadonlySet<number>>;
  /**
   * Whether a socket in a container listens on a TCP port at an address other than loopback. `pid` is the main process of the container's
   * unit. Returns `undefined` if the container's sockets cannot be read.
   */
  listensInContainer(pid: number, port: number): Promise<boolean | undefined>;
  /** Deletes the tracked UDP flows to these ports of this host: all flows, or those that were neither redirected nor answered. */
  deleteUdpFlows(ports: readonly number[], which: "all" | "unanswered"): number;
  /** Resets the TCP connections that wait for the listeners at these endpoints of this host to accept them. Returns their number. */
  resetUnaccepted(endpoints: readonly Endpoint[]): number;
  /** Returns a number that changes with each change of the firewall's rules, or `undefined` if the kernel has no such number. */
  rulesGeneration(): number | undefined;
  /** Releases the namespaces that no probe has used since the last call. */
  releaseUnused(): void;
}
