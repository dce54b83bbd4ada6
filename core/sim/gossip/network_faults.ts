/** The fault settings of the simulated network. They can be changed while the simulation runs. */
export interface NetworkFaults {
  /** The one-way delay is uniformly distributed between these bounds. */
  delayMinMs: number;
  delayMaxMs: number;
  /** The share of datagrams that are lost, in [0, 1]. */
  loss: number;
  /** The share of datagrams that arrive twice. */
  duplication: number;
  /** The share of datagrams that are held back by up to `reorderMs`, so that later ones overtake them. */
  reordering: number;
  reorderMs: number;
  /** The share of connections that break: half before the request arrives, half before the reply arrives. */
  brokenStreams: number;
}

/** A local network with low latency and no faults. */
export const calmNetwork: Readonly<NetworkFaults> = {
  delayMinMs: 0.2,
  delayMaxMs: 2,
  loss: 0,
  duplication: 0,
  reordering: 0,
  reorderMs: 0,
  brokenStreams: 0,
};

/** A network cut, which blocks traffic between certain hosts. */
export interface Cut {
  /** Whether the cut blocks traffic from one host to the other. */
  readonly stops: (from: string, to: string) => boolean;
  /** `datagrams` blocks only UDP and leaves TCP connections working, as some firewalls do. */
  readonly what: "all" | "datagrams";
}

/** Returns a cut that separates these hosts from all other hosts, in both directions. */
export function partition(hosts: readonly string[]): Cut {
  const side = new Set(hosts);
  return { stops: (from, to) => side.has(from) !== side.has(to), what: "all" };
}

/** Returns a cut that blocks traffic from the `from` hosts to the `to` hosts, but not in the opposite direction. */
export function oneWay(
  from: readonly string[],
  to: readonly string[],
  what: Cut["what"] = "all",
): Cut {
  const [senders, receivers] = [new Set(from), new Set(to)];
  return { stops: (one, other) => senders.has(one) && receivers.has(other), what };
}
