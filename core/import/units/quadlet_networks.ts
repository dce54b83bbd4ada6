import type { YamlNode } from "../../yaml/mod.ts";
import { mapOf, type Pair } from "../compose/mod.ts";
import { list, text } from "./quadlet.ts";
import type { Setting, UnitFile, UnitReader } from "./unit_file.ts";

/** Network modes that are private to the container and need no `Network` node. */
const ownNetwork = /^(private|pasta|slirp4netns)$/;

/** `Network=` options and their compose equivalents. */
const optionNames: Readonly<Record<string, string>> = {
  ip: "ipv4_address",
  ip6: "ipv6_address",
  mac: "mac_address",
};

/** Translates the networks of quadlets to compose networks. */
export class QuadletNetworks {
  /** The compose definitions of the networks found so far, by name. */
  readonly found = new Map<string, Pair>();

  constructor(readonly reader: UnitReader) {}

  /** Returns the compose keys for a container's or pod's networks and aliases. */
  async of(unit: UnitFile, section: "Container" | "Pod"): Promise<readonly Pair[]> {
    const networks: Pair[] = [];
    for (const setting of unit.all(section, "Network")) {
      const mode = modeOf(setting.value);
      if (mode !== undefined) {
        return [{ name: "network_mode", at: setting.at, value: text(mode, setting.at) }];
      }
      const [name, ...rest] = setting.value.split(":");
      const stem = name.replace(/\.network$/, "");
      const options = [...optionsOf(rest.join(":"), setting.at), ...addressesOf(unit, section)];
      networks.push({ name: stem, at: setting.at, value: mapOf(options, setting.at) });
      if (!this.found.has(stem)) this.found.set(stem, await this.#file(unit, name, stem, setting));
    }
    const [first] = networks;
    if (!first) {
      const [{ at }] = unit.settings;
      return [{ name: "network_mode", at, value: text("bridge", at) }];
    }
    const name = unit.last(section, `${section}Name`);
    return [
      { name: "networks", at: first.at, value: mapOf(networks, first.at) },
      ...name ? [{ name: "container_name", at: name.at, value: text(name.value, name.at) }] : [],
    ];
  }

  /** Translates a `.network` file. A network without a file is treated as external. */
  async #file(unit: UnitFile, name: string, stem: string, { at }: Setting): Promise<Pair> {
    const file = name.endsWith(".network") ? await this.reader.beside(unit.path, name) : undefined;
    if (!file) return external(stem, at);
    const pairs = file.keys("Network").flatMap((key): Pair[] => {
      const last = file.last("Network", key);
      if (!last || key === "NetworkName") return [];
      const value = text(last.value, last.at);
      if (key === "Subnet") return [subnetOf(value)];
      const isKnown = key === "Internal" || key === "Driver";
      return [{ name: isKnown ? key.toLowerCase() : key, at: last.at, value }];
    });
    const start = file.settings[0]?.at ?? at;
    return { name: stem, at: start, value: mapOf(pairs, start) };
  }
}

/** Returns the compose definition of an external network or volume. */
export function external(name: string, at: YamlNode): Pair {
  return { name, at, value: mapOf([{ name: "external", at, value: text("true", at) }], at) };
}

/** Returns the compose `network_mode` for a `Network=` value, or `undefined` for a named podman network. */
function modeOf(value: string): string | undefined {
  const [name] = value.split(":");
  if (name.endsWith(".container")) return `service:${name.replace(/\.container$/, "")}`;
  if (name === "container") return value;
  if (ownNetwork.test(name)) return "bridge";
  return /^(host|none|bridge)$/.test(name) ? name : undefined;
}

function optionsOf(options: string, at: YamlNode): readonly Pair[] {
  return options.split(",").filter((each) => each !== "").map((each) => {
    const [name] = each.split("=");
    return { name: optionNames[name] ?? name, at, value: text(each.slice(name.length + 1), at) };
  });
}

function addressesOf(unit: UnitFile, section: string): readonly Pair[] {
  const pairs = ([["IP", "ipv4_address"], ["IP6", "ipv6_address"]] as const).flatMap(
    ([key, name]): Pair[] => {
      const found = unit.last(section, key);
      return found ? [{ name, at: found.at, value: text(found.value, found.at) }] : [];
    },
  );
  const aliases = unit.all(section, "NetworkAlias").map(({ value, at }) => text(value, at));
  const [first] = aliases;
  return first ? [...pairs, { name: "aliases", at: first, value: list(aliases, first) }] : pairs;
}

function subnetOf(subnet: YamlNode): Pair {
  const item = mapOf([{ name: "subnet", at: subnet, value: subnet }], subnet);
  const config = { name: "config", at: subnet, value: list([item], subnet) };
  return { name: "ipam", at: subnet, value: mapOf([config], subnet) };
}
