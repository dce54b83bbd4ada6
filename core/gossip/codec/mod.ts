/**
 * Codec for memberlist's wire format. It converts between bytes and messages, and has no membership state, clock or
 * sockets.
 *
 * To decode, use `openPacket` and `decodePacketMessages` for UDP, and `StreamReader` for TCP. To encode, use
 * `sealPacket` and `sealStream`. `bounds` limits every allocation that a peer can cause. Invalid input only ever throws
 * a `ProblemError`.
 *
 *     const packet = sealPacket(encodePacketMessage(ping), { label: noBytes });
 *     const { messages } = decodePacketMessages(openPacket(packet, { label: noBytes }));
 */
export { bounds } from "./bounds.ts";
export { concatBytes, noBytes, sameBytes } from "./bytes.ts";
export { encryptionOverheadBytes, type EncryptionVersion, nonceBytes } from "./encryption.ts";
export {
  compoundHeaderBytes,
  compoundPartOverheadBytes,
  decodePacketMessages,
  encodeCompound,
  encodePacketMessage,
  type PacketContents,
} from "./envelope.ts";
export { Keyring } from "./keyring.ts";
export { labelBytes } from "./label.ts";
export { checkBound } from "./malformed.ts";
export type {
  Ack,
  Alive,
  Dead,
  ErrorMessage,
  IndirectPing,
  Nack,
  NodeState,
  PacketMessage,
  Ping,
  PushPull,
  StreamMessage,
  Suspect,
  UserMessage,
} from "./message.ts";
export { utf8 } from "./msgpack.ts";
export { type OpenOptions, openPacket, type SealOptions, sealPacket } from "./packet.ts";
export { sealStream, streamProblem, StreamReader } from "./stream.ts";
