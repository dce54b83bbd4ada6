/**
 * Pins the MAC address of podman's bridges. Unless udev or netavark 1.9 has set the address, a bridge takes the lowest address of its
 * ports. A container's start or stop then cuts the other containers off from their gateway and DNS until their ARP entries expire.
 *
 * A bridge exists only while it has a container. The pin after a container's start therefore protects that container from all later
 * members, including builds and unmanaged containers. The other pins cover the containers whose start systemd does not wait for.
 */
import { Host, Item } from "../../plugin-pdk/assemblyscript/mod";
import { quoteAll } from "../_shared/unit_syntax";
import { isJob } from "./job";
import { networksOf } from "./network";
import { podOf } from "./pod_members";

/** Includes podman's default network. The type 3 means that the address is already pinned. */
const rootScript = "cd /sys/class/net; for each in podman*; do [ -e $each/bridge ] || continue; " +
  "read type < $each/addr_assign_type; [ $type = 3 ] || ip link set $each address $(cat $each/address); done";

/** `pin NETWORK...` The DNS server runs in the namespace of the bridges, and its files have their addresses. */
const rootlessScript =
  'cd "${XDG_RUNTIME_DIR:-/run}/containers/networks/aardvark-dns" 2> /dev/null || exit 0; ' +
  "pid=$(grep -s . aardvark.pid) || exit 0; " +
  'inside() { nsenter --target "$pid" --net --user --preserve-credentials ip "$@"; }; for network; do ' +
  'gateway=$(grep -hsom1 "^[^, ]*" "$network" "$network%int") || [ -n "$gateway" ] || continue; ' +
  'set -- $(inside -oneline address show to "$gateway"); [ -n "$2" ] || continue; bridge=$2; ' +
  'set -- $(inside -brief link show "$bridge"); inside link set "$bridge" address "$3"; done';

/** Returns the command that pins the bridges of a container or pod. Empty if the item does not join a bridge itself. */
export function pinCommand(item: Item, host: Host): string[] {
  if (item.properties.booleanOr("host_network", false) || podOf(item) !== null) return [];
  if (host.systemd == "system") return ["sh", "-c", rootScript];
  const networks = networksOf(item.relations);
  if (networks.length == 0) return [];
  const words = ["sh", "-c", rootlessScript, "pin"];
  for (let i = 0; i < networks.length; i++) {
    words.push(networks[i].other.at("attributes").textOr("network_name", ""));
  }
  return words;
}

/** Returns the `[Service]` lines, which must precede the unit's own `ExecStop`. */
export function bridgeAddressLines(item: Item, host: Host): string[] {
  const command = pinCommand(item, host);
  if (command.length == 0) return [];
  const words = quoteAll(command);
  // A job's container has already left when the other commands run.
  if (isJob(item)) return [`ExecStartPre=-${words}`];
  return [`ExecStartPre=-${words}`, `ExecStartPost=-${words}`, `ExecStop=-${words}`];
}
