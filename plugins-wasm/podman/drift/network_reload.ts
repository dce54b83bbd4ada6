/**
 * `podman network reload` replaces the interfaces of a running container, and then restores podman's firewall rules and DNS
 * server. The addresses stay. The hairpin mode and the edited DNS names are lost, so the commands restore both.
 */
import { Host } from "../../../plugin-pdk/assemblyscript/mod";
import { restoreNamesCommand } from "../local_names";
import { RunningContainer } from "./running_containers";

/** `reload ID:PID...` */
const script =
  'ports() { for index in $(nsenter --target "${1#*:}" --net ip -oneline link show type veth 2> /dev/null | grep -o "@if[0-9]*" | cut -c 4-); do ' +
  'port=$(grep -lsx "$index" /sys/class/net/*/ifindex); echo "${port%/*}"; done; }; ids= hairpins=; ' +
  'for each; do ids="$ids ${each%:*}"; for port in $(ports "$each"); do ! grep -qs 1 "$port/brport/hairpin_mode" || hairpins="$hairpins $each"; done; done; ' +
  "podman network reload $ids > /dev/null; status=$?; " +
  'for each in $hairpins; do for port in $(ports "$each"); do ip link set dev "${port##*/}" type bridge_slave hairpin on; done; done; exit $status';

/** The containers per command. Podman's start takes as long as a reload, but a container that is gone fails the whole command. */
const batchMax: i32 = 8;

export function reloadCommands(containers: RunningContainer[], host: Host): string[][] {
  const commands: string[][] = [];
  for (let start = 0; start < containers.length; start += batchMax) {
    const batch = containers.slice(start, start + batchMax);
    const words = batch.map<string>((each: RunningContainer): string => `${each.id}:${each.pid}`);
    commands.push(["sh", "-c", script, "reload"].concat(words));
    for (let i = 0; i < batch.length; i++) {
      const attachments = batch[i].attachments;
      for (let n = 0; n < attachments.length; n++) {
        const each = attachments[n];
        const command = restoreNamesCommand(host, each.network, batch[i].id, each.aliases);
        if (command.length > 0) commands.push(command);
      }
    }
  }
  return commands;
}
