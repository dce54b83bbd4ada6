/** Interprets the output of `iptables -S`. A rule that is hard to interpret may accept any packet, which avoids false reports. */

/** The first packet of a connection from or to a container. */
export class Packet {
  /**
   * @param protocol Empty for any protocol.
   * @param port The port on the host. Empty for any port.
   */
  constructor(readonly isFromContainer: bool, readonly protocol: string, readonly port: string) {}
}

const accepted = "accepted";

/** The prefixes of the interfaces that lead to no other host. */
const localInterfaces = ["lo", "podman", "docker", "br-", "virbr"];

export class FilterRules {
  private readonly chains: Map<string, Rule[]> = new Map();

  constructor(private readonly listed: string) {
    const lines = listed.split("\n");
    for (let i = 0; i < lines.length; i++) {
      if (!lines[i].startsWith("-A ")) continue;
      const chain = lines[i].split(" ")[1];
      if (!this.chains.has(chain)) this.chains.set(chain, []);
      this.chains.get(chain).push(new Rule(lines[i]));
    }
  }

  /** Whether a built-in chain denies the packets that no rule accepts, by its policy or by a rule without conditions. */
  deniesByDefault(chain: string): bool {
    return this.listed.includes(`-P ${chain} DROP`) || this.denyingRule(chain, null) != "";
  }

  /** Returns the rule without conditions that denies a packet, or an empty string. `null` is a packet that no condition accepts. */
  denyingRule(chain: string, packet: Packet | null): string {
    const verdict = this.verdict(chain, packet);
    return verdict == accepted ? "" : verdict;
  }

  /** Returns `accepted`, the denying rule, or an empty string. The kernel allows no loop of chains. */
  private verdict(chain: string, packet: Packet | null): string {
    if (!this.chains.has(chain)) return "";
    // Podman's own chain accepts only the packets from containers, and replies.
    if (chain == "NETAVARK_FORWARD" && packet !== null && !packet.isFromContainer) return "";
    const rules = this.chains.get(chain);
    for (let i = 0; i < rules.length; i++) {
      const rule = rules[i];
      const isForAll = rule.conditions.length == 0;
      const mayMatch = packet === null ? rule.target == "RETURN" : rule.mayMatch(packet);
      if (!isForAll && !mayMatch) continue;
      if (rule.target == "RETURN") return "";
      if (rule.target == "ACCEPT" || rule.target == "NFQUEUE") return accepted;
      const isDenial = rule.target == "DROP" || rule.target == "REJECT";
      const verdict = isDenial ? rule.text : this.verdict(rule.target, packet);
      if (verdict == accepted || verdict != "" && isForAll) return verdict;
      if (rule.isGoto) return "";
    }
    return "";
  }
}

class Rule {
  readonly conditions: string[];
  readonly target: string;
  readonly isGoto: bool;

  constructor(readonly text: string) {
    const words = withoutComment(text).split(" ");
    const at = max(words.indexOf("-j"), words.indexOf("-g"));
    this.conditions = words.slice(2, at < 0 ? words.length : at);
    this.target = at < 0 ? "" : words[at + 1];
    this.isGoto = at >= 0 && words[at] == "-g";
  }

  mayMatch(packet: Packet): bool {
    const words = this.conditions;
    for (let i = 0; i + 1 < words.length; i++) {
      const isNegated = i > 0 && words[i - 1] == "!";
      if (!isNegated && excludes(words[i], words[i + 1], packet)) return false;
    }
    return true;
  }
}

function excludes(option: string, value: string, packet: Packet): bool {
  if (option == "-i" || option == "-o") {
    const isBridge = packet.isFromContainer == (option == "-i");
    return isBridge ? !"podman".startsWith(value.split("+")[0].slice(0, 6)) : isLocal(value);
  }
  if (option == "-p") {
    return packet.protocol == "" ? value != "tcp" && value != "udp" : value != packet.protocol;
  }
  if (option == "--ctstate" || option == "--state") {
    return !value.includes("NEW") && (packet.isFromContainer || !value.includes("DNAT"));
  }
  // A packet to a container already has the container's port number.
  const isPort = option == "--ctorigdstport" ||
    option.startsWith("--dport") && packet.isFromContainer;
  return isPort && packet.port != "" && !hasPort(value, packet.port);
}

function isLocal(name: string): bool {
  for (let i = 0; i < localInterfaces.length; i++) {
    if (name.startsWith(localInterfaces[i])) return true;
  }
  return false;
}

/** Whether a list such as `22,8000:8999` includes the port. */
function hasPort(list: string, port: string): bool {
  const ranges = list.split(",");
  for (let i = 0; i < ranges.length; i++) {
    const ends = ranges[i].split(":");
    const number = parseInt(port);
    if (parseInt(ends[0]) <= number && number <= parseInt(ends[ends.length - 1])) return true;
  }
  return false;
}

function withoutComment(rule: string): string {
  const mark = " -m comment --comment ";
  const start = rule.indexOf(mark);
  if (start < 0) return rule;
  const rest = rule.substring(start + mark.length).replaceAll('\\"', "");
  const end = rest.startsWith('"') ? rest.indexOf('"', 1) + 1 : rest.indexOf(" ");
  return rule.substring(0, start) + (end > 0 ? rest.substring(end) : "");
}
