/** The options with which containers and pods of the profile 1.1 lose privileges. */
import { Item, panic, Relation } from "../../plugin-pdk/assemblyscript/mod";
import { runAsOf } from "../_shared/run_as";
import { ContainerFile } from "./container_file";
import { Options } from "./options";
import { podOf } from "./pod_members";

const containerType = "org.khutulun:1.1::Container";
const podType = "org.khutulun:1.1::Pod";
const reserves = "org.khutulun:1.0::Reserves";
const optOut = "allow_new_privileges";

const lowPorts = "net.ipv4.ip_unprivileged_port_start";
const lowPortsEnd: i64 = 1024;

export function hasServiceUser(item: Item): bool {
  return runAsOf(item) != "unchanged" && runAsOf(item) != "mapped";
}

export function addContainerPrivileges(options: Options, item: Item, pod: Relation | null): void {
  if (!item.types.includes(containerType)) return;
  if (!item.properties.booleanOr(optOut, false)) {
    options.add("", "--security-opt", "no-new-privileges");
  } else if (pod !== null && forbidsNewPrivileges(pod)) {
    panic(`${item.id}: set ${optOut} on pod ${pod.other.at("id").asText()} too`);
  }
  const runAs = runAsOf(item);
  if (!hasServiceUser(item)) return;
  if (runAs == "named") panic(`${item.id}: user conflicts with service_user`);
  // In a rootless container, id 0 is the agent's user.
  const id = runAs == "service" ? item.properties.at("user_id").asInteger() : 0;
  options.add("", "--user", `${id}:${id}`);
  options.add("", "--cap-drop", "ALL");
  if (!item.properties.booleanOr("host_network", false)) allowLowPorts(options, item);
  else if (hasLowPort(item, false)) options.add("", "--cap-add", "NET_BIND_SERVICE");
}

export function addPodPrivileges(options: Options, item: Item): void {
  if (!item.types.includes(podType)) return;
  if (!item.properties.booleanOr(optOut, false)) {
    options.add("", "--security-opt", "no-new-privileges");
  }
  allowLowPorts(options, item);
}

/** Containers inherit the option from their pod. */
function forbidsNewPrivileges(pod: Relation): bool {
  return pod.other.at("types").asTexts().includes(podType) &&
    !pod.other.at("properties").booleanOr(optOut, false);
}

/** Lets programs without capabilities listen on low ports. The setting affects only their own network namespace. */
function allowLowPorts(options: Options, item: Item): void {
  if (hasLowPort(item, true)) options.add("", "--sysctl", `${lowPorts}=0`);
}

/** Does the same for ports that are not published. A unit of version 0.1.0 keeps its options until its next revision. */
export function allowPrivateLowPorts(options: Options, item: Item, form: ContainerFile): void {
  const needsSetting = item.types.includes(podType) ||
    item.types.includes(containerType) && hasServiceUser(item) && podOf(item) === null;
  const words = item.properties.textsOr("podman_arguments", []).join(" ");
  // Podman refuses the setting for a namespace that the container only joins.
  const mayJoin = item.properties.booleanOr("host_network", false) || words.includes("--net");
  if (!needsSetting || mayJoin || words.includes(lowPorts) || hasLowPort(item, true)) return;
  if (!form.hasRevision(item.revision) || !lacksLowPorts(item, form.text)) {
    options.add("", "--sysctl", `${lowPorts}=0`);
  }
}

/** Whether a unit lacks the setting although it needs the setting, as a unit of version 0.1.0 does. */
function lacksLowPorts(item: Item, text: string): bool {
  if (text.includes(lowPorts)) return false;
  return item.types.includes(podType) || text.includes("--cap-drop=ALL") &&
      !text.includes("--pod=") && !text.toLowerCase().includes("network=host");
}

function hasLowPort(item: Item, isInside: bool): bool {
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (relation.side != "source" || !relation.isOf(reserves)) continue;
    const port = relation.other.at("attributes").integerOr("port", lowPortsEnd);
    if ((isInside ? relation.properties.integerOr("inside", port) : port) < lowPortsEnd) {
      return true;
    }
  }
  return false;
}
