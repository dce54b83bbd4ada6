import {
  Host,
  Item,
  Json,
  parseJson,
  readFile,
  Relation,
} from "../../plugin-pdk/assemblyscript/mod";
import { noSuchContainer, probe } from "../_shared/probe";
import { Listener } from "./listeners";

const container = "org.khutulun:1.0::Container";
const process = "org.khutulun:1.0::Process";

/**
 * Whether the socket belongs to the service or container that the workload replaces. The port is then freed before the
 * start.
 */
export function isHeldByReplaced(item: Item, listener: Listener, host: Host): bool {
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (!canReplace(relation)) continue;
    const types = relation.other.at("types").asTexts();
    const name = relation.other.at("properties").textOr("replaces", "");
    // After the replacement, a listener with that name was restarted on purpose, and counts as a conflict.
    const isDone = relation.other.at("attributes").textOr("replaced", "") == name;
    if (name.length == 0 || isDone) continue;
    const isContainer = types.includes(container) && !name.endsWith(".service");
    if (isContainer ? isOfContainer(listener, name) : isOfUnit(listener, name, host)) return true;
  }
  return false;
}

/** Whether a port's relation leads to a workload whose type has the `replaces` property. */
export function canReplace(relation: Relation): bool {
  const types = relation.other.at("types").asTexts();
  return relation.side == "target" && (types.includes(process) || types.includes(container));
}

function isOfUnit(listener: Listener, name: string, host: Host): bool {
  const argv = host.systemd == "user" ? ["systemctl", "--user"] : ["systemctl"];
  const group = probe(argv.concat(["show", "--property=ControlGroup", "--", name])).stdout.trim();
  return group.startsWith("ControlGroup=/") && isInGroup(listener, group.substring(13));
}

/** Whether a container holds the socket, either directly on the host network or through a published port. */
export function isOfContainer(listener: Listener, name: string): bool {
  const format = "{{.Id}} {{json .NetworkSettings.Ports}}";
  const found = probe(
    ["podman", "container", "inspect", "--format", format, name],
    noSuchContainer,
  );
  const blank = found.stdout.indexOf(" ");
  if (!found.isOk || blank < 0) return false;
  if (isInGroup(listener, found.stdout.substring(0, blank))) return true;
  const ports = parseJson(found.stdout.substring(blank + 1).trim());
  const names: string[] = ports.isNull ? [] : ports.keys();
  for (let i = 0; i < names.length; i++) {
    if (!names[i].endsWith(`/${listener.protocol}`) || ports.at(names[i]).isNull) continue;
    const published: Json[] = ports.at(names[i]).asList();
    for (let n = 0; n < published.length; n++) {
      if (published[n].at("HostPort").asText() == listener.port.toString()) return true;
    }
  }
  return false;
}

/** Whether any of the listener's processes has a control group path that contains `part`. */
function isInGroup(listener: Listener, part: string): bool {
  for (let i = 0; i < listener.pids.length; i++) {
    const file = readFile(`/proc/${listener.pids[i]}/cgroup`);
    if (file !== null && file.text.includes(part)) return true;
  }
  return false;
}
