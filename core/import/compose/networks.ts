/** Converts the keys that attach a service to networks and give it DNS names. */
import type { YamlNode } from "../../yaml/mod.ts";
import { literal, type TemplatePath } from "../draft/mod.ts";
import { isDefault } from "./load/mod.ts";
import { otherProjectFix } from "./network_nodes.ts";
import type { KeyImports, ServiceImport } from "./service_import.ts";
import { entriesOf, get, itemsOf, textOf } from "./tree.ts";

/** Per-network options and their podman flags, which work only if the service is on exactly one network. */
const addressFlags: ReadonlyMap<string, string> = new Map([
  ["ipv4_address", "--ip"],
  ["ipv6_address", "--ip6"],
  ["mac_address", "--mac-address"],
]);

export const networkKeys: KeyImports = {
  networks(service, value) {
    const all = entriesOf(value);
    const places = all.map(({ name, value: options, at }) => {
      const network = service.context.networks.get(name);
      if (!network) return service.node.at();
      const place = service.networkOwner.require("network", network.name);
      if (!isDefault(value)) service.context.draft.recordOrigin(at, place);
      applyOptions(service, options, place, all.length === 1);
      return place;
    });
    return places[0];
  },

  network_mode(service, value) {
    const mode = textOf(value) ?? "";
    if (service.context.pods.has(service.name) || /^(bridge|default|)$/.test(mode)) return;
    if (mode === "host") {
      const place = service.set("host_network", true);
      const what = "the container uses the host's network, so its ports are not reserved";
      service.addNote("differs", value, what, { place });
      return place;
    }
    if (mode === "none") return service.node.addArguments("--network", "none");
    service.addNote("lost", value, `network_mode "${mode}" names no container of this project`);
  },

  container_name(service, value) {
    addAliases(service, [textOf(value) ?? ""]);
    return service.networkOwner.at("properties", "aliases");
  },

  // Link aliases are added to the target service instead; see `linkedNames()`.
  links: (service) => service.node.at("requirements"),

  external_links(service, value) {
    if (itemsOf(value).length === 0) return;
    service.addNote("lost", value, "links to containers of other projects are not supported", {
      fix: otherProjectFix,
    });
  },
};

/** Converts a service's options for one network. */
function applyOptions(
  service: ServiceImport,
  options: YamlNode,
  place: TemplatePath,
  isOnlyNetwork: boolean,
): void {
  for (const { name, value } of entriesOf(options)) {
    const flag = addressFlags.get(name);
    if (name === "aliases") {
      const aliases = itemsOf(value).map((each) => textOf(each) ?? "");
      addAliases(service, aliases);
      if (isOnlyNetwork || aliases.every((alias) => alias === service.name)) continue;
      service.addNote("differs", value, "aliases resolve on all networks of the service", {
        place,
      });
    } else if (flag && textOf(value)) {
      if (isOnlyNetwork) service.networkOwner.addArguments(flag, service.text(value));
      else service.addNote("lost", value, `${name} needs a service with one network`, { place });
    } else if (name === "priority" || name === "gw_priority") {
      if (Number(textOf(value)) === 0 || isOnlyNetwork) continue;
      const what = "podman chooses the order of the networks, and the default route";
      service.addNote("differs", value, what, { place });
    }
  }
}

/** Adds DNS aliases to a service, if the service is on a network with DNS. */
export function addAliases(service: ServiceImport, names: readonly string[]): void {
  const owner = service.networkOwner;
  if (!owner.requirements.some(([name]) => name === "network")) return;
  const before = owner.properties.get("aliases") as string[] | undefined ?? [];
  const more = names.filter((name) => name !== "" && name !== owner.name).map(literal);
  if (more.length > 0) owner.properties.set("aliases", [...new Set([...before, ...more])]);
}

/** Returns the aliases that `links` define, keyed by the target service. */
export function linkedNames(
  services: ReadonlyMap<string, YamlNode>,
): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, string[]>();
  for (const service of services.values()) {
    for (const link of itemsOf(get(service, "links"))) {
      const [target, alias] = (textOf(link) ?? "").split(":");
      if (alias) found.set(target, [...found.get(target) ?? [], alias]);
    }
  }
  return found;
}
