import type { YamlNode } from "../../yaml/mod.ts";
import type { Draft, NodeDraft, NoteKind, TemplatePath } from "../draft/mod.ts";
import { isDefault } from "./load/mod.ts";
import type { KeyImports, ServiceImport } from "./service_import.ts";
import { entriesOf, get, isTrue, itemsOf, textOf } from "./tree.ts";

/** Per-network options and their podman flags. They are converted only if the service is on exactly one network. */
const networkFlags: Readonly<Record<string, string>> = {
  ipv4_address: "--ip",
  ipv6_address: "--ip6",
  mac_address: "--mac-address",
};

export const networkKeys: KeyImports = {
  networks(service, value) {
    const all = entriesOf(value);
    const places = all.map(({ name, value: more, at }) => {
      const network = service.context.networks.get(name);
      if (!network) return service.node.at();
      const place = service.networkOwner.require("network", network.name);
      if (!isDefault(value)) service.context.draft.recordOrigin(at, place);
      addAliases(service, itemsOf(get(more, "aliases")).map((each) => textOf(each) ?? ""));
      for (const { name: key, value: given, at } of entriesOf(more)) {
        const flag = networkFlags[key];
        const text = textOf(given);
        if (flag && text && all.length === 1) service.networkOwner.addArguments(flag, text);
        else if (key !== "aliases") {
          service.addNote("lost", at, `${key} on network "${name}"`, { place });
        }
      }
      return place;
    });
    return places[0];
  },

  network_mode(service, value) {
    const mode = textOf(value) ?? "";
    if (service.context.pods.has(service.name) || mode === "bridge" || mode === "default") return;
    if (mode === "host") {
      const place = service.set("host_network", true);
      service.addNote(
        "differs",
        value,
        "the container uses the host's network, so its ports are not reserved",
        {
          place,
        },
      );
      return place;
    }
    if (mode === "none") return service.node.addArguments("--network", "none");
    service.addNote("lost", value, `network_mode "${mode}": the container is not in this file`);
  },

  container_name(service, value) {
    addAliases(service, [textOf(value) ?? ""]);
    return service.networkOwner.at("properties", "aliases");
  },

  // Link aliases are added to the target service instead; see `linkedNames()`.
  links: (service) => service.node.at("requirements"),

  external_links(service, value) {
    service.addNote("lost", value, "links to containers of other projects");
  },
};

/** Adds DNS aliases to a service, if the service is on a network that supports them. */
export function addAliases(service: ServiceImport, names: readonly string[]): void {
  const outside = service.networkOwner;
  if (!outside.requirements.some(([name]) => name === "network")) return;
  const before = outside.properties.get("aliases") as string[] | undefined ?? [];
  const more = names.filter((name) =>
    name !== "" && name !== outside.name && !before.includes(name)
  );
  if (more.length === 0) return;
  const networks = [...service.context.networks.values()].filter(({ name }) =>
    outside.requirements.some(([, target]) => target === name)
  );
  if (!networks.every(isSpanning)) {
    outside.properties.set("aliases", [...before, ...new Set(more)]);
    return;
  }
  const what = `alias ${
    more.join(", ")
  }: on a network that spans hosts, only the name ${outside.name} resolves`;
  service.addNote("lost", service.definition, what, { place: outside.at() });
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

function isSpanning(network: NodeDraft): boolean {
  return network.properties.get("across_hosts") === true;
}

const defaultNetwork = "default";

/** Returns the compose names of a service's networks. */
export function networksOf(service: YamlNode): readonly string[] {
  if (get(service, "network_mode")) return [];
  const given = get(service, "networks");
  const names = entriesOf(given).map(({ name }) => name);
  return names.length > 0 ? names : [defaultNetwork];
}

/**
 * Creates the `Network` nodes. The default network is omitted if only one service uses it, because no name lookup is
 * needed.
 */
export function makeNetworks(
  draft: Draft,
  root: YamlNode,
  services: ReadonlyMap<string, YamlNode>,
): ReadonlyMap<string, NodeDraft> {
  const users = new Map<string, number>();
  for (const service of services.values()) {
    for (const name of networksOf(service)) users.set(name, (users.get(name) ?? 0) + 1);
  }
  const networks = new Map<string, NodeDraft>();
  for (const [name, count] of users) {
    const written = get(root, "networks", name);
    if (name === defaultNetwork && count < 2 && (!written || isDefault(written))) continue;
    const preferred = name === defaultNetwork ? "net" : name;
    const node = draft.node(draft.freeName(preferred, `${preferred}-net`), "Network");
    networks.set(name, node);
    if (written) applyDefinition(draft, written, name, node);
    if (isSpanning(node)) {
      if (!node.properties.has("subnet")) {
        node.properties.set("subnet", `10.${78 + networks.size}.0.0/16`);
      }
      continue;
    }
    if (networks.size === 1 && node.properties.size === 0) {
      draft.remarks.push([node.at(), "members run on one host, and reach each other by name"]);
    }
  }
  return networks;
}

function applyDefinition(draft: Draft, written: YamlNode, name: string, node: NodeDraft): void {
  const place: TemplatePath = node.at();
  const addNote = (kind: NoteKind, at: YamlNode, what: string, fix?: string) =>
    draft.addNote(kind, { at, place, what, ...(fix && { fix }) });
  for (const { name: key, value, at } of entriesOf(written)) {
    if (isDefault(value)) continue;
    draft.recordOrigin(at, place);
    const text = textOf(value);
    if (key === "internal" && isTrue(value)) node.properties.set("internal", true);
    else if (key === "ipam") {
      const subnets = itemsOf(get(value, "config")).map((each) => textOf(get(each, "subnet")));
      const [subnet] = subnets.filter((each) => each !== undefined && !each.includes(":"));
      if (subnet) node.properties.set("subnet", subnet);
      else addNote("lost", at, `addresses of network "${name}": podman chooses them`);
    } else if (key === "external" && (isTrue(value) || value.kind === "map")) {
      const what = `network "${name}" is external, but becomes private to this service`;
      addNote(
        "decide",
        at,
        what,
        "Reach containers of other services through their published ports",
      );
    } else if (key === "driver" && text === "overlay") {
      node.properties.set("across_hosts", true);
      const what =
        `network "${name}" spans hosts: its subnet must be unused, and its traffic is not encrypted`;
      addNote(
        "decide",
        at,
        what,
        "A container can resolve only the names of containers that it depends on",
      );
    } else if (
      !["name", "external", "internal", "attachable", "labels"].includes(key) &&
      !/^(bridge|default)$/.test(text ?? "")
    ) {
      addNote("lost", at, `${key} of network "${name}"`);
    }
  }
}
