/** Checks the iptables rules of `Forwarding` and `LoopbackGuard`: they must exist, and packets must reach them. */
import { Drift } from "../../../plugin-pdk/assemblyscript/mod";
import { listIptables } from "../../_shared/packet_filter";
import { FilterRules, Packet } from "../filter_rules";
import { forwardingPrefix, openedPortsIn } from "../forwarding";
import { isLoopbackRule } from "../loopback_guard";
import { RunningContainer } from "./running_containers";

export function checkForwarding(
  drift: Drift,
  containers: RunningContainer[],
  resources: string[],
): void {
  drift.watchCommand(["iptables", "-w", "-S"]);
  const listed = listIptables("iptables");
  for (let i = 0; i < resources.length; i++) {
    if (!isLoopbackRule(resources[i])) continue;
    const name = resources[i].substring(forwardingPrefix.length);
    if (!listed.includes(`"${name} `)) drift.lose(resources[i]);
  }
  const rules = new FilterRules(listed);
  if (!rules.deniesByDefault("FORWARD") && !rules.deniesByDefault("INPUT")) return;
  const queries = new Denial(rules, "INPUT");
  const forwarded = new Denial(rules, "FORWARD");
  const lines = listed.split("\n");
  for (let i = 0; i < containers.length; i++) {
    const each = containers[i];
    if (!each.isOnBridge || !each.owner.isMarkedRunning) continue;
    const own: string[] = [];
    const comment = `"${each.name} `;
    for (let n = 0; n < lines.length; n++) if (lines[n].includes(comment)) own.push(lines[n]);
    if (!hasBothChains(own)) drift.lose(each.owner.unit);
    if (each.hasDns) queries.check(each, new Packet(true, "udp", "53"));
    if (!each.isRouted) continue;
    forwarded.check(each, new Packet(true, "", ""));
    const ports = openedPortsIn(own);
    for (let n = 0; n < ports.length; n++) {
      forwarded.check(each, new Packet(false, ports[n].protocol, ports[n].number));
    }
  }
  queries.report(drift, "the DNS queries of containers", "incoming");
  forwarded.report(drift, "the traffic of containers", "routed");
}

function hasBothChains(rules: string[]): bool {
  return rules.some((each: string) => each.startsWith("-A FORWARD ")) &&
    rules.some((each: string) => each.startsWith("-A INPUT "));
}

/** The administrator's rule that denies all packets of a chain before they reach the appended rules. */
class Denial {
  private readonly units: string[] = [];
  private rule: string = "";

  constructor(private readonly rules: FilterRules, private readonly chain: string) {}

  check(container: RunningContainer, packet: Packet): void {
    const rule = this.rules.denyingRule(this.chain, packet);
    if (rule == "") return;
    this.rule = rule;
    if (!this.units.includes(container.owner.unit)) this.units.push(container.owner.unit);
  }

  /** @param direction The chain's name in ufw. */
  report(drift: Drift, traffic: string, direction: string): void {
    const command = this.rule.startsWith("-A ufw-reject-")
      ? `ufw default deny ${direction}`
      : `iptables -P ${this.chain} DROP && iptables ${this.rule.replace("-A ", "-D ")}`;
    drift.fault(
      `deny-${direction}`,
      `The firewall blocks ${traffic}`,
      `This iptables rule denies all packets, and precedes Khutulun's rules in the chain ${this.chain}: ${this.rule}`,
      `Deny by the chain's policy instead, also in the saved rules. Run there: ${command}`,
      this.units,
    );
  }
}
