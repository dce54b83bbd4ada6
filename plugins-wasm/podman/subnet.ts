import { Json, panic } from "../../plugin-pdk/assemblyscript/mod";

/** The number of addresses for each host. */
const hostSize: u32 = 256;

/** The range of last octets for managed containers. The bridge has number 1. */
export const numbersFrom: i64 = 2;
export const numbersTo: i64 = 191;

/**
 * The subnet of a cross-host network, and this host's block of 256 addresses in it. The instance index selects the
 * block.
 */
export class Subnet {
  /** The subnet in CIDR notation, such as `10.78.0.0/16`. */
  readonly text: string;
  /** The subnet's prefix length. */
  readonly length: i32;
  private readonly first: u32;

  /** @param part The id of the network's instance on this host. */
  constructor(part: string, properties: Json) {
    const given = properties.textOr("subnet", "");
    const halves = given.split("/");
    const length = halves.length == 2 ? numberIn(halves[1], 23) : -1;
    const address = parseAddress(halves[0]);
    if (length < 8 || address < 0) {
      const found = given.length > 0 ? `found "${given}"` : "and it has none";
      panic(
        `${part}: a network across hosts needs a subnet from /8 to /23, ${found}`,
        "Choose an unused subnet such as 10.78.0.0/16: each host gets 256 of its addresses",
      );
    }
    const size: u32 = 1 << (32 - length);
    const start = (address as u32) & ~(size - 1);
    const index = I64.parseInt(part.substring(part.lastIndexOf("-") + 1)) as u32;
    if (index >= size / hostSize) {
      panic(
        `${part}: subnet ${given} has addresses for ${size / hostSize} hosts only`,
        "Create a new network with a larger subnet, such as a /16",
      );
    }
    this.length = length;
    this.text = `${formatAddress(start)}/${length}`;
    this.first = start + index * hostSize;
  }

  get gateway(): string {
    return this.at(1);
  }

  /** The address range for manually started containers. */
  get rest(): string {
    return `${this.at(numbersTo + 1)}/26`;
  }

  /** Returns the address with this offset in the host's block. */
  at(number: i64): string {
    return formatAddress(this.first + (number as u32));
  }
}

/** Parses an IPv4 address as an integer. Returns -1 if the address is invalid. */
function parseAddress(text: string): i64 {
  const parts = text.split(".");
  if (parts.length != 4) return -1;
  let address: i64 = 0;
  for (let i = 0; i < 4; i++) {
    const part = numberIn(parts[i], 255);
    if (part < 0) return -1;
    address = address * 256 + part;
  }
  return address;
}

function formatAddress(address: u32): string {
  return `${address >> 24}.${(address >> 16) & 255}.${(address >> 8) & 255}.${address & 255}`;
}

/** Parses a decimal number up to `max`. Returns -1 if the text is invalid. */
function numberIn(text: string, max: i32): i32 {
  if (text.length == 0 || text.length > 3) return -1;
  for (let i = 0; i < text.length; i++) {
    if (text.charCodeAt(i) < 0x30 || text.charCodeAt(i) > 0x39) return -1;
  }
  const number = I32.parseInt(text);
  return number <= max ? number : -1;
}
