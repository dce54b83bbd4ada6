import { Item, panic, Relation } from "../../plugin-pdk/assemblyscript/mod";
import { podmanName } from "./names";
import { networkType } from "./network";
import { Options } from "./options";
import { reserves } from "./published_ports";

const podType = "org.khutulun:1.0::Pod";
const inside = "org.khutulun:1.0::Inside";

export function isPod(item: Item): bool {
  return item.types.includes(podType);
}

/** Returns a container's relation to its pod, or `null` if the container is not in a pod. */
export function podOf(item: Item): Relation | null {
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (relation.side == "source" && relation.isOf(inside)) return relation;
  }
  return null;
}

/** Returns the unit of a container's pod. Empty if there is no pod, or its unit is not known yet. */
export function podUnit(item: Item): string {
  const pod = podOf(item);
  return pod === null ? "" : pod.other.at("attributes").textOr("unit", "");
}

/** Adds the `--pod` option. A container in a pod shares the pod's ports and networks, and may not have its own. */
export function addPod(options: Options, item: Item): void {
  const pod = podOf(item);
  if (pod === null) return;
  const name = pod.other.at("id").asText();
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (relation.side != "source") continue;
    const isNetwork = relation.other.at("types").asTexts().includes(networkType);
    if (isNetwork || relation.isOf(reserves)) {
      panic(
        `${item.id}: it is in pod ${name}, so move its port and network requirements to the pod`,
      );
    }
  }
  if (item.properties.booleanOr("host_network", false)) {
    panic(`${item.id}: it shares the network of pod ${name}, so it cannot use host_network`);
  }
  const unit = podUnit(item);
  options.add("", "--pod", podmanName(unit.substring(0, unit.lastIndexOf(".service"))));
}
