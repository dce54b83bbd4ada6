/** The layers of a UDP packet, from the inside out: compression, checksum, encryption, label. */
import { crc32 } from "node:zlib";
import { bounds } from "./bounds.ts";
import { concatBytes, uint32At, uint32Bytes } from "./bytes.ts";
import { decrypt, encrypt, type EncryptionVersion } from "./encryption.ts";
import { compressIfShorter } from "./envelope.ts";
import type { Keyring } from "./keyring.ts";
import { type LabelCheck, labelHeader, takeLabel } from "./label.ts";
import { checkBound, malformed, refused } from "./malformed.ts";
import { messageType } from "./message.ts";
import { ByteReader, ShortInput } from "./reader.ts";

/** Options for encoding an outgoing packet or stream. */
export interface SealOptions {
  readonly label: Uint8Array;
  /** Enables encryption. `nonce` must then be 12 random bytes that were never used before. */
  readonly keyring?: Keyring;
  readonly nonce?: Uint8Array;
  readonly encryptionVersion?: EncryptionVersion;
  /** Compress the message if that makes it shorter. */
  readonly compress?: boolean;
}

/** Wraps a message in a packet. `crc` adds a checksum, which requires protocol version 5 or later at the peer. */
export function sealPacket(
  message: Uint8Array,
  options: SealOptions & { readonly crc?: boolean },
): Uint8Array {
  let body = options.compress ? compressIfShorter(message) : message;
  if (options.crc) {
    body = concatBytes(Uint8Array.of(messageType.hasCrc), uint32Bytes(crc32(body)), body);
  }
  if (options.keyring) {
    const { keyring, nonce, encryptionVersion = 1, label } = options;
    if (!nonce) throw new TypeError("Encryption needs a nonce");
    body = encrypt(encryptionVersion, keyring.primary, nonce, body, label);
  }
  return options.label.length > 0 ? concatBytes(labelHeader(options.label), body) : body;
}

/** Options for decoding an incoming packet or stream. */
export interface OpenOptions extends LabelCheck {
  readonly keyring?: Keyring;
  /** Also accept unencrypted messages, while a cluster is migrating to encryption. */
  readonly acceptPlain?: boolean;
}

/** Unwraps a packet's message. Throws a problem if the label, key or checksum does not match. */
export function openPacket(packet: Uint8Array, options: OpenOptions): Uint8Array {
  checkBound(packet.length, bounds.packetBytesMax, "length of a packet");
  const reader = new ByteReader(packet);
  try {
    takeLabel(reader, options);
  } catch (error) {
    if (error instanceof ShortInput) malformed("its label is truncated");
    throw error;
  }
  const body = decryptPacket(packet.subarray(reader.position), options);
  if (body[0] !== messageType.hasCrc || body.length < 5) return body;
  const message = body.subarray(5);
  if (crc32(message) !== uint32At(body, 1)) refused("its checksum is wrong");
  return message;
}

/** The only way to detect encryption is to try decrypting, because the version bytes 0 and 1 are also message types. */
function decryptPacket(body: Uint8Array, options: OpenOptions): Uint8Array {
  if (!options.keyring) return body;
  try {
    return decrypt(options.keyring, body, options.label);
  } catch (error) {
    if (options.acceptPlain) return body;
    throw error;
  }
}
