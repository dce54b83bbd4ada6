const noBytes = new Uint8Array(0);

/**
 * Parses an IP address into 4 or 16 bytes, ignoring a zone (`%eth0`). Returns an empty array if the text is invalid.
 */
export function parseIp(text: string): Uint8Array {
  const [plain] = text.split("%");
  if (!plain.includes(":")) return parseIpv4(plain);
  const halves = plain.split("::");
  if (halves.length > 2) return noBytes;
  const [head, tail] = halves.map((half) => parseGroups(half));
  if (!head || (halves.length === 2 && !tail)) return noBytes;
  const rest = tail ?? [];
  const missing = 16 - head.length - rest.length;
  if (halves.length === 1 ? missing !== 0 : missing < 2) return noBytes;
  return Uint8Array.from([...head, ...new Array(missing).fill(0), ...rest]);
}

/** Whether a value is an IP address with an optional prefix length. Only such text may appear in the rules of a firewall or proxy. */
export function isSubnet(value: unknown): value is string {
  const [, address, prefix = "0"] =
    (typeof value === "string" && /^([\da-f:.]+)(?:\/(0|[1-9]\d*))?$/i.exec(value)) || [];
  if (address === undefined || Number(prefix) > (address.includes(":") ? 128 : 32)) return false;
  return !/\..*:/.test(address) && parseIp(address).length > 0;
}

function parseIpv4(text: string): Uint8Array {
  const parts = text.split(".");
  const isValid = parts.length === 4 &&
    parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && Number(part) <= 255);
  return isValid ? Uint8Array.from(parts, Number) : noBytes;
}

function parseGroups(text: string): number[] | undefined {
  if (text === "") return [];
  const bytes: number[] = [];
  for (const group of text.split(":")) {
    if (group.includes(".")) {
      const ipv4 = parseIpv4(group);
      if (ipv4.length === 0) return undefined;
      bytes.push(...ipv4);
    } else if (/^[0-9a-fA-F]{1,4}$/.test(group)) {
      const value = parseInt(group, 16);
      bytes.push(value >> 8, value & 0xff);
    } else return undefined;
  }
  return bytes.length <= 16 ? bytes : undefined;
}

/** Whether an address is in a subnet. A subnet without a prefix length is one address. */
export function containsAddress(subnet: string, address: string): boolean {
  const [first, length] = subnet.split("/");
  const [wanted, found] = [parseIp(first), parseIp(address)];
  const bits = length === undefined ? wanted.length * 8 : Number(length);
  return wanted.length > 0 && wanted.length === found.length &&
    wanted.every((byte, at) =>
      (byte ^ found[at]) >> Math.max(0, 8 - Math.max(0, bits - 8 * at)) === 0
    );
}
