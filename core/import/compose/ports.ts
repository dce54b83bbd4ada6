import type { Writable, YamlNode } from "../../yaml/mod.ts";
import type { TemplatePath } from "../draft/mod.ts";
import { splitOutside } from "./segments.ts";
import type { KeyImports, ServiceImport } from "./service_import.ts";
import { itemsOf, textOf } from "./tree.ts";

/** A published port of a compose service. The strings may contain variables. */
interface Published {
  readonly address?: string;
  readonly port?: string;
  readonly inside: string;
  readonly protocol: string;
  readonly name?: string;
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
    const places = itemsOf(value).map((item) => {
      const place = publish(service, item, publishedOf(item));
      service.context.draft.recordOrigin(item, place);
      return place;
    });
    return places[0];
  },
  // Ignored, because containers on the same network can reach every port anyway.
  expose: () => {},
};

function publishedOf(item: YamlNode): Published {
  if (item.kind === "map") {
    return {
      address: textOf(item.get("host_ip")),
      port: textOf(item.get("published")),
      inside: textOf(item.get("target")) ?? "",
      protocol: textOf(item.get("protocol")) ?? "tcp",
      name: textOf(item.get("name")),
    };
  }
  const [ports, protocol = "tcp"] = splitOutside(textOf(item) ?? "", "/");
  const parts = splitOutside(ports, ":");
  const address = parts.slice(0, -2).join(":").replace(/^\[(.*)\]$/, "$1");
  const port = parts.length > 1 ? parts.at(-2) : undefined;
  return {
    inside: parts.at(-1)!,
    protocol: protocol.toLowerCase(),
    ...(port && { port }),
    ...(address !== "" && { address }),
  };
}

function publish(service: ServiceImport, item: YamlNode, published: Published): TemplatePath {
  const { variables, draft } = service.context;
  if (service.node.properties.get("host_network") === true) return service.node.at();
  const { address, port, protocol } = published;
  const inside = variables.integer(published.inside, item);
  const isEverywhere = address === undefined ||
    /^(0\.0\.0\.0|::|\*|)$/.test(variables.evaluate(address) ?? address);
  const number = port === undefined ? undefined : variables.integer(port, item);
  const isSingle = inside !== undefined && (port === undefined || number !== undefined);
  if (!isSingle || !isEverywhere || !/^(tcp|udp)$/.test(protocol)) {
    return publishUnreserved(service, item, published);
  }
  if (address !== undefined) variables.resolveText(address, item, service.name);
  const base = published.name ?? wellKnownPorts[String(inside)] ??
    `${service.name}-${portText(inside)}`;
  const preferred = protocol === "udp" && !published.name ? `${base}-udp` : base;
  const node = draft.node(draft.freeName(preferred, `${service.name}-${preferred}`), "Port");
  if (number !== undefined) node.properties.set("port", number);
  if (protocol === "udp") node.properties.set("protocol", "udp");
  const isSame = JSON.stringify(number) === JSON.stringify(inside);
  service.networkOwner.require("port", node.name, isSame ? {} : { inside });
  return node.at();
}

function portText(port: Writable): string {
  return typeof port === "number" ? String(port) : "port";
}

/** Passes a mapping that a `Port` node cannot express to `podman --publish`. The port is then not reserved. */
function publishUnreserved(
  service: ServiceImport,
  item: YamlNode,
  published: Published,
): TemplatePath {
  const { address = "", port = "", inside, protocol } = published;
  const ip = address.includes(":") && !address.includes("$") ? `[${address}]` : address;
  const start = ip !== "" ? `${ip}:${port}:` : port !== "" ? `${port}:` : "";
  const text = `${start}${inside}${protocol === "tcp" ? "" : `/${protocol}`}`;
  const place = service.networkOwner.addArguments(
    "--publish",
    service.context.variables.text(text, item),
  );
  service.addNote(
    "differs",
    item,
    "is published directly by podman: the port is not reserved, so a deploy cannot detect conflicts",
    {
      place,
      item: `"${text}"`,
    },
  );
  return place;
}
