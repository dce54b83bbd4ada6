import { Host, Item, JsonKind, panic } from "../../plugin-pdk/assemblyscript/mod";
import { readAddress } from "../_shared/address";
import { clientGroups, isClient } from "../_shared/packet_filter";

const portType = "org.khutulun:1.0::Port";

/** The clients that may connect to a port, according to its `open_to` property. */
export class AllowedClients {
  /** Whether `open_to` includes `all`, so that no client is blocked. */
  isAll: bool = false;
  /** Whether containers on this host may connect. */
  hasContainers: bool = false;
  /** The allowed addresses and subnets, without duplicates. */
  readonly addresses: string[] = [];
  /** Ids of allowed hosts that have a DNS name instead of an IP address. Firewall rules cannot match them. */
  readonly hostsWithoutAddress: string[] = [];

  /** @param connected The ids of the hosts that the keyword `connections` refers to. */
  constructor(words: string[], connected: string[], host: Host) {
    let isCluster = false;
    for (let i = 0; i < words.length; i++) {
      if (words[i] == "all") this.isAll = true;
      else if (words[i] == "cluster") isCluster = true;
      else if (words[i] != "connections") this.add(words[i]);
    }
    this.hasContainers = isCluster || connected.includes(host.id);
    for (let i = 0; i < host.peers.length; i++) {
      const peer = host.peers[i];
      if (!isCluster && !connected.includes(peer.id)) continue;
      if (readAddress(peer.address).length > 0) this.add(peer.address);
      else this.hostsWithoutAddress.push(peer.id);
    }
  }

  private add(text: string): void {
    const address = readAddress(text);
    if (!this.addresses.includes(address)) this.addresses.push(address);
  }
}

/**
 * Returns a port's allowed clients, or `null` if `open_to` is not set and the host's firewall decides. A type derived
 * from `Port` may use `open_to` for another purpose, so an invalid value there is ignored.
 */
export function allowedClients(item: Item, host: Host): AllowedClients | null {
  const found = item.properties.find("open_to");
  if (found === null || found.kind != JsonKind.List) return null;
  const isPort = item.types.length > 0 && item.types[0] == portType;
  const entries = found.asList();
  const words: string[] = [];
  for (let i = 0; i < entries.length; i++) {
    const word = entries[i].kind == JsonKind.Text ? entries[i].asText() : "";
    if (!isClient(word)) {
      if (!isPort) return null;
      panic(
        `${item.id}: open_to accepts ${
          clientGroups.join(", ")
        }, addresses and subnets, found "${word}"`,
      );
    }
    words.push(word);
  }
  const connected = words.includes("connections") ? item.properties.textsOr("callers", []) : [];
  return new AllowedClients(words, connected, host);
}
