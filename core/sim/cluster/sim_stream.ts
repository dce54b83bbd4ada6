import type { Connection, Endpoint } from "../../ports/mod.ts";
import type { Timers } from "../virtual_clock.ts";
import type { HostClock } from "./host_clock.ts";

type Side = "dialler" | "acceptor";

export interface SimStreamOptions {
  readonly network: {
    readonly traffic: { streamBytes: number };
    isCutEitherWay(a: NetworkHost, b: NetworkHost): boolean;
    delayMs(): number;
  };
  readonly clock: Timers;
  /** Retransmission interval while the network is cut. */
  readonly resendMs: number;
  /** The stream is reset after this many chunks have been written. */
  readonly breaksAfterChunks: number;
  readonly hosts: Readonly<Record<Side, NetworkHost>>;
  readonly processes: Readonly<Record<Side, NetworkProcess>>;
}

/** A segment in transit: data, the end of the stream, or a reset. */
type Segment = { readonly bytes: Uint8Array } | "end" | "reset";

/** The receive buffer of one side of the connection. */
interface Inbox {
  readonly segments: Segment[];
  /** Segments still in transit, in order. */
  readonly wire: Segment[];
  isMoving: boolean;
  wake?: () => void;
}

/** A simulated TCP connection: one ordered stream in each direction, subject to the network's faults. */
export class SimStream {
  readonly #options: SimStreamOptions;
  readonly #inboxes: Readonly<Record<Side, Inbox>> = {
    dialler: { segments: [], wire: [], isMoving: false },
    acceptor: { segments: [], wire: [], isMoving: false },
  };
  readonly #closed = new Set<Side>();
  #chunks = 0;

  constructor(options: SimStreamOptions) {
    this.#options = options;
    for (const side of ["dialler", "acceptor"] as const) {
      // The kernel resets the connections of a process that exits. A host without power sends no reset.
      options.processes[side].onStop(() => {
        if (options.hosts[side].isPowered) this.#put(otherOf(side), "reset");
        this.#closed.add(side);
      });
    }
  }

  /** Returns one side's end of the connection. */
  end(side: Side, peer: Endpoint): Connection {
    return {
      peer,
      read: () => this.#read(side),
      write: (bytes) => this.#write(side, bytes),
      close: () => this.#close(side),
    };
  }

  async #read(side: Side): Promise<Uint8Array | undefined> {
    const inbox = this.#inboxes[side];
    while (!this.#closed.has(side)) {
      const next = inbox.segments[0];
      if (next === undefined) {
        await new Promise<void>((resolve) => inbox.wake = resolve);
        continue;
      }
      if (next === "reset") throw new Error("connection reset by peer");
      if (next === "end") return undefined;
      inbox.segments.shift();
      return next.bytes;
    }
    return undefined;
  }

  #write(side: Side, bytes: Uint8Array): Promise<void> {
    if (this.#closed.has(side)) return Promise.reject(new Error("the connection is closed"));
    if (this.#inboxes[side].segments.includes("reset")) {
      return Promise.reject(new Error("broken pipe"));
    }
    this.#options.network.traffic.streamBytes += bytes.length;
    const isLast = this.#chunks++ >= this.#options.breaksAfterChunks;
    this.#put(otherOf(side), isLast ? "reset" : { bytes: bytes.slice() });
    if (isLast) this.#put(side, "reset");
    return Promise.resolve();
  }

  #close(side: Side): void {
    if (this.#closed.has(side)) return;
    this.#closed.add(side);
    this.#put(otherOf(side), "end");
    this.#inboxes[side].wake?.();
  }

  #put(to: Side, parcel: Segment): void {
    if (this.#closed.has(to)) return;
    const inbox = this.#inboxes[to];
    inbox.wire.push(parcel);
    if (!inbox.isMoving) this.#move(to);
  }

  /** Delivers the segments in transit, one at a time. */
  #move(to: Side): void {
    const { network, clock, resendMs, hosts } = this.#options;
    const inbox = this.#inboxes[to];
    if (inbox.wire.length === 0 || this.#closed.has(to)) {
      inbox.isMoving = false;
      return;
    }
    inbox.isMoving = true;
    const arrive = () => {
      if (this.#closed.has(to)) return;
      if (network.isCutEitherWay(hosts.dialler, hosts.acceptor)) {
        clock.schedule(resendMs, arrive);
        return;
      }
      if (!hosts[to].isPowered) return;
      const parcel = inbox.wire.shift()!;
      hosts[to].clock.whenAwake(() => {
        inbox.segments.push(parcel);
        const wake = inbox.wake;
        inbox.wake = undefined;
        wake?.();
      });
      this.#move(to);
    };
    clock.schedule(network.delayMs(), arrive);
  }
}

function otherOf(side: Side): Side {
  return side === "dialler" ? "acceptor" : "dialler";
}

/** A machine on the network. */
export interface NetworkHost {
  readonly name: string;
  readonly address: string;
  readonly clock: HostClock;
  /** A host without power sends no response, not even "connection refused". */
  isPowered: boolean;
}

/** A process that can listen and dial. Its sockets are closed when it exits. */
export interface NetworkProcess {
  readonly isStopped: boolean;
  onStop(callback: () => void): void;
}
