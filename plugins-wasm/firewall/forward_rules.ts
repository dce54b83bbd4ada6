import { Answer } from "../../plugin-pdk/assemblyscript/mod";
import { isIpv6 } from "../_shared/address";
import { listIptables } from "../_shared/packet_filter";
import { includesAny } from "../_shared/probe";
import { isRedirected } from "./admin_rules";
import { Port } from "./port";

/** The chains in which an administrator's rule comes before the rules of the podman plugin. */
const chains = ["-A FORWARD ", "-A DOCKER-USER ", "-A ufw-user-forward "];

/** Finds the published ports that iptables blocks although the podman plugin has added its rules, which cover only IPv4. */
export class ForwardRules {
  private ipv4: string = "";
  private ipv6: string = "";

  load(ports: Port[]): void {
    const published = ports.filter((each: Port) => each.clients !== null && isRedirected(each));
    if (published.length > 0) this.ipv4 = listIptables("iptables");
    if (published.some((each: Port) => hasIpv6Clients(each))) this.ipv6 = listIptables("ip6tables");
  }

  /** Reports a blocked port as degraded, with the rule. Returns false if the port is not blocked. */
  report(port: Port, answer: Answer): bool {
    if (port.clients === null || !isRedirected(port)) return false;
    const rule = denyingRule(port, this.ipv4.split("\n"));
    if (rule != "") {
      answer.phase("degraded", `an iptables rule drops traffic to port ${port.number}: ${rule}`)
        .fix("Remove the rule, or limit it to other clients");
      return true;
    }
    const isOpen = !this.ipv6.includes("-P FORWARD DROP") ||
      includesAny(this.ipv6, matchesOf(port).concat(["-o podman"]));
    if (isOpen || !hasIpv6Clients(port)) return false;
    answer.phase("degraded", `ip6tables drops the traffic of IPv6 clients to port ${port.number}`)
      .fix(
        `Add this rule, and also save it: ip6tables -A FORWARD -p ${port.protocol} -m conntrack ` +
          `--ctstate DNAT --ctorigdstport ${port.number} -j ACCEPT`,
      );
    return true;
  }
}

function hasIpv6Clients(port: Port): bool {
  return isIpv6(port.address) || port.clients!.addresses.some((each: string) => isIpv6(each));
}

/** Returns the administrator's first rule for the port, if it blocks all clients. */
function denyingRule(port: Port, rules: string[]): string {
  const matches = matchesOf(port);
  for (let i = 0; i < rules.length; i++) {
    const rule = rules[i];
    const isForPort = includesAny(rule, chains) && includesAny(rule, matches) &&
      rule.includes(` -p ${port.protocol} `);
    if (!isForPort || rule.includes("khutulun.")) continue;
    if (includesAny(rule, ["-j ACCEPT", "-j RETURN"])) return "";
    const isForAll = !includesAny(rule, [
      " -s ",
      " -d ",
      " -i ",
      " -o ",
      " ! ",
      "limit",
      "recent",
      " set ",
    ]);
    if (isForAll && includesAny(rule, ["-j DROP", "-j REJECT"])) return rule;
  }
  return "";
}

/** A forwarded packet already has the container's port number. */
function matchesOf(port: Port): string[] {
  const matches = [`--ctorigdstport ${port.number} `];
  for (let i = 0; i < port.item.relations.length; i++) {
    const inside = port.item.relations[i].properties.integerOr("inside", 0);
    if (inside > 0) matches.push(`--dport ${inside} `);
  }
  return matches.length > 1 ? matches : matches.concat([`--dport ${port.number} `]);
}
