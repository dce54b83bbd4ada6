/**
 * Admits the traffic of root's containers if the iptables chain FORWARD or INPUT denies by default, as with ufw or
 * Docker. Podman's own rules cannot override such a chain.
 *
 * The container's unit adds and removes the rules. They are appended, so the administrator's explicit rules come first.
 * The drift check reports an explicit rule that denies everything.
 * A port is matched by its number on the host, because containers may use the same number inside.
 */
import { Host, Item, Relation, Step } from "../../plugin-pdk/assemblyscript/mod";
import { fnvHash } from "../_shared/inline_files";
import { hasClientList, listIptables } from "../_shared/packet_filter";
import { portOf } from "../_shared/requirements";
import { quoteAll } from "../_shared/unit_syntax";
import { FilterRules } from "./filter_rules";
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

/** Appends the step that removes the rules of an item whose unit has not got the rules yet, and so does not remove them. */
export function removeForwardingRules(item: Item, unitText: string, after: string[]): void {
  const name = podmanName(item.name);
  if (!item.owns(forwardingPrefix + name) || unitText == "" || hasForwardingRules(unitText)) return;
  new Step(`stop forwarding to ${name}`, item.id, `remove the iptables rules of ${item.id}`)
    .needingAll(after).exec(replaceRulesCommand(name, []));
}

export class OpenedPort {
  constructor(readonly protocol: string, readonly number: string) {}
}

/** Returns the ports in the rules of `matchesOf`. */
export function openedPortsIn(rules: string[]): OpenedPort[] {
  const ports: OpenedPort[] = [];
  for (let i = 0; i < rules.length; i++) {
    const words = rules[i].split(" ");
    const at = words.indexOf("--ctorigdstport");
    if (at >= 0) ports.push(new OpenedPort(words[words.indexOf("-p") + 1], words[at + 1]));
  }
  return ports;
}

export class Forwarding {
  private readonly listed: string;
  private readonly deniesForwarding: bool;
  private readonly denies: bool;

  /** Reads the host, so it must be called before the first step. */
  constructor(host: Host) {
    const listed = host.systemd == "system" ? listIptables("iptables") : "";
    const rules = new FilterRules(listed);
    this.listed = listed;
    this.deniesForwarding = rules.deniesByDefault("FORWARD");
    this.denies = this.deniesForwarding || rules.deniesByDefault("INPUT");
  }

  /** Returns the `[Service]` lines of an item, and appends the step that updates the rules of a running container. */
  apply(item: Item, unitText: string): string {
    if (podOf(item) !== null || item.properties.booleanOr("host_network", false)) return "";
    // An existing unit keeps its rules, because the firewall may start after the agent.
    if (!this.denies && !hasForwardingRules(unitText)) return "";
    const name = podmanName(item.name);
    const wanted = new ContainerRules(name, openedPortsOf(item));
    const clear = quoteAll(replaceRulesCommand(name, []));
    if (this.denies && item.want == "running" && item.owns(runningMarker)) {
      const parts = unitText.split(`\nExecStartPre=-${clear} `);
      const written = parts.length > 1
        ? new ContainerRules(name, openedPortsIn(parts[1].split("\n")[0].split("-A ")))
        : wanted;
      this.update(item, wanted, written);
    }
    return `ExecStartPre=-${quoteAll(wanted.command)}\nExecStopPost=-${clear}\n`;
  }

  /**
   * A step that owns its rules is a repair, which takes no turn in a rolling update. A repair therefore restores the rules of the
   * version that runs.
   */
  private update(item: Item, wanted: ContainerRules, written: ContainerRules): void {
    if (wanted.areIn(this.listed)) return;
    const name = podmanName(item.name);
    const why = `allow the traffic of ${item.id} in iptables`;
    const step = new Step(`forward to ${name}`, item.id, why);
    if (written.areIn(this.listed)) step.exec(wanted.command);
    else step.owning(forwardingPrefix + name).exec(written.command);
  }

  /** Returns a warning for each published port that the policy blocks because the template does not open it. */
  notices(item: Item): string[] {
    const notices: string[] = [];
    const ports = publishedPorts(item);
    for (let i = 0; this.deniesForwarding && i < ports.length; i++) {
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
}

class ContainerRules {
  private readonly matches: string[];
  private readonly comment: string;

  constructor(private readonly name: string, ports: OpenedPort[]) {
    const matches = matchesOf(ports);
    this.matches = matches;
    this.comment = `"${name} ${fnvHash(matches.join("\n"))}"`;
  }

  get command(): string[] {
    const rules: string[] = [];
    for (let i = 0; i < this.matches.length; i++) {
      rules.push(`-A ${this.matches[i]} -m comment --comment ${this.comment} -j ACCEPT`);
    }
    return replaceRulesCommand(this.name, rules);
  }

  areIn(listed: string): bool {
    return listed.split(this.comment).length > this.matches.length;
  }
}

/** Matches outgoing connections, podman's DNS server, and the opened ports. The port's own table restricts the clients. */
function matchesOf(ports: OpenedPort[]): string[] {
  return [
    "FORWARD -i podman+",
    "FORWARD -o podman+ -m conntrack --ctstate RELATED,ESTABLISHED",
    "INPUT -i podman+ -p udp --dport 53",
    "INPUT -i podman+ -p tcp --dport 53",
  ].concat(
    ports.map<string>((each: OpenedPort): string =>
      `FORWARD -o podman+ -p ${each.protocol} -m conntrack --ctstate DNAT --ctorigdstport ${each.number}`
    ),
  );
}

function openedPortsOf(item: Item): OpenedPort[] {
  return publishedPorts(item).filter((each: Relation) => isOpened(each))
    .map<OpenedPort>((each: Relation): OpenedPort => {
      const isUdp = each.other.at("properties").textOr("protocol", "tcp") == "udp";
      return new OpenedPort(isUdp ? "udp" : "tcp", portOf(each).toString());
    });
}

/** A user's own type may use `open_to` for another purpose, and then has no table that restricts the clients. */
function isOpened(port: Relation): bool {
  const properties = port.other.at("properties");
  return hasClientList(properties) || properties.booleanOr("forward_to_container", false);
}
