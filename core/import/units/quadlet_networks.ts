/** Translates the networks and published ports of a container or a pod. */
import type { YamlNode, YamlScalar } from "../../yaml/mod.ts";
import { scalarAt, scalarText, sliceScalar } from "../compose/mod.ts";
import { type Definitions, type Fields, listNode, mapNode, parseOptions } from "./model_nodes.ts";
import { option } from "./quadlet_options.ts";
import type { QuadletSection } from "./quadlet_section.ts";
import type { Setting } from "./unit_syntax.ts";

/** Compose keys, and podman arguments for the settings that have no Compose key. */
export interface Translation {
  readonly fields: Fields;
  readonly podmanArguments: readonly YamlScalar[];
}

/** `Network=` options and their Compose equivalents. */
const optionKeys: ReadonlyMap<string, string> = new Map([
  ["ip", "ipv4_address"],
  ["ip6", "ipv6_address"],
  ["mac", "mac_address"],
]);

const networkMode = /^(host|none|private|bridge|pasta|slirp4netns|ns|container)(:|$)/;

export async function translateNetworks(
  section: QuadletSection,
  definitions: Definitions,
): Promise<Translation> {
  const networks = new Map<string, YamlNode>();
  const modes: (readonly [Setting, YamlScalar])[] = [];
  for (const setting of section.read("Network", "lines")) {
    const [reference] = setting.value.split(":");
    const value = section.expand(setting);
    if (networkMode.test(scalarText(value)) || reference.endsWith(".container")) {
      modes.push([setting, value]);
      continue;
    }
    const [name] = scalarText(value).split(":");
    const file = reference.endsWith(".network")
      ? await section.open(setting, reference)
      : undefined;
    const key = file
      ? definitions.keyOf(
        podmanNameOf(file),
        file.unit.name,
        file.unit.start,
        () => definitionOf(file),
      )
      : definitions.keyOf(name, name.replace(/\.network$/, ""), value);
    networks.set(key, attachmentOf(section, setting, scalarText(value).slice(name.length + 1)));
  }
  const [first] = networks.values();
  const mode = first ? undefined : modes.shift();
  for (const [setting] of modes) {
    const what = `Network=${setting.value} cannot be combined with the other networks`;
    section.addNote("lost", setting, what);
  }
  if (!first) return translateMode(section, mode);
  // Other containers on the networks can use the container's name, so it becomes an alias.
  const name = section.single(`${section.unit.ownSection}Name`) ??
    scalarAt(defaultNameOf(section), first);
  return {
    fields: { networks: mapNode(networks, first), container_name: name },
    podmanArguments: [],
  };
}

/** Returns the name in podman of a quadlet's network, volume, pod or container. */
export function podmanNameOf(section: QuadletSection): string {
  const name = section.single(`${section.unit.ownSection}Name`);
  return name ? scalarText(name) : defaultNameOf(section);
}

function defaultNameOf({ unit }: QuadletSection): string {
  if (unit.type !== "container") return `systemd-${unit.name}`;
  return `systemd-${unit.systemdName.replace(/\.service$/, "").replace("@", "_")}`;
}

/** Translates a network mode, such as `host`. Without a mode, the container is on podman's default network. */
function translateMode(
  section: QuadletSection,
  mode?: readonly [Setting, YamlScalar],
): Translation {
  // podman's default network has no DNS, so no other container can use the name.
  section.unit.ignore(section.unit.ownSection, `${section.unit.ownSection}Name`);
  const podmanArguments = [
    ...section.values("IP", "single").flatMap((value) => option("--ip", value)),
    ...section.values("IP6", "single").flatMap((value) => option("--ip6", value)),
  ];
  let name = mode ? scalarText(mode[1]) : "bridge";
  if (name.endsWith(".container")) name = `service:${name.replace(/\.container$/, "")}`;
  else if (mode && !/^(host|none|bridge|container:.*)$/.test(name)) {
    if (/^(ns|bridge):/.test(name)) podmanArguments.push(...option("--network", mode[1]));
    else if (name !== "private") {
      const what = `the container uses podman's default network instead of ${name}`;
      section.addNote("differs", mode[0], what);
    }
    name = "bridge";
  }
  return {
    fields: { network_mode: scalarAt(name, mode?.[1] ?? section.unit.start) },
    podmanArguments,
  };
}

/** Translates the addresses and aliases on one network. */
function attachmentOf(section: QuadletSection, setting: Setting, options: string): YamlNode {
  const fields: Record<string, YamlNode | undefined> = {
    ipv4_address: section.single("IP"),
    ipv6_address: section.single("IP6"),
  };
  const aliases = [...section.values("NetworkAlias", "lines")];
  for (const [name, value = ""] of parseOptions(options)) {
    const key = name === "ip" && value.includes(":") ? "ipv6_address" : optionKeys.get(name);
    if (name === "alias") aliases.push(scalarAt(value, setting.at));
    else if (key && !fields[key]) fields[key] = scalarAt(value, setting.at);
    else section.addNote("lost", setting, `the network option ${name}=${value} is not supported`);
  }
  return mapNode({ ...fields, aliases: listNode(aliases) }, setting.at);
}

/** Translates a `.network` file. */
function definitionOf(file: QuadletSection): Fields {
  let subnet: YamlScalar | undefined;
  for (const setting of file.read("Subnet", "lines")) {
    const value = file.expand(setting);
    if (!subnet && !scalarText(value).includes(":")) subnet = value;
    else file.addNote("lost", setting, `Subnet=${setting.value}: a network has one IPv4 subnet`);
  }
  return {
    driver: file.single("Driver"),
    ipam: subnet && mapNode({ config: listNode([mapNode({ subnet }, subnet)]) }, subnet),
    internal: file.boolean("Internal"),
  };
}

/** `[[ADDRESS:][HOST_PORT]:]PORT[/PROTOCOL]`, without port ranges. */
const singlePort =
  /^(?:(?:(?:\[(?<ipv6>[\da-f:.]+)\]|(?<ipv4>[\d.]+)):)?(?<published>\d*):)?(?<target>\d+)(?:\/(?<protocol>tcp|udp|sctp))?$/di;

export function translatePorts(section: QuadletSection): Translation {
  const ports: YamlNode[] = [];
  const podmanArguments: YamlScalar[] = [];
  for (const setting of section.read("PublishPort", "lines")) {
    const value = section.expand(setting);
    const found = singlePort.exec(scalarText(value));
    if (!found) {
      podmanArguments.push(...option("--publish", value));
      const what =
        "is published directly by podman: the port is not reserved, so a deploy cannot detect conflicts";
      section.unit.addNote("differs", setting, what, { item: `"${setting.value}"` });
      continue;
    }
    const part = (name: string) =>
      found.groups![name] ? sliceScalar(value, ...found.indices!.groups![name]) : undefined;
    ports.push(mapNode({
      host_ip: part("ipv4") ?? part("ipv6"),
      target: scalarAt(BigInt(found.groups!.target), value),
      published: part("published"),
      protocol: scalarAt(found.groups!.protocol?.toLowerCase() ?? "tcp", value),
    }, value));
  }
  return { fields: { ports: listNode(ports) }, podmanArguments };
}
