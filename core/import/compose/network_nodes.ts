/** Converts the top-level network definitions to `Network` nodes. */
import type { YamlNode } from "../../yaml/mod.ts";
import { type Draft, literal, type NodeDraft, type NoteKind } from "../draft/mod.ts";
import { isDefault } from "./load/mod.ts";
import { entriesOf, get, ignore, isTrue, itemsOf, peek, textOf } from "./tree.ts";

const defaultNetwork = "default";

/** The ways to reach a container of another project, since a network belongs to one service. */
export const otherProjectFix = [
  `To reach another project's container, list that project's file under "include", and join its network instead.`,
  `Or publish the container's port with "x-khutulun: { open_to: [cluster] }", and connect to its host's address`,
].join("\n");

const externalFixes = {
  compose:
    `For a reverse proxy, remove "external": the cluster's front serves the names in proxy labels or "x-sites".\n${otherProjectFix}`,
  units: "Import the network's unit together with all containers that use the network",
};

/** Returns the compose names of a service's networks. */
export function networksOf(service: YamlNode): readonly string[] {
  if (peek(get(service, "network_mode"))) return [];
  const names = entriesOf(get(service, "networks")).map(({ name }) => name);
  return names.length > 0 ? names : [defaultNetwork];
}

/**
 * Creates a node for each network that a service uses. The networks of a compose project are elastic, so that replicas
 * can run on other hosts. A fixed address belongs to one host, so a network with fixed addresses is not elastic.
 */
export function makeNetworks(
  draft: Draft,
  root: YamlNode,
  services: ReadonlyMap<string, YamlNode>,
  isCompose: boolean,
): ReadonlyMap<string, NodeDraft> {
  const networks = new Map<string, NodeDraft>();
  for (const name of new Set([...services.values()].flatMap(networksOf))) {
    const preferred = name === defaultNetwork ? "net" : name;
    const node = draft.node(draft.freeName(preferred, `${preferred}-net`), "Network");
    networks.set(name, node);
    const definition = get(root, "networks", name);
    if (definition) applyDefinition(draft, definition, { name, node, isCompose });
    const hasFixedAddress = [...services.values()].some((service) =>
      ["ipv4_address", "ipv6_address", "mac_address"]
        .some((key) => peek(get(service, "networks", name, key)))
    );
    if (isCompose && !hasFixedAddress) node.properties.set("elastic", true);
    if (isCompose) node.properties.set("isolated", true);
  }
  return networks;
}

/** Converts the settings that podman's bridge network can have. The other settings are reported later. */
function applyDefinition(
  draft: Draft,
  definition: YamlNode,
  { name, node, isCompose }: { name: string; node: NodeDraft; isCompose: boolean },
): void {
  const place = node.at();
  const field = (...path: string[]) => get(definition, ...path);
  const addNote = (kind: NoteKind, at: YamlNode | undefined, what: string, fix?: string) => {
    if (at && !isDefault(at)) draft.addNote(kind, { at, place, what, fix });
  };
  for (const { value, at } of entriesOf(definition)) {
    if (!isDefault(value)) draft.recordOrigin(at, place);
  }
  if (isTrue(field("internal"))) node.properties.set("internal", true);
  if (isTrue(field("external"))) {
    ignore(field("name"));
    const what = `network "${name}" is external, but would be private to this service`;
    addNote("lost", field("external"), what, externalFixes[isCompose ? "compose" : "units"]);
  } else {
    addNote("differs", field("name"), `other projects cannot join network "${name}" by its name`);
  }
  if (!/^(bridge|overlay|default|)$/.test(textOf(field("driver")) ?? "")) {
    ignore(field("driver_opts"));
    const what = `network "${name}" has the driver "${
      peek(field("driver"))
    }", but would be a bridge`;
    addNote("lost", field("driver"), what, "Publish ports, or use network_mode: host");
  }
  // Any container can be attached to a podman network.
  ignore(field("attachable"));
  addNote("differs", field("labels"), "networks have no labels");
  const bridgeName = field("driver_opts", "com.docker.network.bridge.name");
  addNote("differs", bridgeName, `the bridge of network "${name}" gets another name`);
  for (
    const flag of [field("enable_ipv6"), field("driver_opts", "com.docker.network.enable_ipv6")]
  ) {
    if (isTrue(flag)) addNote("lost", flag, `network "${name}" would have no IPv6 addresses`);
  }
  if (peek(field("enable_ipv4")) === "true") ignore(field("enable_ipv4"));
  if (peek(field("ipam", "driver")) === "default") ignore(field("ipam", "driver"));
  applySubnet(itemsOf(field("ipam", "config")), node);
}

/** Converts the first IPv4 subnet. IPv6 subnets have an effect only with `enable_ipv6`, which has its own note. */
function applySubnet(pools: readonly YamlNode[], node: NodeDraft): void {
  const isIpv6 = (pool: YamlNode) => peek(get(pool, "subnet"))?.includes(":");
  pools.filter(isIpv6).forEach(ignore);
  const pool = pools.find((each) => peek(get(each, "subnet")) && !isIpv6(each));
  const subnet = textOf(get(pool, "subnet"));
  if (subnet === undefined) return;
  node.properties.set("subnet", literal(subnet));
  const firstAddress = subnet.replace(/(\d+)\/\d+$/, (_, last) => `${Number(last) + 1}`);
  if (peek(get(pool, "gateway")) === firstAddress) ignore(get(pool, "gateway"));
}
