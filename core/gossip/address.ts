import { fail, parseIp } from "../base/mod.ts";
import { sameBytes } from "./codec/mod.ts";
import type { Endpoint } from "../ports/mod.ts";

/**
 * A member's address in wire form: 4 or 16 bytes, and a port. The protocol treats the two forms of an IPv4 address as
 * different, so the bytes are forwarded unchanged and converted to text only for dialling.
 */
export interface MemberAddress {
  readonly bytes: Uint8Array;
  readonly port: number;
}

/** Compares two addresses bytewise, as the protocol does. */
export function sameAddress(one: MemberAddress, other: MemberAddress): boolean {
  return one.port === other.port && sameBytes(one.bytes, other.bytes);
}

/** Converts a wire address to an endpoint. An IPv4-mapped IPv6 address becomes an IPv4 endpoint. */
export function endpointOf({ bytes, port }: MemberAddress): Endpoint {
  if (bytes.length === 4) return { host: bytes.join("."), port };
  const isMapped = bytes.subarray(0, 10).every((byte) => byte === 0) && bytes[10] === 255 &&
    bytes[11] === 255;
  if (isMapped) return { host: bytes.subarray(12).join("."), port };
  const groups: string[] = [];
  for (let i = 0; i < 16; i += 2) groups.push(((bytes[i] << 8) | bytes[i + 1]).toString(16));
  return { host: shortenZeros(groups), port };
}

/** Replaces the longest run of zero groups by `::` (RFC 5952). */
function shortenZeros(groups: readonly string[]): string {
  let [start, length] = [0, 0];
  for (let i = 0; i < groups.length; i++) {
    let end = i;
    while (groups[end] === "0") end++;
    if (end - i > length) [start, length] = [i, end - i];
  }
  if (length < 2) return groups.join(":");
  return `${groups.slice(0, start).join(":")}::${groups.slice(start + length).join(":")}`;
}

/** Converts an endpoint to a wire address. Throws if the host is not an IP address. */
export function addressOf({ host, port }: Endpoint): MemberAddress {
  const bytes = parseIp(host);
  if (bytes.length > 0) return { bytes, port };
  fail("GOSSIP_SETTING_INVALID", {
    what: `Cannot use "${host}" as a gossip address`,
    why: "It is not an IP address",
    fix: "Use an IPv4 or IPv6 address, not a name",
  });
}
