/**
 * Support for the interoperability tests: a mixed cluster of Khutulun members and memberlist nodes on real sockets,
 * with fault injection.
 */
import {
  decodePacketMessages,
  encodePacketMessage,
  openPacket,
  type PacketMessage,
  sealPacket,
} from "../../../core/gossip/codec/mod.ts";
import type { GossipOptions } from "../../../core/gossip/mod.ts";
import { networkTransports } from "../../../core/platform/mod.ts";
import type {
  Endpoint,
  Transport,
  TransportListener,
  Transports,
} from "../../../core/ports/mod.ts";
import { GossipPeer } from "../../support/gossip/gossip_peer.ts";
import { type Need, testWith } from "../../support/needs.ts";
import { type MemberlistPeer, MemberlistProcess, type PeerOptions } from "./memberlist_peer.ts";

/** Shortened memberlist timings that match those of `GossipPeer`. */
const quick = { probeMs: 200, timeoutMs: 100, gossipMs: 20 };
const noLabel = { label: new Uint8Array(0) };

export function random(bytes: number): Uint8Array<ArrayBuffer> {
  const all = new Uint8Array(bytes);
  for (let at = 0; at < bytes; at += 65_536) crypto.getRandomValues(all.subarray(at, at + 65_536));
  return all;
}

export function hex(text: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(text.match(/../g) ?? [], (pair) => parseInt(pair, 16));
}

/** Starts the nodes of a test's mixed cluster, and stops them all when the test ends. */
export class MixedCluster {
  readonly #process: MemberlistProcess;
  readonly #ours: GossipPeer[] = [];

  constructor(process: MemberlistProcess) {
    this.#process = process;
  }

  /** Starts a memberlist node. */
  real(name: string, options: Partial<PeerOptions> = {}): Promise<MemberlistPeer> {
    return this.#process.add({ name, ...quick, ...options });
  }

  async ours(
    name: string,
    options: Partial<GossipOptions> = {},
    transports?: Transports,
  ): Promise<GossipPeer> {
    const peer = await GossipPeer.start(name, options, transports);
    this.#ours.push(peer);
    return peer;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#ours.map((peer) => peer.stop()));
    await this.#process.stop();
  }
}

export interface InteropOptions {
  readonly needs?: readonly Need[];
  /**
   * The number of attempts (default: 1). Use retries for tests that need every ping answered in time, because a stalled
   * test machine makes members correctly suspect each other.
   */
  readonly tries?: number;
}

/** Registers a test that gets a mixed cluster. The test needs the memberlist peer program. */
export function interop(
  name: string,
  act: (mixed: MixedCluster) => Promise<void>,
  { needs = [], tries = 1 }: InteropOptions = {},
): void {
  testWith(["memberlist", ...needs], `interop with memberlist: ${name}`, async () => {
    for (let left = tries - 1;; left--) {
      const mixed = new MixedCluster(await MemberlistProcess.start());
      try {
        return await act(mixed);
      } catch (error) {
        if (left === 0) throw error;
        console.warn(`Retrying after: ${error}`);
      } finally {
        await mixed.stop();
      }
    }
  });
}

/** Polls an asynchronous condition, and throws after 30 seconds. */
export async function until(isTrue: () => Promise<boolean>): Promise<void> {
  const untilMs = performance.now() + 30_000;
  while (!await isTrue()) {
    if (performance.now() > untilMs) throw new Error(`Not true in time: ${isTrue}`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

/**
 * Waits until a memberlist node lists the member in `state`. If `state` is `undefined`, waits until the member is not
 * listed.
 */
export const sees = (peer: MemberlistPeer, name: string, state: string | undefined) =>
  until(async () => await peer.sees(name) === state);

/** Opens a raw socket for sending forged packets and recording the replies. */
export async function forger() {
  const heard: PacketMessage[] = [];
  const transport = await networkTransports.listen({ host: "127.0.0.1", port: 0 }, {
    packet: (_from, bytes) =>
      heard.push(...decodePacketMessages(openPacket(bytes, noLabel)).messages),
    connection: (connection) => connection.close(),
  });
  return {
    heard,
    sendBytes: (to: Endpoint, bytes: Uint8Array) => transport.sendPacket(to, bytes),
    send: (to: Endpoint, message: PacketMessage) =>
      transport.sendPacket(to, sealPacket(encodePacketMessage(message), noLabel)),
    stop: () => transport.close(),
  };
}

/** Transports that drop datagrams to the ports in `blocked`. */
export class LossyTransports implements Transports {
  readonly blocked = new Set<number>();

  async listen(at: Endpoint, listener: TransportListener): Promise<Transport> {
    const inner = await networkTransports.listen(at, listener);
    return {
      local: inner.local,
      sendPacket: (to, bytes) => {
        if (!this.blocked.has(to.port)) inner.sendPacket(to, bytes);
      },
      dial: (to, timeoutMs) => inner.dial(to, timeoutMs),
      close: () => inner.close(),
    };
  }
}

/** Returns a SHA-256 digest in hexadecimal, as the peer program reports it. */
export async function sha256(bytes: Uint8Array<ArrayBuffer>): Promise<string> {
  return Array.from(
    new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)),
    (byte) => byte.toString(16).padStart(2, "0"),
  ).join("");
}
