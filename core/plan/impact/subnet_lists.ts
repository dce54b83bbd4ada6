/** Compares lists of allowed addresses and subnets. */
import { parseIp } from "../../base/mod.ts";

/** Whether a list admits all clients of one IP version. */
export function admitsEveryone(allowed: readonly string[]): boolean {
  return allowed.some((each) => each.endsWith("/0"));
}

/** Whether an address or a subnet lies within an entry of a list. Other words match only themselves. */
export function isAdmitted(entry: string, allowed: readonly string[]): boolean {
  if (allowed.includes(entry)) return true;
  const inner = prefixOf(entry);
  return inner !== undefined && allowed.some((each) => inner.startsWith(prefixOf(each) ?? "none"));
}

/** Returns the length of the address, followed by the bits of the subnet's prefix. */
function prefixOf(subnet: string): string | undefined {
  const [address, length] = subnet.split("/");
  const bytes = parseIp(address);
  const bits = [...bytes].map((each) => each.toString(2).padStart(8, "0")).join("");
  return bits === "" ? undefined : `${bits.length}:${bits.slice(0, Number(length ?? bits.length))}`;
}
