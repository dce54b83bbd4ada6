/** Chooses the IPv4 subnets of elastic networks. */
import { hashText } from "./hash.ts";

/** The address pools, in order of preference. They overlap neither podman's default network nor its subnet pools. */
const pools = ["10.48.0.0/12", "10.16.0.0/12", "172.16.0.0/12", "198.18.0.0/15"];

/** The prefix length of a chosen subnet. Each host takes 256 addresses, so a /19 is enough for 32 hosts. */
const chosenLength = 19;

/** The longest prefix of a template's subnet that is divided among hosts. A /20 is enough for 16 hosts. */
export const divisibleLengthMax = 20;

interface AddressRange {
  readonly first: number;
  readonly size: number;
}

/** Whether a subnet is an IPv4 subnet that is large enough to be divided among hosts. */
export function isDivisible(subnet: string): boolean {
  const size = parseSubnet(subnet)?.size ?? 0;
  return size >= 2 ** (32 - divisibleLengthMax) && size <= 2 ** 24;
}

/**
 * Returns a subnet that overlaps none of `used`, or `undefined` if the pools are exhausted. The search starts at the hash
 * of `seed`, so that concurrent deploys choose different subnets.
 */
export function chooseSubnet(seed: string, used: readonly string[]): string | undefined {
  const taken = [...new Set(used)].flatMap((each) => parseSubnet(each) ?? []);
  const size = 2 ** (32 - chosenLength);
  for (const pool of pools.map((each) => parseSubnet(each)!)) {
    const count = pool.size / size;
    for (let offset = 0; offset < count; offset++) {
      const first = pool.first + (hashText(seed) + offset) % count * size;
      if (taken.some((each) => each.first < first + size && first < each.first + each.size)) {
        continue;
      }
      return `${[24, 16, 8, 0].map((shift) => first >>> shift & 255).join(".")}/${chosenLength}`;
    }
  }
  return undefined;
}

/** Whether two IPv4 subnets have an address in common. */
export function overlaps(first: string, second: string): boolean {
  const [a, b] = [parseSubnet(first), parseSubnet(second)];
  return a !== undefined && b !== undefined &&
    a.first < b.first + b.size && b.first < a.first + a.size;
}

function parseSubnet(text: string): AddressRange | undefined {
  const numbers = /^(\d+)\.(\d+)\.(\d+)\.(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number);
  const length = numbers?.pop();
  if (length === undefined || length > 32 || numbers!.some((each) => each > 255)) return undefined;
  const address = numbers!.reduce((sum, each) => sum * 256 + each);
  const size = 2 ** (32 - length);
  return { first: address - address % size, size };
}
