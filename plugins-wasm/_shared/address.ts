export function isIpv6(address: string): bool {
  return address.includes(":");
}

export function isSubnet(address: string): bool {
  return address.includes("/");
}

/**
 * Normalizes an IPv4 or IPv6 address or subnet to the form that firewalls list, so that rules can be compared:
 * compressed, in lower case, and with the host bits cleared. Returns an empty string if the text is invalid.
 */
export function readAddress(text: string): string {
  const parts = text.split("/");
  const size = isIpv6(text) ? 128 : 32;
  const length = parts.length == 2 ? readNumber(parts[1], size) : size;
  const groups = isIpv6(text) ? parseIpv6(parts[0]) : parseIpv4(parts[0]);
  if (parts.length > 2 || length < 0 || groups.length == 0) return "";
  const bits = size / groups.length;
  for (let i = 0; i < groups.length; i++) {
    const hostBits = min(max((i + 1) * bits - length, 0), bits);
    groups[i] = (groups[i] >> hostBits) << hostBits;
  }
  const address = isIpv6(text) ? formatIpv6(groups) : groups.join(".");
  return length == size ? address : `${address}/${length}`;
}

/** Returns the four octets of an IPv4 address, or an empty list if the address is invalid. */
function parseIpv4(text: string): i32[] {
  const parts = text.split(".");
  const groups: i32[] = [];
  for (let i = 0; i < parts.length; i++) groups.push(readNumber(parts[i], 255));
  return groups.length == 4 && !groups.includes(-1) ? groups : [];
}

/** Returns the eight groups of an IPv6 address with `::` expanded, or an empty list if the address is invalid. */
function parseIpv6(text: string): i32[] {
  const halves = text.split("::");
  const groups = readGroups(halves[0]);
  if (halves.length == 2) {
    const last = readGroups(halves[1]);
    const left = 8 - groups.length - last.length;
    if (left < 1) return [];
    for (let i = 0; i < left; i++) groups.push(0);
    for (let i = 0; i < last.length; i++) groups.push(last[i]);
  }
  return halves.length < 3 && groups.length == 8 && !groups.includes(-1) ? groups : [];
}

/** Parses colon-separated groups of up to four hex digits. An invalid group becomes -1. */
function readGroups(text: string): i32[] {
  const groups: i32[] = [];
  const parts: string[] = text.length > 0 ? text.split(":") : [];
  for (let i = 0; i < parts.length; i++) {
    let isGroup = parts[i].length > 0 && parts[i].length <= 4;
    for (let at = 0; at < parts[i].length; at++) {
      isGroup = isGroup && "0123456789abcdefABCDEF".includes(parts[i].charAt(at));
    }
    groups.push(isGroup ? (parseInt(parts[i], 16) as i32) : -1);
  }
  return groups;
}

/** Formats an IPv6 address, and compresses the first longest run of zeros to `::` (RFC 5952). */
function formatIpv6(groups: i32[]): string {
  let from = 0;
  let longest = 1;
  let row = 0;
  for (let i = 0; i < groups.length; i++) {
    row = groups[i] == 0 ? row + 1 : 0;
    if (row <= longest) continue;
    longest = row;
    from = i + 1 - row;
  }
  const words: string[] = [];
  for (let i = 0; i < groups.length; i++) words.push(groups[i].toString(16));
  if (longest == 1) return words.join(":");
  return `${words.slice(0, from).join(":")}::${words.slice(from + longest).join(":")}`;
}

/** Parses a decimal number up to `most`. Returns -1 if the text is invalid. */
function readNumber(text: string, most: i32): i32 {
  if (text.length == 0 || text.length > 3 || (text.length > 1 && text.startsWith("0"))) return -1;
  for (let i = 0; i < text.length; i++) if (!"0123456789".includes(text.charAt(i))) return -1;
  const number = parseInt(text) as i32;
  return number <= most ? number : -1;
}
