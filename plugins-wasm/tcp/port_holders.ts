import { Host, Item, Json, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { probeUnit } from "../_shared/probe";
import { Listener } from "./listeners";
import { isOfContainer } from "./replaced";

const unitType = "org.khutulun:1.0::Unit";

/** Whether the socket belongs to a workload that reserves the port or hands it over, or to a proxy that listens on its behalf. */
export function isHeldByWorkload(item: Item, listener: Listener, host: Host): bool {
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (relation.side != "target") continue;
    const unit = relation.other.at("attributes").textOr("unit", "");
    if (unit.length == 0) continue;
    // A manually started container is outside its unit's control group.
    const container = relation.other.at("types").asTexts().includes(unitType)
      ? relation.other.at("properties").textOr("container", "")
      : "";
    if (container.length > 0 && isOfContainer(listener, container)) return true;
    if (isHeldBy(relation.other, listener, host)) return true;
  }
  // The agent stops the programs of a removed node before it starts the port's new workload.
  const former = item.properties.find("former_holders");
  const holders: Json[] = former === null ? [] : former.asList();
  for (let i = 0; i < holders.length; i++) if (isHeldBy(holders[i], listener, host)) return true;
  return false;
}

function isHeldBy(workload: Json, listener: Listener, host: Host): bool {
  const unit = workload.at("attributes").at("unit").asText();
  const isOwn = unit.endsWith(".service")
    ? isInUnit(listener, unit)
    : isSupervised(listener, unit, host);
  // Without `ss` the socket's holder is unknown, so assume that it is the workload if the workload is running.
  const isUnknown = listener.pids.length == 0 && listener.uid >= 0;
  return isOwn || (isUnknown || isProxy(listener, workload)) && isUp(unit, host);
}

/** Returns the id of a running instance that reserved the port, or an empty string if there is none. */
export function runningWorkload(item: Item, host: Host): string {
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (relation.side != "target") continue;
    const unit = relation.other.at("attributes").textOr("unit", "");
    if (unit.length > 0 && isUp(unit, host)) return relation.other.at("id").asText();
  }
  return "";
}

/** Whether one of the listener's processes is in the unit's control group. */
function isInUnit(listener: Listener, unit: string): bool {
  for (let i = 0; i < listener.pids.length; i++) {
    const file = readFile(`/proc/${listener.pids[i]}/cgroup`);
    if (file !== null && file.text.includes("/" + unit)) return true;
  }
  return false;
}

/** Whether one of the listener's processes is in the session that the agent started under this name. */
function isSupervised(listener: Listener, name: string, host: Host): bool {
  const leader = leaderOf(name, host);
  if (leader.length == 0) return false;
  for (let i = 0; i < listener.pids.length; i++) {
    if (listener.pids[i].toString() == leader || sessionOf(listener.pids[i]) == leader) return true;
  }
  return false;
}

/** Whether the listener is a known proxy for the workload, as `docker-proxy` is for `docker run`. */
function isProxy(listener: Listener, user: Json): bool {
  const reported = user.at("attributes").textsOr("fronts", []);
  const fronts = reported.concat(user.at("properties").textsOr("fronts", []));
  for (let i = 0; i < listener.commands.length; i++) {
    if (fronts.includes(listener.commands[i])) return true;
  }
  return false;
}

/** Whether the unit or supervised process with this name is running. */
function isUp(unit: string, host: Host): bool {
  if (!unit.endsWith(".service")) {
    const leader = leaderOf(unit, host);
    return leader.length > 0 && readFile(`/proc/${leader}/stat`) !== null;
  }
  const argv = host.systemd == "user" ? ["systemctl", "--user"] : ["systemctl"];
  return probeUnit(argv.concat(["is-active", "--quiet", "--", unit])).isOk;
}

/** Returns the pid of the supervised process with this name, or an empty string if it has no pid file. */
function leaderOf(name: string, host: Host): string {
  const file = readFile(`${host.runtime}/${name}.pid`);
  return file === null ? "" : file.text.split(" ")[0];
}

/** Returns a process's session id, which is the fourth field after the command in /proc/PID/stat. */
function sessionOf(pid: i64): string {
  const file = readFile(`/proc/${pid}/stat`);
  if (file === null) return "";
  const words = file.text.substring(file.text.lastIndexOf(")") + 2).split(" ");
  return words.length > 3 ? words[3] : "";
}
