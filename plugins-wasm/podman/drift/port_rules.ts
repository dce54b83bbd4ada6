/** Netavark's rules that redirect a port of the host to an IPv4 address, in the listings of iptables and nftables. */

/** The redirection of one port. */
export class Redirect {
  /** Empty for all addresses of the host. */
  readonly hostAddress: string;

  /** @param hostPort For example, `tcp/8080`. */
  constructor(hostAddress: string, readonly hostPort: string, readonly containerPort: i32) {
    this.hostAddress = hostAddress == "0.0.0.0" ? "" : hostAddress;
  }

  /** Identifies the redirection to a container's address. */
  keyFor(address: string): string {
    return `${this.hostAddress} ${this.hostPort} ${address}:${this.containerPort}`;
  }
}

export class PortRule {
  /** A rule of iptables can have a range of ports. */
  readonly redirects: Redirect[] = [];

  /**
   * @param id The chain, and the rule's text in iptables or its handle in nftables.
   * @param address The container's address.
   */
  constructor(readonly driver: string, readonly id: string, readonly address: string) {}

  /** Whether all redirections of the rule are among the results of `Redirect.keyFor`. */
  isAmong(keys: Set<string>): bool {
    for (let i = 0; i < this.redirects.length; i++) {
      if (!keys.has(this.redirects[i].keyFor(this.address))) return false;
    }
    return true;
  }
}

/** Parses lines such as `-A NETAVARK-DN-09 -d 127.0.0.1/32 -p udp -m udp --dport 90:92 -j DNAT --to-destination 10.89.0.2:70-72/90`. */
export function parseIptablesRules(listed: string): PortRule[] {
  const rules: PortRule[] = [];
  const lines = listed.split("\n");
  for (let i = 0; i < lines.length; i++) {
    if (!lines[i].startsWith("-A NETAVARK-DN-") || !lines[i].includes(" -j DNAT ")) continue;
    const words = lines[i].split(" ");
    const target = wordAfter(words, "--to-destination").split(":");
    if (target.length != 2 || !words.includes("--dport")) continue;
    const rule = new PortRule("iptables", lines[i].substring("-A ".length), target[0]);
    const hostAddress = wordAfter(words, "-d").split("/")[0];
    const range = wordAfter(words, "--dport").split(":");
    const first = I32.parseInt(range[0]);
    const last = I32.parseInt(range[range.length - 1]);
    for (let port = first; port <= last; port++) {
      const hostPort = `${wordAfter(words, "-p")}/${port}`;
      const containerPort = I32.parseInt(target[1]) + port - first;
      rule.redirects.push(new Redirect(hostAddress, hostPort, containerPort));
    }
    rules.push(rule);
  }
  return rules;
}

/** Parses lines such as `ip daddr 127.0.0.1 tcp dport 8081 dnat ip to 10.89.0.3:80 # handle 46`. */
export function parseNftablesRules(listed: string): PortRule[] {
  const rules: PortRule[] = [];
  const lines = listed.split("\n");
  let chain = "";
  for (let i = 0; i < lines.length; i++) {
    if (lines[i].startsWith("\tchain ")) chain = lines[i].split(" ")[1];
    if (!chain.startsWith("nv_") || !lines[i].includes(" dnat ip to ")) continue;
    const words = lines[i].trim().split(" ");
    const target = wordAfter(words, "to").split(":");
    const at = words.indexOf("dport");
    if (target.length != 2 || at < 1) continue;
    const id = `${chain} handle ${wordAfter(words, "handle")}`;
    const rule = new PortRule("nftables", id, target[0]);
    const hostPort = `${words[at - 1]}/${words[at + 1]}`;
    rule.redirects.push(new Redirect(wordAfter(words, "daddr"), hostPort, I32.parseInt(target[1])));
    rules.push(rule);
  }
  return rules;
}

/** The rules per nft command. A manifest's pattern matches at most 4,096 characters. */
const batchMax: i32 = 40;

export function deleteRuleCommands(rules: PortRule[]): string[][] {
  const commands: string[][] = [];
  const statements: string[] = [];
  for (let i = 0; i < rules.length; i++) {
    const id = rules[i].id;
    if (rules[i].driver == "nftables") statements.push(`delete rule inet netavark ${id};`);
    else commands.push(["iptables", "-w", "-t", "nat", "-D"].concat(id.split(" ")));
  }
  for (let start = 0; start < statements.length; start += batchMax) {
    commands.push(["nft", statements.slice(start, start + batchMax).join("")]);
  }
  return commands;
}

function wordAfter(words: string[], word: string): string {
  const at = words.indexOf(word);
  return at < 0 || at + 1 == words.length ? "" : words[at + 1];
}
