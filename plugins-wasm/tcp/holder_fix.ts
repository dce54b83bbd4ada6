import { Host, Item, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";
import { Listener } from "./listeners";
import { canReplace } from "./replaced";
import { runningWorkload } from "./port_holders";

/** Returns how to free a port that a foreign program holds. */
export function holderFix(item: Item, listener: Listener, host: Host): string {
  const unit = replaceableUnit(listener, host);
  const node = replacingNode(item);
  const running = listener.commands.length > 0 ? runningWorkload(item, host) : "";
  const fronts = running.length > 0
    ? `if it listens for ${running}, add this property to that node: fronts: [ ${
      listener.commands[0]
    } ]`
    : "";
  if (unit.length > 0 && node.length > 0) {
    return `The program belongs to ${unit}. To stop and disable that unit, add this property to "${node}" and deploy again: ` +
      `replaces: ${unit}${fronts.length > 0 ? `. Or, ${fronts}` : ""}`;
  }
  return fronts.length > 0
    ? `Stop that program; or, ${fronts}`
    : "Stop that program, or use another port";
}

/** Returns the node that reserves the port and could have the property `replaces`; empty if there is none. */
function replacingNode(item: Item): string {
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (!canReplace(relation)) continue;
    if (relation.other.at("properties").textOr("replaces", "").length > 0) continue;
    const id = relation.other.at("id").asText();
    return id.substring(0, id.lastIndexOf("-"));
  }
  return "";
}

/** Returns the listener's service if `replaces` accepts it: a unit of the agent's own manager that is neither transient nor ours. */
function replaceableUnit(listener: Listener, host: Host): string {
  if (host.systemd == "none" || listener.pids.length == 0) return "";
  const file = readFile(`/proc/${listener.pids[0]}/cgroup`);
  if (file === null) return "";
  const end = file.text.lastIndexOf(".service");
  if (end < 0) return "";
  const unit = `${file.text.substring(file.text.lastIndexOf("/", end) + 1, end)}.service`;
  const isOfUserManager = file.text.includes("/user@");
  if (isOfUserManager != (host.systemd == "user")) return "";
  if (unit.startsWith("khutulun") || unit.startsWith("user@")) return "";
  const argv = host.systemd == "user" ? ["systemctl", "--user"] : ["systemctl"];
  const state = probe(argv.concat(["show", "--property=UnitFileState", "--", unit])).stdout.trim();
  return state == "UnitFileState=transient" ? "" : unit;
}
