/** Requests over netlink (netlink(7)). The kernel answers during the system calls, so nothing waits. */
import { libc } from "../../libc.ts";
import { families, socketCalls, socketTypes } from "./socket_calls.ts";

export interface NetlinkRequest {
  readonly type: number;
  readonly isDump?: boolean;
  readonly payload: readonly number[];
}

export interface NetfilterRequest {
  readonly type: number;
  readonly family: number;
  readonly isDump?: boolean;
  readonly attributes: readonly Uint8Array[];
}

export type Attributes = ReadonlyMap<number, Uint8Array>;

const netfilterProtocol = 12;
const flags = { request: 1, acknowledge: 4, dump: 0x300, nested: 0x8000 };
const messageTypes = { error: 2, done: 3 };
const [headerBytes, familyBytes] = [16, 4];
/** The largest datagram of a dump. */
const datagramBytesMax = 32_768;
/** A longer dump is truncated, because it blocks the thread. */
const entriesMax = 10_000;

/** All requests share the buffer. One for each request would make the garbage collector run more often. */
let receiveBuffer: Uint8Array<ArrayBuffer> | undefined;

/** Returns the entries of the answer, and the `errno` of a failure or 0. */
export function askNetfilter(
  { attributes, family, ...request }: NetfilterRequest,
): { entries: Attributes[]; errno: number } {
  const payload = [family, 0, 0, 0, ...attributes.flatMap((each) => [...each])];
  const { payloads, errno } = askNetlink(netfilterProtocol, { ...request, payload });
  return { entries: payloads.map((each) => decodeAttributes(each.subarray(familyBytes))), errno };
}

/** Returns the payload of each message of the answer, and the `errno` of a failure or 0. */
export function askNetlink(
  protocol: number,
  request: NetlinkRequest,
): { payloads: Uint8Array[]; errno: number } {
  const { recv, send, socket: open } = socketCalls();
  const payloads: Uint8Array[] = [];
  const socket = open(families.netlink, socketTypes.raw, protocol);
  if (socket < 0) return { payloads, errno: -1 };
  try {
    const sent = encodeRequest(request);
    send(socket, sent, BigInt(sent.length), 0);
    const buffer = receiveBuffer ??= new Uint8Array(datagramBytesMax);
    while (payloads.length < entriesMax) {
      const length = recv(socket, buffer, BigInt(buffer.length), 0);
      if (length <= 0) return { payloads, errno: -1 };
      const bytes = buffer.slice(0, length);
      const view = new DataView(bytes.buffer);
      for (let at = 0; at < length; at += aligned(view.getUint32(at, true))) {
        const type = view.getUint16(at + 4, true);
        if (type === messageTypes.error || type === messageTypes.done) {
          return { payloads, errno: Math.abs(view.getInt32(at + headerBytes, true)) };
        }
        const end = at + view.getUint32(at, true);
        payloads.push(bytes.subarray(at + headerBytes, end));
      }
    }
    return { payloads, errno: 0 };
  } finally {
    libc().close(socket);
  }
}

export function attribute(type: number, value: ArrayLike<number>): Uint8Array {
  const bytes = new Uint8Array(aligned(4 + value.length));
  new Uint16Array(bytes.buffer).set([4 + value.length, type]);
  bytes.set(value, 4);
  return bytes;
}

export function nested(type: number, ...attributes: readonly Uint8Array[]): Uint8Array {
  return attribute(type | flags.nested, attributes.flatMap((each) => [...each]));
}

export function decodeAttributes(bytes: Uint8Array = new Uint8Array()): Attributes {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const found = new Map<number, Uint8Array>();
  for (let at = 0; at + 4 <= bytes.length; at += aligned(Math.max(4, view.getUint16(at, true)))) {
    const value = bytes.subarray(at + 4, at + view.getUint16(at, true));
    found.set(view.getUint16(at + 2, true) & 0x3fff, value);
  }
  return found;
}

function encodeRequest({ isDump, payload, type }: NetlinkRequest): Uint8Array<ArrayBuffer> {
  const bytes = Uint8Array.from([...new Uint8Array(headerBytes), ...payload]);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, bytes.length, true);
  view.setUint16(4, type, true);
  view.setUint16(6, flags.request | (isDump ? flags.dump : flags.acknowledge), true);
  return bytes;
}

function aligned(length: number): number {
  return (length + 3) & ~3;
}
