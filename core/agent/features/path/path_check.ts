import type { ServiceRef } from "../../../base/mod.ts";
import type { Endpoint, PathOutcome } from "../../../ports/mod.ts";

interface CommonFields {
  /** Identifies the path across releases and restarts. */
  readonly key: string;
  /** The services that clients cannot use if the path is blocked. */
  readonly services: readonly ServiceRef[];
  /**
   * Absent if the template requires the path. Any other path is the administrator's choice, so it counts only after the service's
   * path of this name has worked once.
   */
  readonly optionalName?: string;
}

/** A TCP port of a ready program on this host. */
export interface PortCheck extends CommonFields {
  readonly kind: "port";
  readonly port: number;
  /** The port's `open_to`, with the hosts' ids in place of `connections`. Absent if only the host's firewall applies. */
  readonly clients?: readonly string[];
  /** The kernel must redirect the port to a container. Otherwise the socket with which podman reserves the port answers. */
  readonly isRedirected: boolean;
  /** The port's clients are known, and probe the port themselves. Only a missing redirection counts, which they cannot see. */
  readonly isOnlyRedirection: boolean;
}

/** A path from a program on this host to a server's port, to the DNS server of its network, or to a member of its network. */
export interface ClientCheck extends CommonFields {
  readonly kind: "connection" | "dns" | "network";
  readonly to: Endpoint;
  /** The server's host. */
  readonly host: string;
  /** See `PathProbe.from`. */
  readonly from?: number;
  /** The addresses of this host and of the server's host, if their IP versions differ. No overlay connects such hosts. */
  readonly mixedAddresses?: readonly [string, string];
  /** The server's address is IPv6, and the client's container has only IPv4. */
  readonly lacksIpv6?: boolean;
}

export type PathCheck = PortCheck | ClientCheck;

/** `bypassed`: the port was not redirected to its container. `cut-off`: this host cannot reach the hosts that could probe it. */
export interface PathFailure {
  readonly outcome: Exclude<PathOutcome, "open" | "unknown"> | "bypassed" | "cut-off";
  /** For a port: the other host that has sent the probe. */
  readonly witness?: string;
}

/**
 * `unknown`: the probe says nothing about the path. `no-listener`: neither does a port that is closed for its own host too.
 * `undecided`: the probe has failed, but the other host may be down.
 */
export type Verdict = "passed" | "unknown" | "no-listener" | "undecided" | PathFailure;

/** A probe's SYN is sent twice in this time. */
export const probeTimeoutMs = 1_500;
