/**
 * Enables hairpin mode for a container that connects to its own published port, as the members of a cluster do.
 *
 * If the kernel module `br_netfilter` is loaded, as Docker does, the bridge itself translates the host's address, and must send the
 * packet back through the port on which the packet has arrived. Podman does not allow that, so the connection would time out.
 */
import { Host, Item, Relation } from "../../plugin-pdk/assemblyscript/mod";
import { podmanPath } from "../_shared/podman_path";
import { quoteAll } from "../_shared/unit_syntax";
import { podmanName } from "./names";
import { isConnection } from "./own_address";
import { podOf } from "./pod_members";

/** `hairpin PODMAN CONTAINER` Each of the container's interfaces has the index of its bridge port after `@if`. */
const script = 'pid=$("$1" container inspect --format "{{.State.Pid}}" "$2"); ' +
  'for index in $(nsenter --target "$pid" --net ip -oneline link show type veth | grep -o "@if[0-9]*" | cut -c 4-); do ' +
  'port=$(grep -lx "$index" /sys/class/net/*/ifindex); ip link set dev "$(basename "${port%/*}")" type bridge_slave hairpin on; done';

/** Returns the `[Service]` line of an item. A rootless container's ports are forwarded by a process instead. */
export function hairpinLine(item: Item, host: Host): string {
  if (host.systemd != "system" || item.properties.booleanOr("host_network", false)) return "";
  const pod = podOf(item);
  const owner = pod === null ? item.id : pod.other.at("id").asText();
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    // A process inside a container connects from the container's address.
    const isEnclosed = relation.side == "target" && relation.isOf("org.khutulun:1.0::Inside") &&
      !item.types.includes("org.khutulun:1.0::Pod");
    if (
      !callsAny(relation.side == "source" ? [relation] : isEnclosed ? relation.beyond : [], owner)
    ) continue;
    const words = ["sh", "-ec", script, "hairpin", podmanPath(), podmanName(item.name)];
    return `ExecStartPost=-${quoteAll(words)}\n`;
  }
  return "";
}

function callsAny(relations: Relation[], id: string): bool {
  for (let i = 0; i < relations.length; i++) {
    if (isConnection(relations[i]) && relations[i].other.at("id").asText() == id) return true;
  }
  return false;
}
