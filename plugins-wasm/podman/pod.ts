import { Answer, Host, Item, Json, panic } from "../../plugin-pdk/assemblyscript/mod";
import { podmanPath } from "../_shared/podman_path";
import { quoteAll } from "../_shared/unit_syntax";
import { bridgeAddressLines } from "./bridge_address";
import { ContainerFile } from "./container_file";
import { addHostNames } from "./host_resolver";
import { podmanName } from "./names";
import { addNetworks, networkType, placeOnNetworks } from "./network";
import { Options } from "./options";
import { addOwnAddress } from "./own_address";
import { addPodPrivileges, allowPrivateLowPorts } from "./privileges";
import { published, reserves } from "./published_ports";
import { serviceSection, unitSection } from "./unit_texts";

/** Resource prefix for a podman pod that an item owns. */
export const podPrefix = "pod:";

const uses = "org.khutulun:1.0::Uses";

/** Shell commands that create and start a pod. `$0` is the pod's name, and the remaining arguments are its options. */
const creating = 'podman pod create --name "$0" "$@"';
const starting = `${creating} && exec podman pod start "$0"`;

/** Like `starting`, but also leaves a process that waits for the pod's infra container and exits with the same code. */
const startingAndWaiting = `${creating} && podman pod start "$0" && ` +
  '{ (exit $(podman wait --interval=1s "$0-infra")) & echo $! > "$XDG_RUNTIME_DIR/$0.pid"; }';

/** Returns the pod attributes that follow from its placement alone. */
export function placePod(item: Item, host: Host): Answer {
  podOptions(item);
  const answer = new Answer(item.id).requires(["podman"])
    .attribute("host", Json.text(host.id))
    .attribute("address", Json.text(host.address))
    .attribute("unit", Json.text(`${item.name}.service`));
  return placeOnNetworks(answer, item);
}

/**
 * Returns a pod's unit. The main process is the monitor of the pod's infra container. systemd rejects a main process
 * outside the unit's control group, so in that case a process that waits for the infra container is used instead.
 *
 * @param written The existing unit file.
 */
export function podText(item: Item, host: Host, isInUnit: bool, written: ContainerFile): string {
  const name = podmanName(item.name);
  const podman = podmanPath();
  const pidFile = `%t/${name}.pid`;
  const script = isInUnit ? starting : startingAndWaiting;
  const start = [
    quoteAll(["/bin/sh", "-c", script, name, "--replace", `--infra-name=${name}-infra`]),
  ];
  if (isInUnit) start.push(`--infra-conmon-pidfile=${pidFile}`);
  const options = podOptions(item);
  addOwnAddress(options, item, host, written.text);
  allowPrivateLowPorts(options, item, written);
  addHostNames(options, item, host, written);
  return unitSection(item, host).concat(serviceSection(host)).concat(bridgeAddressLines(item, host))
    .concat([
      "Type=forking",
      `PIDFile=${pidFile}`,
      `ExecStart=${start.concat(options.words()).join(" ")}`,
      `ExecStop=${quoteAll([podman, "pod", "stop", "--ignore", name])}`,
      // Omit --force, so that a failed pod's containers are left for systemd to restart with the pod.
      `ExecStopPost=-${quoteAll([podman, "pod", "rm", "--ignore", name])}`,
      "",
    ]).join("\n");
}

function podOptions(item: Item): Options {
  const properties = item.properties;
  if (properties.has("secrets") || properties.has("secret_values")) {
    panic(`${item.id}: a pod cannot have secrets; set them on its containers`);
  }
  const options = new Options();
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (relation.side != "source") continue;
    if (relation.isOf(reserves)) options.add("", "--publish", published(relation));
    else if (relation.isOf(uses) && !relation.other.at("types").asTexts().includes(networkType)) {
      panic(`${item.id}: a pod cannot require directories; require them in its containers`);
    }
  }
  addNetworks(options, item);
  addPodPrivileges(options, item);
  options.addWords(properties.textsOr("podman_arguments", []));
  return options;
}
