import type { YamlNode } from "../../yaml/mod.ts";
import { literal, type TemplatePath } from "../draft/mod.ts";
import type { KeyImports, ServiceImport } from "./service_import.ts";
import { get, ignore, itemsOf, peek, textOf } from "./tree.ts";

/** A published port or port range. An empty `address` means all addresses, and an empty `port` any free port. */
interface Mapping {
  readonly address: string;
  readonly port: string;
  readonly inside: string;
  readonly protocol: string;
}

/** Conventional node names for well-known ports. */
const wellKnownPorts: Readonly<Record<string, string>> = {
  21: "ftp",
  22: "ssh",
  25: "smtp",
  53: "dns",
  80: "http",
  143: "imap",
  443: "https",
  465: "smtps",
  587: "submission",
  993: "imaps",
  1883: "mqtt",
  3000: "http",
  3306: "sql",
  5000: "http",
  5432: "sql",
  6379: "redis",
  8000: "http",
  8080: "http",
  8081: "http",
  8443: "https",
};

export const portKeys: KeyImports = {
  ports(service, value) {
    // Docker also discards the ports of a container on the host's network.
    if (service.node.properties.get("host_network") === true) return ignore(value);
    // Normalisation expands a range to one item for each port. These items have the position of the range.
    const ranges = Map.groupBy(itemsOf(value), ({ source, start }) => `${start} ${source.file}`);
    const places = [...ranges.values()].flatMap((items) => {
      items.sort((a, b) => Number(peek(get(a, "target"))) - Number(peek(get(b, "target"))));
      const mappings = items.map(mappingOf);
      const found = isRange(mappings)
        ? [publishUnreserved(service, items[0], joinRange(mappings))]
        : items.map((item, index) => publish(service, item, mappings[index]));
      service.context.draft.recordOrigin(items[0], found[0]);
      return found;
    });
    return places[0];
  },
};

function mappingOf(item: YamlNode): Mapping {
  // Without Swarm, both modes publish the port on the container's host. The application protocol is only a hint.
  for (const key of ["mode", "app_protocol"]) ignore(get(item, key));
  const [address, port, inside, protocol] = ["host_ip", "published", "target", "protocol"]
    .map((key) => textOf(get(item, key)) ?? "");
  return { address, port: port === "0" ? "" : port, inside, protocol: protocol || "tcp" };
}

function isRange(mappings: readonly Mapping[]): boolean {
  const [first] = mappings;
  return mappings.length > 1 &&
    mappings.every(({ address, port, inside, protocol }, index) =>
      address === first.address && protocol === first.protocol &&
      Number(inside) === Number(first.inside) + index &&
      (first.port === "" ? port === "" : Number(port) === Number(first.port) + index)
    );
}

function joinRange(mappings: readonly Mapping[]): Mapping {
  const [first, last] = [mappings[0], mappings.at(-1)!];
  const port = first.port === "" ? "" : `${first.port}-${last.port}`;
  return { ...first, port, inside: `${first.inside}-${last.inside}` };
}

function publish(service: ServiceImport, item: YamlNode, mapping: Mapping): TemplatePath {
  const { draft } = service.context;
  const { address, port, protocol } = mapping;
  const isReservable = /^(0\.0\.0\.0|::|\*|)$/.test(address) && /^\d*$/.test(port) &&
    /^(tcp|udp)$/.test(protocol);
  if (!isReservable) return publishUnreserved(service, item, mapping);
  const inside = service.integer(get(item, "target"));
  if (!inside) {
    service.addNote("lost", item, `the container port "${mapping.inside}" is not a port number`);
    return service.node.at();
  }
  if (address === "::") {
    const what =
      "is published for IPv4 clients, and only a rootless container also gets IPv6 clients";
    const more = { item: `"[::]:${port}:${mapping.inside}"`, key: "ipv6-port" };
    service.addNote("differs", get(item, "target") ?? item, what, more);
  }
  const number = service.integer(get(item, "published")) || undefined;
  const name = textOf(get(item, "name"));
  const base = name ?? wellKnownPorts[mapping.inside] ??
    `${service.name}-${mapping.inside || "port"}`;
  const preferred = protocol === "udp" && !name ? `${base}-udp` : base;
  const node = draft.node(draft.freeName(preferred, `${service.name}-${preferred}`), "Port");
  if (number !== undefined) node.properties.set("port", number);
  if (protocol === "udp") node.properties.set("protocol", "udp");
  // Docker opens a published port in the host's firewall.
  if (service.context.isCompose) node.properties.set("forward_to_container", true);
  const isSame = JSON.stringify(number) === JSON.stringify(inside);
  service.networkOwner.require("port", node.name, isSame ? {} : { inside });
  return node.at();
}

/** Passes a mapping that a `Port` node cannot express to `podman --publish`. The port is then not reserved. */
function publishUnreserved(service: ServiceImport, item: YamlNode, mapping: Mapping): TemplatePath {
  const { address, port, inside, protocol } = mapping;
  // The name is only documentation.
  ignore(get(item, "name"));
  const ip = address.includes(":") ? `[${address}]` : address;
  const start = ip !== "" ? `${ip}:${port}:` : port !== "" ? `${port}:` : "";
  const text = `${start}${inside}${protocol === "tcp" ? "" : `/${protocol}`}`;
  const place = service.networkOwner.addArguments("--publish", literal(text));
  const what =
    "is published directly by podman: the port is not reserved, so a deploy cannot detect conflicts";
  const more = { place, item: `"${text}"`, key: "unreserved-port" };
  service.addNote("differs", get(item, "target") ?? item, what, more);
  return place;
}
