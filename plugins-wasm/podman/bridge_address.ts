/**
 * Pins the MAC address of podman's bridges. Before netavark 1.9, a bridge takes the lowest address of its ports. A
 * container's start or stop can then cut the other containers off from their gateway and DNS until their ARP entries expire.
 */
import { Item } from "../../plugin-pdk/assemblyscript/mod";
import { quoteAll } from "../_shared/unit_syntax";
import { networksOf } from "./network";

/** `pin NETWORK...` The DNS server runs in the namespace of the bridges, and its files have their addresses. */
const script =
  'cd "${XDG_RUNTIME_DIR:-/run}/containers/networks/aardvark-dns" 2> /dev/null || exit 0; ' +
  'pid=$(grep -s . aardvark.pid) || exit 0; user=; [ "$(id -u)" = 0 ] || user="--user --preserve-credentials"; ' +
  'inside() { nsenter --target "$pid" --net $user ip "$@"; }; for network; do ' +
  'gateway=$(grep -hsom1 "^[^, ]*" "$network" "$network%int") || [ -n "$gateway" ] || continue; ' +
  'set -- $(inside -oneline address show to "$gateway"); [ -n "$2" ] || continue; bridge=$2; ' +
  'set -- $(inside -brief link show "$bridge"); inside link set "$bridge" address "$3"; done';

/** Returns the `[Service]` lines that pin the addresses before a container joins or leaves its networks. */
export function bridgeAddressLines(item: Item): string[] {
  const networks = networksOf(item.relations);
  if (networks.length == 0) return [];
  const words = ["sh", "-c", script, "pin"];
  for (let i = 0; i < networks.length; i++) {
    words.push(networks[i].other.at("attributes").textOr("network_name", ""));
  }
  return [`ExecStartPre=-${quoteAll(words)}`, `ExecStop=-${quoteAll(words)}`];
}
