/**
 * The sockets of path probes.
 *
 * A TCP probe is half-open. A socket filter discards the server's SYN-ACK, and the socket's drop counter shows that the SYN-ACK has
 * arrived. The server's program therefore never accepts a connection, and logs nothing. If the kernel refuses the filter,
 * `TCP_DEFER_ACCEPT` delays the last packet of the handshake by 200 ms, and the socket is reset before then.
 */
import type { PathOutcome, PathProbe } from "../../../ports/mod.ts";
import { encodeSocketAddress, socketCalls, socketTypes } from "./socket_calls.ts";

export interface ProbeKind {
  readonly socketType: number;
  start(socket: number, to: PathProbe["to"]): void;
  /** Returns `undefined` while no answer has arrived. */
  poll(socket: number): PathOutcome | undefined;
}

const [socketLevel, tcpLevel] = [1, 6];
const options = { error: 4, linger: 13, filter: 26, memoryInfo: 55, deferAccept: 9, tcpInfo: 11 };
const tcpStates = { established: 1, closed: 7 };
/** Positions in `struct tcp_info` and in the result of `SO_MEMINFO`, in words of 32 bits. */
const [segmentsInAt, dropsAt] = [35, 8];

/** Classic BPF, two words per instruction: load the TCP flags, and discard the packet if it has SYN. */
const discardSyn = Uint32Array.of(0x30, 13, 0x01_00_0045, 0x02, 0x06, 0, 0x06, 0xffff);
let filterProgram: BigUint64Array<ArrayBuffer> | undefined;
const enabled = Uint32Array.of(1);
const resetOnClose = Uint32Array.of(1, 0);

/** A query for `probe.dns.podman`. The DNS server of a container network never forwards that domain. */
const dnsQuery = new TextEncoder().encode(
  "\0\x01\0\0\0\x01\0\0\0\0\0\0\x05probe\x03dns\x06podman\0\0\x01\0\x01",
);

const result = new Uint32Array(64);
const resultLength = new Uint32Array(1);

export const probeKinds: Readonly<Record<PathProbe["protocol"], ProbeKind>> = {
  tcp: {
    socketType: socketTypes.stream,
    start(socket, to): void {
      const { setsockopt } = socketCalls();
      filterProgram ??= BigUint64Array.of(
        BigInt(discardSyn.length / 2),
        Deno.UnsafePointer.value(Deno.UnsafePointer.of(discardSyn)),
      );
      if (setsockopt(socket, socketLevel, options.filter, filterProgram, 16) !== 0) {
        setsockopt(socket, tcpLevel, options.deferAccept, enabled, 4);
        setsockopt(socket, socketLevel, options.linger, resetOnClose, 8);
      }
      connect(socket, to);
    },
    poll(socket): PathOutcome | undefined {
      const state = readOption(socket, tcpLevel, options.tcpInfo)[0] & 255;
      if (state === tcpStates.closed) return result[segmentsInAt] > 0 ? "closed" : "rejected";
      const isAnswered = state === tcpStates.established ||
        readOption(socket, socketLevel, options.memoryInfo)[dropsAt] > 0;
      return isAnswered ? "open" : undefined;
    },
  },
  dns: {
    socketType: socketTypes.datagram,
    start(socket, to): void {
      connect(socket, to);
      socketCalls().send(socket, dnsQuery, BigInt(dnsQuery.length), 0);
    },
    poll(socket): PathOutcome | undefined {
      if (readOption(socket, socketLevel, options.error)[0] !== 0) return "rejected";
      return socketCalls().recv(socket, result, 4n, 0) > 0 ? "open" : undefined;
    },
  },
};

function connect(socket: number, to: PathProbe["to"]): void {
  const address = encodeSocketAddress(to);
  socketCalls().connect(socket, address, address.length);
}

function readOption(socket: number, level: number, name: number): Uint32Array {
  resultLength[0] = result.fill(0).byteLength;
  socketCalls().getsockopt(socket, level, name, result, resultLength);
  return result;
}
