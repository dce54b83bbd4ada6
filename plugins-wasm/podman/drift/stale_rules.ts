/**
 * Finds the port rules that netavark has left behind, after a failed teardown or a change of its firewall driver. Such a rule keeps
 * a removed port open, because a later container gets the same address.
 *
 * A rule does not name its container, so its target address decides:
 * - Khutulun's running container: stale if the container does not publish the port, or if the current driver has the same rule.
 * - Any other container, including a job: never stale.
 * - No container: stale if the address is on one of Khutulun's networks, or if Khutulun's container publishes the host's port.
 */
import { Drift, Json } from "../../../plugin-pdk/assemblyscript/mod";
import { NetavarkRules } from "./netavark_rules";
import { deleteRuleCommands, PortRule } from "./port_rules";
import { readAllAddresses, readRunningContainers, RunningContainer } from "./running_containers";

export function checkStaleRules(
  drift: Drift,
  rules: NetavarkRules,
  containers: RunningContainer[],
  owners: Json[],
): void {
  const suspected = findStaleRules(rules, containers);
  if (suspected.size == 0) return;
  // A container may have restarted with other ports during the check, so a second check must confirm each rule.
  const current = readRunningContainers(owners);
  const found = findStaleRules(new NetavarkRules(), current).values();
  const confirmed: PortRule[] = [];
  const units = new Set<string>();
  for (let i = 0; i < found.length; i++) {
    if (!suspected.has(found[i].rule.id)) continue;
    confirmed.push(found[i].rule);
    units.add(found[i].container.owner.unit);
  }
  drift.fault(
    "stale-rules",
    "Podman has left obsolete port rules",
    "After a change of podman's firewall driver or a failed cleanup, the rules can keep a removed port open",
    "The agent repairs this by itself. If the fault remains, reboot the host",
    units.values(),
    deleteRuleCommands(confirmed),
  );
}

class StaleRule {
  /** @param container The affected container. */
  constructor(readonly rule: PortRule, readonly container: RunningContainer) {}
}

/** Returns the stale rules by id. */
function findStaleRules(
  netavark: NetavarkRules,
  containers: RunningContainer[],
): Map<string, StaleRule> {
  const rules = netavark.portRules;
  const index = new ContainerIndex(containers);
  const ofDriver = keysOfDriver(rules, netavark.driver);
  const stale = new Map<string, StaleRule>();
  let usedAddresses: string[] | null = null;
  for (let i = 0; i < rules.length; i++) {
    const rule = rules[i];
    let affected: RunningContainer | null = null;
    if (index.byAddress.has(rule.address)) {
      const isReplaced = rule.driver != netavark.driver && rule.isAmong(ofDriver);
      if (rule.isAmong(index.published) && !isReplaced) continue;
      affected = index.byAddress.get(rule.address);
    } else {
      affected = index.neighbourOf(rule);
      if (affected === null) continue;
      if (usedAddresses === null) usedAddresses = readAllAddresses();
      if (usedAddresses.includes(rule.address)) continue;
    }
    stale.set(rule.id, new StaleRule(rule, affected));
  }
  return stale;
}

function keysOfDriver(rules: PortRule[], driver: string): Set<string> {
  const keys = new Set<string>();
  for (let i = 0; i < rules.length; i++) {
    const redirects = rules[i].redirects;
    for (let n = 0; rules[i].driver == driver && n < redirects.length; n++) {
      keys.add(redirects[n].keyFor(rules[i].address));
    }
  }
  return keys;
}

class ContainerIndex {
  readonly byAddress: Map<string, RunningContainer> = new Map();
  /** The keys of the redirections that the containers publish. */
  readonly published: Set<string> = new Set();
  private readonly byHostPort: Map<string, RunningContainer> = new Map();

  constructor(private readonly containers: RunningContainer[]) {
    for (let i = 0; i < containers.length; i++) {
      const attachments = containers[i].attachments;
      for (let n = 0; n < attachments.length; n++) this.add(containers[i], attachments[n].address);
    }
  }

  /** Returns a container that publishes a port of the rule, or that is on Khutulun's network of the rule's address. */
  neighbourOf(rule: PortRule): RunningContainer | null {
    for (let i = 0; i < rule.redirects.length; i++) {
      const hostPort = rule.redirects[i].hostPort;
      if (this.byHostPort.has(hostPort)) return this.byHostPort.get(hostPort);
    }
    for (let i = 0; i < this.containers.length; i++) {
      const attachments = this.containers[i].attachments;
      for (let n = 0; n < attachments.length; n++) {
        const isManaged = attachments[n].network.startsWith("khutulun.");
        if (isManaged && attachments[n].hasInSubnet(rule.address)) return this.containers[i];
      }
    }
    return null;
  }

  private add(container: RunningContainer, address: string): void {
    this.byAddress.set(address, container);
    for (let i = 0; i < container.redirects.length; i++) {
      this.published.add(container.redirects[i].keyFor(address));
      this.byHostPort.set(container.redirects[i].hostPort, container);
    }
  }
}
