import type { Files } from "../../ports/mod.ts";

/** The fallback address for a machine without a default route. */
const loopback = "127.0.0.1";

/**
 * Returns the address of the default route's interface, preferring IPv4 to IPv6. Returns the loopback address if there
 * is no default route.
 */
export async function defaultAddress(
  files: Pick<Files, "readText">,
  isUsable: (address: string) => boolean = () => true,
): Promise<string> {
  const interfaces = Deno.networkInterfaces().filter(({ address }) => isUsable(address));
  const read = (name: string) => files.readText(`/proc/net/${name}`).catch(() => "");
  return chooseAddress(defaultInterface(await read("route")), interfaces) ??
    chooseIpv6Address(defaultIpv6Interface(await read("ipv6_route")), await read("if_inet6")) ??
    loopback;
}

/**
 * Returns the interface of the default route of the lowest metric in `/proc/net/route`:
 *
 *     Iface Destination Gateway Flags RefCnt Use Metric Mask …
 *     eth0  00000000    0100000A 0003 0      0   100    00000000 …
 */
export function defaultInterface(routes: string): string | undefined {
  const rows = routes.split("\n").slice(1).map((line) => line.trim().split(/\s+/));
  const defaults = rows.filter((row) => row[1] === "00000000" && row[7] === "00000000");
  return defaults.sort((a, b) => Number(a[6]) - Number(b[6]))[0]?.[0];
}

/** Returns an interface's first IPv4 address. */
export function chooseAddress(
  name: string | undefined,
  interfaces: readonly Pick<Deno.NetworkInterfaceInfo, "name" | "family" | "address">[],
): string | undefined {
  return interfaces.find((each) => each.name === name && each.family === "IPv4")?.address;
}

/** `RTF_REJECT`, the flag of an "unreachable" route. */
const rejectFlag = 0x0200;

/**
 * Returns the interface of the default route of the lowest metric in `/proc/net/ipv6_route`, where all numbers are hexadecimal:
 *
 *     Destination Length Source Length Gateway Metric RefCnt Use Flags Iface
 *     0000…0000   00     0000…  00     fe80…   00000400 …    …   00000003 eth0
 */
export function defaultIpv6Interface(routes: string): string | undefined {
  const rows = routes.split("\n").map((line) => line.trim().split(/\s+/));
  const defaults = rows.filter(([to, length, , , , , , , flags]) =>
    /^0{32}$/.test(to) && length === "00" && (parseInt(flags, 16) & rejectFlag) === 0
  );
  return defaults.sort((a, b) => parseInt(a[5], 16) - parseInt(b[5], 16))[0]?.[9];
}

/**
 * Flags of addresses to avoid: `IFA_F_TEMPORARY` (privacy), `IFA_F_DADFAILED` (duplicate) and `IFA_F_DEPRECATED`
 * (expiring).
 */
const unusableFlags = 0x01 | 0x08 | 0x20;
/** `IFA_F_PERMANENT`, the flag of a statically assigned address. */
const permanentFlag = 0x80;

/**
 * Returns a global IPv6 address of an interface, preferring a permanent address. Parses `/proc/net/if_inet6`:
 *
 *     Address   Index Length Scope Flags Iface
 *     20010db8… 02    40     00    80    eth0
 */
export function chooseIpv6Address(name: string | undefined, addresses: string): string | undefined {
  const rows = addresses.split("\n").map((line) => line.trim().split(/\s+/));
  const isGlobal = "00";
  const usable = rows.filter(([, , , scope, flags, iface]) =>
    iface === name && scope === isGlobal && (parseInt(flags, 16) & unusableFlags) === 0
  );
  const lasting = usable.find(([, , , , flags]) => (parseInt(flags, 16) & permanentFlag) !== 0);
  const groups = (lasting ?? usable[0])?.[0].match(/.{4}/g);
  // Normalize the address to its canonical, shortest form.
  return groups ? new URL(`http://[${groups.join(":")}]`).hostname.slice(1, -1) : undefined;
}
