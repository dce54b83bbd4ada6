/**
 * A common interface for loopback clusters of Khutulun's gossip and of real memberlist nodes, for
 * `scripts/bench/gossip.ts`.
 */
import { Gossip, gossipProfiles, isPresent, type Notification } from "../../../core/gossip/mod.ts";
import { networkTransports, systemClock, systemRandom } from "../../../core/platform/mod.ts";
import type {
  Endpoint,
  Transport,
  TransportListener,
  Transports,
} from "../../../core/ports/mod.ts";
import {
  type MemberlistPeer,
  MemberlistProcess,
} from "../../../tests/release/interop/memberlist_peer.ts";

/** The total datagram traffic that all members have sent. */
export interface ClusterTraffic {
  readonly packets: number;
  readonly bytes: number;
}

/** The kinds of membership event. Like memberlist, `gone` does not distinguish a failure from a graceful leave. */
export type EventKind = "joined" | "updated" | "gone";

/** A membership event about the member `name`, as observed by the member `observer`. */
export interface MembershipEvent {
  readonly atMs: number;
  readonly observer: string;
  readonly kind: EventKind;
  readonly name: string;
}

/** A cluster of one gossip implementation, with default LAN settings. */
export interface GossipCluster {
  /** Starts a member. If `seed` is given, the member joins through that member in the background. */
  add(name: string, seed?: string): Promise<void>;
  /** The names of the running members. */
  readonly names: readonly string[];
  /**
   * Returns the smallest member count that any running member sees. Suspects are included, because memberlist does not
   * report them separately.
   */
  knownMin(): Promise<number>;
  /** Forces each member to do a full state sync with a random peer. Only memberlist needs this. */
  forceSync(): Promise<void>;
  update(name: string, meta: Uint8Array): void;
  /** Announces a graceful leave. Call `stopMember` afterwards to stop the member. */
  leave(name: string): void;
  /** Stops a member without announcing a leave, like a crash. */
  stopMember(name: string): Promise<void>;
  setLoss(loss: number): Promise<void>;
  traffic(): Promise<ClusterTraffic>;
  /** Returns the current time on the clock that timestamps `events`. */
  nowMs(): Promise<number>;
  readonly events: readonly MembershipEvent[];
  stop(): Promise<void>;
}

/**
 * Starts a cluster whose members all join through the first member at once. Returns the time until every member knew
 * all members, capped at `limitMs`. With `forceSync`, forces state syncs to shorten memberlist's long convergence tail.
 */
export async function startCluster(
  cluster: GossipCluster,
  members: number,
  { limitMs = 120_000, forceSync = false } = {},
): Promise<number> {
  const names = Array.from({ length: members }, (_, i) => `member-${i}`);
  await cluster.add(names[0]);
  const start = performance.now();
  await Promise.all(names.slice(1).map((name) => cluster.add(name, names[0])));
  while (await cluster.knownMin() < members) {
    const lastedMs = performance.now() - start;
    if (lastedMs > limitMs) return limitMs;
    if (forceSync && lastedMs > 3_000) await cluster.forceSync();
    await pause(forceSync && lastedMs > 3_000 ? 1_000 : 20);
  }
  return performance.now() - start;
}

/**
 * Calls `act`, and returns the time until the first and the last observer saw the given event. Throws after `limitMs`.
 */
export async function timePropagation(
  cluster: GossipCluster,
  { kind, name, observers, limitMs = 120_000 }: {
    readonly kind: EventKind;
    readonly name: string;
    /** The members that must see the event. Defaults to all other running members. */
    readonly observers?: readonly string[];
    readonly limitMs?: number;
  },
  act: () => unknown,
): Promise<{ readonly firstMs: number; readonly lastMs: number }> {
  const waiting = new Set(observers ?? cluster.names.filter((each) => each !== name));
  const times: number[] = [];
  let at = cluster.events.length;
  const startMs = await cluster.nowMs();
  const guard = performance.now() + limitMs;
  await act();
  for (;;) {
    for (; at < cluster.events.length; at++) {
      const event = cluster.events[at];
      const isIt = event.kind === kind && event.name === name;
      if (isIt && waiting.delete(event.observer)) times.push(event.atMs - startMs);
    }
    if (waiting.size === 0) return { firstMs: Math.min(...times), lastMs: Math.max(...times) };
    if (performance.now() > guard) {
      throw new Error(`${waiting.size} members did not see the event about "${name}"`);
    }
    await pause(10);
  }
}

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** A cluster of Khutulun's gossip members, all in this process. */
export class OurCluster implements GossipCluster {
  readonly events: MembershipEvent[] = [];
  readonly #members = new Map<string, Gossip>();
  readonly #transports = new CountingTransports();

  get names(): readonly string[] {
    return [...this.#members.keys()];
  }

  async add(name: string, seed?: string): Promise<void> {
    const ports = {
      clock: systemClock,
      random: systemRandom,
      transports: this.#transports,
      logger: { log: () => {} },
    };
    const gossip = await Gossip.start(ports, {
      name,
      listen: { host: "127.0.0.1", port: 0 },
      settings: gossipProfiles.lan,
      meta: new Uint8Array(0),
      onNotification: (notification) => this.#record(name, notification),
    });
    if (seed !== undefined) gossip.join([this.#get(seed).local]);
    this.#members.set(name, gossip);
  }

  knownMin(): Promise<number> {
    const counts = [...this.#members.values()].map((gossip) =>
      gossip.members().filter(isPresent).length
    );
    return Promise.resolve(Math.min(...counts));
  }

  forceSync(): Promise<void> {
    return Promise.resolve();
  }

  update(name: string, meta: Uint8Array): void {
    this.#get(name).update(meta);
  }

  leave(name: string): void {
    this.#get(name).leave();
  }

  async stopMember(name: string): Promise<void> {
    const gossip = this.#get(name);
    this.#members.delete(name);
    await gossip.stop();
  }

  setLoss(loss: number): Promise<void> {
    this.#transports.loss = loss;
    return Promise.resolve();
  }

  traffic(): Promise<ClusterTraffic> {
    const { packets, bytes } = this.#transports;
    return Promise.resolve({ packets, bytes });
  }

  nowMs(): Promise<number> {
    return Promise.resolve(performance.now());
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#members.values()].map((gossip) => gossip.stop()));
  }

  #get(name: string): Gossip {
    const gossip = this.#members.get(name);
    if (!gossip) throw new RangeError(`No member "${name}"`);
    return gossip;
  }

  #record(observer: string, notification: Notification): void {
    if (!("member" in notification)) return;
    const kind = notification.kind === "failed" || notification.kind === "left"
      ? "gone"
      : notification.kind;
    if (kind !== "gone" && kind !== "joined" && kind !== "updated") return;
    this.events.push({ atMs: performance.now(), observer, kind, name: notification.member.name });
  }
}

/** A transport wrapper that counts datagrams and drops the fraction `loss` of them. */
class CountingTransports implements Transports {
  packets = 0;
  bytes = 0;
  loss = 0;

  async listen(at: Endpoint, listener: TransportListener): Promise<Transport> {
    const inner = await networkTransports.listen(at, listener);
    return {
      local: inner.local,
      sendPacket: (to, bytes) => {
        this.packets++;
        this.bytes += bytes.length;
        if (Math.random() >= this.loss) inner.sendPacket(to, bytes);
      },
      dial: (to, timeoutMs) => inner.dial(to, timeoutMs),
      close: () => inner.close(),
    };
  }
}

const memberlistKinds: Readonly<Record<string, EventKind>> = {
  joined: "joined",
  updated: "updated",
  left: "gone",
};

/** A cluster of real memberlist nodes, all in one Go process. */
export class MemberlistCluster implements GossipCluster {
  readonly #process: MemberlistProcess;
  readonly #members = new Map<string, MemberlistPeer>();
  readonly #events: MembershipEvent[] = [];
  #translated = 0;
  #loss = 0;

  private constructor(process: MemberlistProcess) {
    this.#process = process;
  }

  static async start(): Promise<MemberlistCluster> {
    return new MemberlistCluster(await MemberlistProcess.start());
  }

  get names(): readonly string[] {
    return [...this.#members.keys()];
  }

  /**
   * Converts only new events. Converting all events on each call would slow down the other cluster under measurement.
   */
  get events(): readonly MembershipEvent[] {
    const { events } = this.#process;
    for (; this.#translated < events.length; this.#translated++) {
      const { atMs, id = "", event, name = "" } = events[this.#translated];
      const kind = memberlistKinds[event];
      if (kind) this.#events.push({ atMs, observer: id, kind, name });
    }
    return this.#events;
  }

  async add(name: string, seed?: string): Promise<void> {
    const peer = await this.#process.add({ name, loss: this.#loss });
    this.#members.set(name, peer);
    if (seed !== undefined) peer.join(this.#get(seed).endpoint).catch(() => {});
  }

  async knownMin(): Promise<number> {
    const counts = await Promise.all([...this.#members.values()].map((peer) => peer.count()));
    return Math.min(...counts);
  }

  async forceSync(): Promise<void> {
    const peers = [...this.#members.values()];
    await Promise.all(peers.map((peer) => {
      const other = peers[Math.floor(Math.random() * peers.length)];
      return peer.join(other.endpoint).catch(() => {});
    }));
  }

  update(name: string, meta: Uint8Array): void {
    const text = btoa(String.fromCharCode(...meta));
    this.#get(name).request("update", { meta: text }).catch(() => {});
  }

  leave(name: string): void {
    this.#get(name).request("leave").catch(() => {});
  }

  async stopMember(name: string): Promise<void> {
    const peer = this.#get(name);
    this.#members.delete(name);
    await peer.request("stop");
  }

  async setLoss(loss: number): Promise<void> {
    this.#loss = loss;
    await Promise.all([...this.#members.values()].map((peer) => peer.request("faults", { loss })));
  }

  async traffic(): Promise<ClusterTraffic> {
    const each = await Promise.all(
      [...this.#members.values()].map((peer) => peer.request("traffic")),
    );
    return {
      packets: each.reduce((sum, { packets = 0 }) => sum + packets, 0),
      bytes: each.reduce((sum, { bytes = 0 }) => sum + bytes, 0),
    };
  }

  async nowMs(): Promise<number> {
    return (await this.#process.request({ do: "cpu" })).atMs;
  }

  async stop(): Promise<void> {
    await this.#process.stop();
  }

  #get(name: string): MemberlistPeer {
    const peer = this.#members.get(name);
    if (!peer) throw new RangeError(`No member "${name}"`);
    return peer;
  }
}
