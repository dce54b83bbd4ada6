/** Builds outgoing packets and streams: piggybacked broadcasts, size limit, checksum and encryption. */
import type { Endpoint } from "../ports/mod.ts";
import { retransmitLimit } from "./broadcasts.ts";
import {
  bounds,
  compoundHeaderBytes,
  compoundPartOverheadBytes,
  encodeCompound,
  encodePacketMessage,
  encryptionOverheadBytes,
  nonceBytes,
  type PacketMessage,
  type Ping,
  type SealOptions,
  sealPacket,
  sealStream,
  type StreamMessage,
} from "./codec/mod.ts";
import type { MemberView } from "./member.ts";
import type { ExchangePurpose } from "./state.ts";
import type { Swim } from "./swim.ts";
import { featureVersions } from "./versions.ts";

/** Returns the highest protocol version that a member supports, or 0 if it announced no versions. */
export function protocolMax(member: MemberView): number {
  return member.vsn[1] ?? 0;
}

/** Sends a message, and piggybacks as many queued broadcasts as fit into the packet. */
export function sendWithPiggyback(swim: Swim, to: Endpoint, message: PacketMessage): void {
  const main = encodePacketMessage(message);
  const space = packetSpace(swim) - compoundHeaderBytes - compoundPartOverheadBytes - main.length;
  sendPacket(swim, to, [main, ...takeBroadcasts(swim, space, bounds.compoundPartsMax - 1)]);
}

/** Sends messages to a member in one packet, with a checksum if the member supports checksums. */
export function sendToMember(
  swim: Swim,
  member: MemberView,
  messages: readonly Uint8Array[],
): void {
  sendPacket(swim, member.endpoint, messages, protocolMax(member) >= featureVersions.crc);
}

export function sendPacket(
  swim: Swim,
  to: Endpoint,
  messages: readonly Uint8Array[],
  crc = false,
): void {
  const packet = sealPacket(encodeCompound(messages), { ...sealOptions(swim), crc });
  swim.outputs.sends.push({ to, packet });
}

/** Encodes a message for a TCP connection. `role` is the local side. */
export function streamBytes(
  swim: Swim,
  message: StreamMessage,
  role: "dialler" | "acceptor",
): Uint8Array {
  return sealStream(message, { ...sealOptions(swim), role });
}

function sealOptions(swim: Swim): SealOptions {
  const { label, settings } = swim;
  const keyring = settings.sendPlain ? undefined : swim.keyring;
  if (!keyring) return { label, compress: settings.compress };
  return { label, compress: settings.compress, keyring, nonce: swim.random.bytes(nonceBytes) };
}

/** Returns the bytes available for messages in one packet. Like memberlist, ignores the five bytes of the checksum. */
export function packetSpace(swim: Swim): number {
  const label = swim.label.length > 0 ? 2 + swim.label.length : 0;
  const encryption = swim.keyring && !swim.settings.sendPlain ? encryptionOverheadBytes(1) : 0;
  return swim.settings.packetBytes - label - encryption;
}

/**
 * Selects queued broadcasts that fit into `space` bytes. A share of the space is reserved for application broadcasts if
 * any are queued. Space that one queue does not use goes to the other.
 */
export function takeBroadcasts(swim: Swim, space: number, countMax: number): Uint8Array[] {
  const { queue, userQueue, settings } = swim;
  if (queue.size + userQueue.size === 0) return [];
  const limit = retransmitLimit(settings.missedOnceIn, swim.members.size);
  const reserved = userQueue.waitingBytes(Math.floor(space * settings.broadcastShare));
  const taken = queue.take(space - reserved, countMax, limit);
  const left = taken.reduce((rest, each) => rest - each.length - compoundPartOverheadBytes, space);
  if (userQueue.size > 0) taken.push(...userQueue.take(left, countMax - taken.length, limit));
  notifyWhenSent(swim);
  return taken;
}

/** Notifies the application once the local member's update or leave broadcast has reached its retransmit limit. */
function notifyWhenSent(swim: Swim): void {
  if (!swim.pendingNotification || swim.queue.has(swim.name)) return;
  swim.notify({ kind: swim.pendingNotification });
  swim.pendingNotification = undefined;
}

/** Builds a ping that requests the ack at the local member's advertised address. */
export function pingMessage(swim: Swim, seqNo: number, member: string): Ping {
  const { bytes, port } = swim.address;
  return {
    type: "ping",
    seqNo,
    node: member,
    sourceAddr: bytes,
    sourcePort: port,
    sourceNode: swim.name,
  };
}

interface DialOptions {
  readonly purpose: ExchangePurpose;
  readonly to: Endpoint;
  readonly message: StreamMessage;
  readonly wantsAnswer: boolean;
  readonly timeoutMs: number;
}

/** Adds an outgoing TCP exchange to the step's outputs. */
export function dial(swim: Swim, options: DialOptions): void {
  const { purpose, to, message, wantsAnswer, timeoutMs } = options;
  const exchange = swim.nextExchange();
  swim.exchanges.set(exchange, { purpose, to });
  const bytes = streamBytes(swim, message, "dialler");
  swim.outputs.dials.push({ exchange, to, bytes, wantsAnswer, timeoutMs });
}
