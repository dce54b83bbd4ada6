import { Answer } from "../../plugin-pdk/assemblyscript/mod";
import { noPacketFilter } from "../_shared/packet_filter";
import { includesAny, noSuchPath, probe } from "../_shared/probe";
import { Port } from "./port";

/**
 * Node types whose published ports are redirected by rootful podman, so that their packets bypass the host's input
 * chains.
 */
const redirected = ["org.khutulun:1.0::Container", "org.khutulun:1.0::Pod"];

/** Substrings of nftables rules that cannot admit a port's clients, such as rules for loopback or ICMP. */
const unrelatedMatches = ["ct ", 'iif "lo"', 'iifname "lo"', "icmp", "igmp", " sport "];

/**
 * The administrator's nftables input and forward chains that deny by default. Such a chain drops packets even if another table
 * accepts them. The plugin never changes these chains, and only reports missing rules.
 */
export class AdminRules {
  /** The chains' full names, such as `inet filter input`. */
  private readonly chains: string[] = [];
  /** For each chain, the rules of its table. */
  private readonly rules: string[][] = [];
  /** The forward chains that accept no redirected connection. */
  private readonly closedForwarding: string[] = [];

  /** Whether iptables drops forwarded traffic by default, as it does beside Docker. */
  iptablesDrops: bool = false;

  /** Reads the chains that have a drop policy, or a rule that denies everything. */
  load(): void {
    const lines = probe(["nft", "list", "chains"], noPacketFilter).stdout.split("\n");
    let table = "";
    let chain = "";
    for (let i = 0; i < lines.length; i++) {
      const words = lines[i].trim().split(" ");
      if (words[0] == "table" && words.length > 2) table = `${words[1]} ${words[2]}`;
      if (words[0] == "chain" && words.length > 1) chain = words[1];
      const isDropping = lines[i].includes("policy drop");
      const isOurs = table.includes(" khutulun") || table == "inet netavark";
      if (isOurs || !includesAny(lines[i], [" hook input ", " hook forward "])) continue;
      const listing = probe(["nft", "list", "table"].concat(table.split(" ")), noSuchPath).stdout;
      if (!isDropping && !rulesOf(listing, chain).some((each: string) => deniesAll(each))) continue;
      if (chain == "FORWARD") this.iptablesDrops = true;
      // The podman plugin adds its own rules to the chain FORWARD of iptables.
      const isForward = lines[i].includes(" hook forward ") && chain != "FORWARD" &&
        !table.startsWith("ip6 ") && !table.startsWith("bridge ");
      if (isForward && !mayForward(listing, chain)) {
        this.closedForwarding.push(`${table} ${chain}`);
      }
      if (!lines[i].includes(" hook input ")) continue;
      this.chains.push(`${table} ${chain}`);
      this.rules.push(listing.split("\n"));
    }
  }

  /** Reports the port as degraded if a chain appears to drop its traffic, and suggests the missing rule. */
  report(port: Port, answer: Answer): void {
    const missing = port.clients === null ? "" : this.missingFor(port);
    if (missing.length == 0) {
      answer.phase("ready");
      return;
    }
    answer.phase("degraded", `the host's nftables rules drop traffic to port ${port.number}`)
      .fix(
        `Add this rule, and also save it in your rules file, such as /etc/nftables.conf: ${missing}`,
      );
  }

  private missingFor(port: Port): string {
    if (isRedirected(port)) {
      const closed = this.closedForwarding;
      return closed.length == 0 ? "" : `nft insert rule ${closed[0]} ct status dnat accept`;
    }
    for (let i = 0; i < this.chains.length; i++) {
      if (isAccepted(port, this.rules[i])) continue;
      return `nft insert rule ${this.chains[i]} ${port.protocol} dport ${port.number} accept`;
    }
    return "";
  }
}

/**
 * Whether any rule might accept connections to the port. Rules that are hard to interpret count as accepting, to avoid
 * false warnings.
 */
function isAccepted(port: Port, rules: string[]): bool {
  for (let i = 0; i < rules.length; i++) {
    const rule = rules[i].trim();
    const isOpen = rule.includes("@") || rule.includes(" vmap ") || rule.includes(" != ");
    if (!isOpen && !rule.endsWith("accept") && !rule.includes(" jump ")) continue;
    const at = rule.indexOf(" dport ");
    if (at >= 0 && (isOpen || hasNumber(rule.substring(at + 7), port.number))) return true;
    if (at < 0 && !rule.includes(" jump ") && !isUnrelated(rule)) return true;
  }
  return false;
}

function isUnrelated(rule: string): bool {
  for (let i = 0; i < unrelatedMatches.length; i++) {
    if (rule.includes(unrelatedMatches[i])) return true;
  }
  return false;
}

/** Whether a rule's port list includes this port: `22 accept`, `{ 22, 20000-29999 } accept`. */
function hasNumber(text: string, number: string): bool {
  const port = parseInt(number);
  const words = text.split(",").join("").split(" ");
  for (let i = 0; i < words.length; i++) {
    const ends = words[i].split("-");
    if (parseInt(ends[0]) <= port && port <= parseInt(ends[ends.length - 1])) return true;
  }
  return false;
}

export function isRedirected(port: Port): bool {
  for (let i = 0; i < port.item.relations.length; i++) {
    const other = port.item.relations[i].other;
    const types = other.at("types").asTexts();
    for (let t = 0; t < types.length; t++) {
      if (redirected.includes(types[t])) {
        return !other.objectOr("properties").booleanOr("host_network", false);
      }
    }
  }
  return false;
}

/** Whether any rule of a chain in a table's listing might accept a new connection to a container. */
function mayForward(listing: string, chain: string): bool {
  const rules = rulesOf(listing, chain);
  for (let i = 0; i < rules.length; i++) {
    const rule = rules[i];
    if (rule.includes("jump ") || rule.includes("goto ")) return true;
    const isForOthers = rule.includes("established") && !rule.includes("new") ||
      rule.includes('iifname "podman') || rule.includes("icmp");
    if (rule.includes("accept") && !isForOthers) return true;
  }
  return false;
}

function rulesOf(listing: string, chain: string): string[] {
  const start = listing.indexOf(`chain ${chain} {`);
  return listing.substring(start, listing.indexOf("\n\t}", start)).split("\n").slice(1)
    .filter((each: string) => !each.includes(" hook "));
}

/** Whether a rule such as `counter packets 0 bytes 0 reject with icmpx admin-prohibited` has no condition. */
function deniesAll(rule: string): bool {
  const words = rule.trim().split(" ");
  const verdict = words[words[0] == "counter" && words.length > 5 ? 5 : 0];
  return verdict == "drop" || verdict == "reject";
}
