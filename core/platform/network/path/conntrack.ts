/**
 * Reads and deletes entries of the kernel's connection tracking. The program `conntrack` is not used, because podman's packages do
 * not install it. The constants are from `linux/netfilter/nfnetlink_conntrack.h`.
 */
import { parseIp } from "../../../base/mod.ts";
import type { Endpoint } from "../../../ports/mod.ts";
import { askNetfilter, attribute, type Attributes, decodeAttributes, nested } from "./netlink.ts";
import { families, familyOf } from "./socket_calls.ts";

const messages = { get: 0x101, delete: 0x102 };
const entry = { original: 1, status: 3, zone: 18, filter: 25, statusMask: 26 };
const tuple = { addresses: 1, transport: 2 };
const transport = { protocol: 1, sourcePort: 2, port: 3 };
const filters = { protocol: 8, port: 32 };
const statuses = { answered: 2, redirected: 32 };
const protocols = { tcp: 6, udp: 17 };
const noEntry = 2;

/** See `PacketPath.isRedirected`. A connection without an entry was not redirected. */
export function isRedirected(source: Endpoint, to: Endpoint): boolean | undefined {
  const [from, address] = [parseIp(source.host), parseIp(to.host)];
  const family = familyOf(address);
  const original = nested(
    entry.original,
    nested(
      tuple.addresses,
      attribute(destinationType(family) - 1, from),
      attribute(destinationType(family), address),
    ),
    nested(
      tuple.transport,
      attribute(transport.protocol, [protocols.tcp]),
      attribute(transport.sourcePort, encodePort(source.port)),
      attribute(transport.port, encodePort(to.port)),
    ),
  );
  const { entries, errno } = askNetfilter({ type: messages.get, family, attributes: [original] });
  if (entries.length > 0) return (statusOf(entries[0]) & statuses.redirected) !== 0;
  return errno === noEntry ? false : undefined;
}

/** See `PacketPath.deleteUdpFlows`. `addresses` are this host's. */
export function deleteUdpFlows(
  addresses: readonly string[],
  ports: readonly number[],
  which: "all" | "unanswered",
): number {
  const local = new Set(addresses.map((each) => parseIp(each).join()));
  const excluded = which === "all" ? 0 : statuses.answered | statuses.redirected;
  let count = 0;
  for (const family of new Set(addresses.map((each) => familyOf(parseIp(each))))) {
    const attributes = dumpFilter(ports, excluded);
    for (
      const each of askNetfilter({ type: messages.get, family, isDump: true, attributes }).entries
    ) {
      // Older kernels ignore the filter.
      const original = decodeAttributes(each.get(entry.original));
      const address = decodeAttributes(original.get(tuple.addresses)).get(destinationType(family));
      const fields = decodeAttributes(original.get(tuple.transport));
      const [high, low] = fields.get(transport.port) ?? [0, 0];
      if (
        fields.get(transport.protocol)?.[0] !== protocols.udp || !ports.includes(high << 8 | low) ||
        !local.has(String(address)) || (statusOf(each) & excluded) !== 0
      ) continue;
      const zone = each.get(entry.zone);
      const key = [
        nested(entry.original, each.get(entry.original)!),
        ...zone ? [attribute(entry.zone, zone)] : [],
      ];
      if (askNetfilter({ type: messages.delete, family, attributes: key }).errno === 0) count++;
    }
  }
  return count;
}

/** A filter has at most one port, and each dump walks the whole table. So one dump serves all ports. */
function dumpFilter(ports: readonly number[], excluded: number): Uint8Array[] {
  const port = ports.length === 1 ? [attribute(transport.port, encodePort(ports[0]))] : [];
  const fields = filters.protocol | (port.length > 0 ? filters.port : 0);
  return [
    nested(
      entry.original,
      nested(tuple.transport, attribute(transport.protocol, [protocols.udp]), ...port),
    ),
    nested(entry.filter, attribute(1, [fields, 0, 0, 0]), attribute(2, [0, 0, 0, 0])),
    ...excluded === 0 ? [] : [
      attribute(entry.status, [0, 0, 0, 0]),
      attribute(entry.statusMask, [0, 0, 0, excluded]),
    ],
  ];
}

/** The attribute of the source address precedes the attribute of the destination. */
function destinationType(family: number): number {
  return family === families.ipv4 ? 2 : 4;
}

function encodePort(port: number): number[] {
  return [port >> 8, port & 255];
}

/** Returns the lowest byte of an entry's status bits. */
function statusOf(attributes: Attributes): number {
  return attributes.get(entry.status)?.[3] ?? 0;
}
