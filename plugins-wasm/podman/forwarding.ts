/**
 * Admits the traffic of root's containers if the iptables chain FORWARD or INPUT has the policy DROP, as with ufw or
 * Docker. Podman's own rules cannot override such a policy.
 *
 * The container's unit adds and removes the rules. They are appended, so the administrator's explicit rules come first.
 * A port is matched by its number on the host, because containers may use the same number inside.
 */
import { Host, Item, Relation, Step } from "../../plugin-pdk/assemblyscript/mod";
import { fnvHash } from "../_shared/inline_files";
import { hasClientList, listIptables } from "../_shared/packet_filter";
import { portOf } from "../_shared/requirements";
import { quoteAll } from "../_shared/unit_syntax";
import { podmanName, runningMarker } from "./names";
import { podOf } from "./pod_members";
import { publishedPorts } from "./published_ports";

/** Resource prefix for the rules of a running container. */
export const forwardingPrefix = "rule:iptables:";

/** Atomically replaces the rules whose comment starts with `$0`. */
const replacing =
  '{ echo "*filter"; iptables -w -S | grep -F "\\"$0 " | sed s/^-A/-D/; printf "%s\\n" "$@" COMMIT; } | iptables-restore -w --noflush';

const unitMarker = "-A FORWARD -i podman+";

/** Returns the command that replaces the rules whose comment starts with `name` and a space. */
export function replaceRulesCommand(name: string, rules: string[]): string[] {
  return ["sh", "-c", replacing, name].concat(rules);
}

export function hasForwardingRules(unitText: string): bool {
  return unitText.includes(unitMarker);
}

/** Returns the resources whose rules are missing from the output of `iptables -S`. */
export function lostForwardingRules(resources: string[], output: string): string[] {
  const lost: string[] = [];
  for (let i = 0; i < resources.length; i++) {
    if (!output.includes(`"${resources[i].substring(forwardingPrefix.length)} `)) {
      lost.push(resources[i]);
    }
  }
  return lost;
}

export class Forwarding {
  private readonly listed: string;

  /** Reads the host, so it must be called before the first step. */
  constructor(host: Host) {
    this.listed = host.systemd == "system" ? listIptables("iptables") : "";
  }

  /** Returns the `[Service]` lines of an item, and appends the step that updates the rules of a running container. */
  apply(item: Item, unitText: string): string {
    if (podOf(item) !== null || item.properties.booleanOr("host_network", false)) return "";
    // An existing unit keeps its rules, because the firewall may start after the agent.
    const isDropping = this.drops("FORWARD") || this.drops("INPUT");
    if (!isDropping && !hasForwardingRules(unitText)) return "";
    const name = podmanName(item.name);
    const matches = matchesOf(item);
    const comment = `"${name} ${fnvHash(matches.join("\n"))}"`;
    const clear = replaceRulesCommand(name, []);
    const add = clear.slice(0);
    for (let i = 0; i < matches.length; i++) {
      add.push(`-A ${matches[i]} -m comment --comment ${comment} -j ACCEPT`);
    }
    const isComplete = this.listed.split(comment).length > matches.length;
    if (isDropping && !isComplete && item.want == "running" && item.owns(runningMarker)) {
      new Step(`forward to ${name}`, item.id, `allow the traffic of ${item.id} in iptables`).exec(
        add,
      );
    }
    return `ExecStartPre=-${quoteAll(add)}\nExecStopPost=-${quoteAll(clear)}\n`;
  }

  /** Returns a warning for each published port that the policy blocks because the template does not open it. */
  notices(item: Item): string[] {
    const notices: string[] = [];
    const ports = publishedPorts(item);
    for (let i = 0; this.drops("FORWARD") && i < ports.length; i++) {
      const address = ports[i].other.at("properties").textOr("address", "");
      if (isOpened(ports[i]) || address.startsWith("127.") || address == "::1") continue;
      notices.push(
        `Other hosts may not reach port ${
          portOf(ports[i])
        }, because the firewall drops forwarded traffic by default. ` +
          'To open the port, set "open_to", or "x-khutulun.open_to" in a compose file',
      );
    }
    return notices;
  }

  private drops(chain: string): bool {
    return this.listed.includes(`-P ${chain} DROP`);
  }
}

/** Matches outgoing connections, podman's DNS server, and the opened ports. The port's own table restricts the clients. */
function matchesOf(item: Item): string[] {
  const matches = [
    "FORWARD -i podman+",
    "FORWARD -o podman+ -m conntrack --ctstate RELATED,ESTABLISHED",
    "INPUT -i podman+ -p udp --dport 53",
    "INPUT -i podman+ -p tcp --dport 53",
  ];
  const ports = publishedPorts(item);
  for (let i = 0; i < ports.length; i++) {
    if (!isOpened(ports[i])) continue;
    const isUdp = ports[i].other.at("properties").textOr("protocol", "tcp") == "udp";
    matches.push(
      `FORWARD -o podman+ -p ${isUdp ? "udp" : "tcp"} -m conntrack --ctstate DNAT --ctorigdstport ${
        portOf(ports[i])
      }`,
    );
  }
  return matches;
}

/** A user's own type may use `open_to` for another purpose, and then has no table that restricts the clients. */
function isOpened(port: Relation): bool {
  const properties = port.other.at("properties");
  return hasClientList(properties) || properties.booleanOr("forward_to_container", false);
}
