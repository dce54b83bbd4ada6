/**
 * Limits on the memory and work that a peer can cause (memberlist's net.go; section 15 of the protocol page). Limits
 * that differ from memberlist's are marked. Each limit is checked before the memory is allocated.
 */
export const bounds = {
  packetBytesMax: 65_536,
  /** The total decompressed size of one datagram, over all nested parts (memberlist allows 40 MiB). */
  packetInflatedBytesMax: 1_048_576,
  /** The nesting depth of compound and compressed messages (memberlist has no limit). */
  nestingMax: 4,
  /** A compound message stores its number of parts in one byte. */
  compoundPartsMax: 255,
  /** A compound message stores each part's length in two bytes. */
  compoundPartBytesMax: 65_535,
  /** Members in one push/pull: twice the default of `membersMax` (memberlist allows 1,048,576). */
  pushPullMembersMax: 131_072,
  /** The same limit applies to the user state of a push/pull, a reliable user message and an encrypted frame. */
  userStateBytesMax: 20 * 1_048_576,
  userMessageBytesMax: 20 * 1_048_576,
  encryptedFrameBytesMax: 20 * 1_048_576,
  /** The decompressed size of a stream message. */
  streamInflatedBytesMax: 40 * 1_048_576,
  /** The total bytes received on one stream (not in memberlist). */
  streamBytesMax: 64 * 1_048_576,
  labelBytesMax: 255,
  /** The size of the local member's metadata. `metaReceivedBytesMax` applies to other members. */
  metaBytesMax: 512,
  /** The size of another member's metadata (memberlist accepts any size). */
  metaReceivedBytesMax: 4_096,
  /** The length of a member's name (not in memberlist; Serf allows 128). */
  nameBytesMax: 512,
  /** The payload size of an ack (not in memberlist). */
  ackPayloadBytesMax: 65_536,
} as const;
