import { Answer, Item, Json, panic, Relation } from "../../plugin-pdk/assemblyscript/mod";
import { firstSlotName } from "../_shared/slot";
import { podmanName } from "./names";
import { Options } from "./options";
import { isSpanning } from "./vxlan";
import { numbersFrom, numbersTo, Subnet } from "./subnet";

export const networkType = "org.khutulun:1.0::Network";

const inside = "org.khutulun:1.0::Inside";

/** The claim for a container's address on cross-host networks: the last octet, unique on the host. */
const claim = "network-address";

/** The attribute with a container's addresses by network, such as `{back: "10.78.1.2"}`. */
const addresses = "network_addresses";

/** The attribute of an elastic network with the unit that exists while the network spans hosts. */
export const overlayUnit = "overlay_unit";

/** The attribute of an elastic network that is true while this host is connected to others. */
export const overlayAttribute = "has_overlay";

/** Stands for the variable at the end of an alias until the unit's words are quoted. See `withAliasSuffix`. */
export const aliasSuffixMark = "_KHUTULUN_ALIAS_SUFFIX_";

/** Adds the options that connect an item to its networks, with its node name as a DNS alias. */
export function addNetworks(options: Options, item: Item): void {
  const networks = networksOf(item.relations);
  const given = item.properties.textsOr("aliases", []);
  if (networks.length == 0) {
    if (given.length > 0) {
      panic(`${item.id}: aliases need a Network, but the node requires no Network`);
    }
    return;
  }
  if (item.properties.booleanOr("host_network", false)) {
    panic(`${item.id}: host_network cannot be combined with a Network`);
  }
  const own = addressesOf(item);
  let hasNames = false;
  for (let i = 0; i < networks.length; i++) {
    const name = networks[i].other.at("attributes").textOr("network_name", "");
    const address = own.textOr(nodeOf(networks[i]), "");
    // A fixed MAC address keeps the ARP caches of other containers valid across a restart.
    const mac = address.length > 0 && isElastic(networks[i]) ? `,mac=${macOf(address)}` : "";
    options.add("Network", "--network", address.length > 0 ? `${name}:ip=${address}${mac}` : name);
    hasNames = hasNames || !isSpanning(networks[i].other.at("properties"));
  }
  addHosts(options, item);
  if (!hasNames) {
    if (given.length > localAliases(nodeNameOf(item.id), given).length) {
      panic(
        `${item.id}: aliases are not supported on a network across hosts`,
        "Remove the aliases: containers that require this container reach it by its node name",
      );
    }
    return;
  }
  const aliases = [nodeNameOf(item.id)].concat(given);
  for (let i = 0; i < aliases.length; i++) aliases[i] += aliasSuffixMark;
  if (firstSlotName(item) != item.name) aliases.push(podmanName(firstSlotName(item)));
  // Quadlets have no key for network aliases before podman 5.2.
  for (let i = 0; i < aliases.length; i++) options.add("", "--network-alias", aliases[i]);
}

/** Claims an address for cross-host networks, and reports the item's addresses after the claim is granted. */
export function placeOnNetworks(answer: Answer, item: Item): Answer {
  const networks = networksOf(item.relations);
  for (let i = 0; i < networks.length; i++) {
    const properties = networks[i].other.at("properties");
    if (!isSpanning(properties) && !properties.booleanOr("elastic", false)) continue;
    answer.claimRange(claim, claim, numbersFrom, numbersTo);
    return answer.attribute(addresses, addressesOf(item));
  }
  return answer;
}

/** Returns the `[Unit]` lines that make an item depend on the units of its networks. */
export function networkUnitLines(item: Item): string[] {
  const lines: string[] = [];
  const networks = networksOf(item.relations);
  for (let i = 0; i < networks.length; i++) {
    const attributes = networks[i].other.at("attributes");
    const unit = attributes.textOr("unit", "");
    if (isElastic(networks[i])) lines.push(`After=${attributes.at(overlayUnit).asText()}`);
    else if (unit.length > 0) lines.push(`Requires=${unit}`);
  }
  return lines;
}

/**
 * Adds `--add-host` entries for the nodes that an item, or a container in its pod, requires. Podman's DNS resolves only
 * local containers, and the addresses change only when an instance moves.
 */
function addHosts(options: Options, item: Item): void {
  const networks: string[] = [];
  const joined = networksOf(item.relations);
  for (let i = 0; i < joined.length; i++) {
    if (isSpanning(joined[i].other.at("properties"))) networks.push(nodeOf(joined[i]));
  }
  if (networks.length == 0) return;
  let wanted = item.relations;
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (relation.side == "target" && relation.isOf(inside)) wanted = wanted.concat(relation.beyond);
  }
  const known: string[] = [];
  for (let i = 0; i < wanted.length; i++) {
    if (wanted[i].side != "source") continue;
    const theirs = wanted[i].other.at("attributes").objectOr(addresses);
    for (let n = 0; n < networks.length; n++) {
      const address = theirs.textOr(networks[n], "");
      const host = `${nodeOf(wanted[i])}:${address}`;
      if (address.length == 0 || known.includes(host)) continue;
      known.push(host);
      options.add("", "--add-host", host);
      const given = wanted[i].other.at("properties").textsOr("aliases", []);
      const aliases = localAliases(nodeOf(wanted[i]), given);
      for (let k = 0; k < aliases.length; k++) {
        options.add("", "--add-host", `${aliases[k]}:${address}`);
      }
      break;
    }
  }
}

/** Returns the aliases that are a node's name in its substituting template: `web` for the node `app.web`. */
function localAliases(node: string, aliases: string[]): string[] {
  const found: string[] = [];
  for (let i = 0; i < aliases.length; i++) {
    if (node.endsWith(`.${aliases[i]}`)) found.push(aliases[i]);
  }
  return found;
}

/** Returns an item's addresses on cross-host networks. Empty until the address claim is granted. */
export function addressesOf(item: Item): Json {
  const found = Json.object();
  if (!item.claims.has(claim)) return found;
  const number = I64.parseInt(item.claims.at(claim).asText());
  const networks = networksOf(item.relations);
  for (let i = 0; i < networks.length; i++) {
    const network = networks[i].other;
    if (!isElastic(networks[i]) && !isSpanning(network.at("properties"))) continue;
    const values = network.at(isElastic(networks[i]) ? "attributes" : "properties");
    const subnet = new Subnet(network.at("id").asText(), values);
    found.setText(nodeOf(networks[i]), subnet.at(number));
  }
  return found;
}

export function isElastic(network: Relation): bool {
  return network.other.at("attributes").textOr(overlayUnit, "").length > 0;
}

/** Returns a locally administered MAC address that contains an IPv4 address. */
function macOf(address: string): string {
  const octets = address.split(".")
    .map((each: string) => I32.parseInt(each).toString(16).padStart(2, "0"));
  return `02:6b:${octets.join(":")}`;
}

export function networksOf(relations: Relation[]): Relation[] {
  const networks: Relation[] = [];
  for (let i = 0; i < relations.length; i++) {
    const isNetwork = relations[i].side == "source" &&
      relations[i].other.at("types").asTexts().includes(networkType);
    if (isNetwork) networks.push(relations[i]);
  }
  return networks;
}

function nodeOf(relation: Relation): string {
  return nodeNameOf(relation.other.at("id").asText());
}

/** Returns the node name of an instance id, such as `web` for `web-0`. */
export function nodeNameOf(id: string): string {
  return id.substring(0, id.lastIndexOf("-"));
}
