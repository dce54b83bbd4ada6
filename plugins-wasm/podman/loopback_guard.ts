/**
 * Keeps a port that root's podman publishes on 127.0.0.0/8 local to its host.
 *
 * Podman redirects packets by their destination, on any interface, before the kernel would reject a loopback address
 * from the network. Each such container or pod therefore has a rule that drops these packets. The unit loads the rule
 * before each start, and fails without it. The kernel drops `::1` before any redirection, and rootless podman uses sockets.
 */
import { Host, Item, Step } from "../../plugin-pdk/assemblyscript/mod";
import { readAddress } from "../_shared/address";
import { listIptables, noPacketFilter } from "../_shared/packet_filter";
import { includesAny, noSuchPath, probe, probeExists } from "../_shared/probe";
import { quoteAll } from "../_shared/unit_syntax";
import { forwardingPrefix, replaceRulesCommand } from "./forwarding";
import { isJob } from "./job";
import { podmanName } from "./names";
import { allPublished } from "./published_ports";

/** The firewall plugin detects the loss of a table with this resource prefix. */
const tablePrefix = "rule:nftables:";
const suffix = ".loopback";

/** `load TABLE` */
const loading =
  'nft "add table inet $1; delete table inet $1; table inet $1 { chain prerouting { type filter hook prerouting priority -300; iifname != lo ip daddr 127.0.0.0/8 drop; }; }"';

/** `unload TABLE` */
const unloading = '! command -v nft > /dev/null || nft "add table inet $1; delete table inet $1"';

export function isLoopbackRule(resource: string): bool {
  return resource.startsWith("rule:") && resource.endsWith(suffix);
}

export class LoopbackGuard {
  private readonly name: string;
  /** The rule's resource id. Empty if the item needs no rule. */
  private wanted: string = "";
  private isLoaded: bool = false;
  private isOldJobRunning: bool = false;

  /** Reads the host, so it must be called before the first step. */
  constructor(private readonly item: Item, host: Host) {
    const name = podmanName(item.name) + suffix;
    this.name = name;
    const hasPort = allPublished(item).some((each: string) => isOnLoopback(each));
    if (host.systemd == "system" && item.want == "running" && hasPort) this.observe();
    else if (isJob(item) && item.owned.some((each: string) => isLoopbackRule(each))) {
      this.isOldJobRunning = item.want == "running" &&
        probeExists(["podman", "container", "exists", podmanName(item.name)]);
    }
  }

  /** The `[Service]` lines of the item's unit. */
  get lines(): string {
    return this.wanted == "" ? "" : `ExecStartPre=${quoteAll(this.loadCommand())}\n`;
  }

  /** Appends the steps. An obsolete rule is removed after the steps in `after`, which stop or restart the old container. */
  change(after: string[]): void {
    const item = this.item;
    let needs = after;
    if (this.wanted != "" && !(this.isLoaded && item.owns(this.wanted))) {
      const key = `load ${this.wanted}`;
      new Step(key, item.id, `block other hosts from the loopback ports of ${item.id}`)
        .owning(this.wanted).exec(this.loadCommand());
      needs = after.concat([key]);
    }
    if (!this.isOldJobRunning) removeLoopbackRules(item, needs, this.wanted);
  }

  /** If the host has no working nft, podman itself uses iptables. */
  private observe(): void {
    const table = probe(
      ["nft", "list", "table", "inet", this.name],
      noSuchPath.concat(noPacketFilter),
    );
    const hasNftables = table.failure == "" && !includesAny(table.stderr, noPacketFilter);
    this.wanted = (hasNftables ? tablePrefix : forwardingPrefix) + this.name;
    this.isLoaded = hasNftables ? table.isOk : listIptables("iptables").includes(`"${this.name} `);
  }

  private loadCommand(): string[] {
    if (this.wanted.startsWith(tablePrefix)) return ["sh", "-c", loading, "load", this.name];
    // The check for lost rules lists only the table "filter". The host's own connections never pass FORWARD.
    return replaceRulesCommand(this.name, [
      `-I FORWARD -m conntrack --ctorigdst 127.0.0.0/8 -m comment --comment "${this.name} guard" -j DROP`,
    ]);
  }
}

/** Appends the steps that remove an item's rules, except the resource `kept`. */
export function removeLoopbackRules(item: Item, after: string[], kept: string = ""): void {
  for (let i = 0; i < item.owned.length; i++) {
    const rule = item.owned[i];
    if (!isLoopbackRule(rule) || rule == kept) continue;
    const name = rule.substring(rule.lastIndexOf(":") + 1);
    const argv = rule.startsWith(tablePrefix)
      ? ["sh", "-c", unloading, "unload", name]
      : replaceRulesCommand(name, []);
    new Step(`remove ${rule}`, item.id, `remove the rule for the loopback ports of ${item.id}`)
      .needingAll(after).sole(rule).exec(argv);
  }
}

/** Whether a value of `--publish` has an address in 127.0.0.0/8. Podman converts the mapped IPv6 form to IPv4. */
function isOnLoopback(value: string): bool {
  if (!value.startsWith("[")) return value.startsWith("127.");
  const address = value.substring(1, value.indexOf("]"));
  const normalized = readAddress(address);
  return address.includes(":127.") ||
    normalized.startsWith("::ffff:7f") && normalized.indexOf(":", 7) == "::ffff:7f00".length;
}
