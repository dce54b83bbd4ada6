import { Host, Item, Relation } from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";
import { networkType } from "./network";
import { Options } from "./options";

const connection = "org.khutulun:1.0::Connection";
const watch = "org.khutulun:1.0::Watch";
const inside = "org.khutulun:1.0::Inside";

/** Container addresses that no host uses: a link-local IPv4 address and a unique local IPv6 address. */
const addresses = ["169.254.2.1", "fd00:6b68::1"];

/**
 * Gives a rootless container or pod its own address if it connects to an instance on the same host. By default, pasta
 * copies the host's address into the container, so connections to the host would loop back to the container.
 *
 * @param written The existing unit text. If it already has the option, podman is not queried.
 */
export function addOwnAddress(options: Options, item: Item, host: Host, written: string): void {
  if (host.systemd != "user" || !callsOwnHost(item, host) || hasNetwork(item)) return;
  const network = `pasta:-a,${addresses[host.address.includes(":") ? 1 : 0]}`;
  if (!written.includes(network) && !usesPasta()) return;
  options.add("Network", "--network", network);
  // Podman would otherwise resolve these names to the container's default address.
  const names = ["host.containers.internal", "host.docker.internal"];
  for (let i = 0; i < names.length; i++) {
    options.add("", "--add-host", `${names[i]}:${host.address}`);
  }
}

/** Whether the item, or a container in this pod, connects to an instance on this host. */
function callsOwnHost(item: Item, host: Host): bool {
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (relation.side == "source" && isCall(relation, host, item.id)) return true;
    if (relation.side != "target" || !relation.isOf(inside)) continue;
    for (let n = 0; n < relation.beyond.length; n++) {
      if (isCall(relation.beyond[n], host, relation.other.at("id").asText())) return true;
    }
  }
  return false;
}

/** Whether a relationship is a connection or a watch to another instance on this host. */
function isCall(relation: Relation, host: Host, caller: string): bool {
  return isConnection(relation) &&
    relation.other.at("host").asText() == host.id && relation.other.at("id").asText() != caller;
}

export function isConnection(relation: Relation): bool {
  return relation.isOf(connection) || relation.isOf(watch);
}

/** Whether the item's network is already determined by the template or by its pod. */
export function hasNetwork(item: Item): bool {
  if (item.properties.booleanOr("host_network", false)) return true;
  const words = item.properties.textsOr("podman_arguments", []);
  for (let i = 0; i < words.length; i++) if (words[i].startsWith("--net")) return true;
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (relation.side != "source") continue;
    if (relation.isOf(inside) || relation.other.at("types").asTexts().includes(networkType)) {
      return true;
    }
  }
  return false;
}

/** Whether rootless podman uses pasta. Before 5.0, podman rejects this query and does not use pasta. */
function usesPasta(): bool {
  const found = probe(["podman", "info", "--format", "{{.Host.RootlessNetworkCmd}}"], [
    "can't evaluate field",
  ]);
  return found.isOk && found.stdout.trim() == "pasta";
}
