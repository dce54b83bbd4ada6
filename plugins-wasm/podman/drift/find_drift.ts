/** The verb `checkDrift`: checks the packet path of all containers on the host. */
import { Drift, Host, Request } from "../../../plugin-pdk/assemblyscript/mod";
import { DnsServer } from "./dns_server";
import { checkForwarding } from "./forwarding_drift";
import { checkIpForward } from "./ip_forward";
import { checkNameServers } from "./name_servers";
import { NetavarkRules } from "./netavark_rules";
import { reloadCommands } from "./network_reload";
import { readRunningContainers, RunningContainer, unitsOf } from "./running_containers";
import { checkStaleRules } from "./stale_rules";

const reloadFix =
  "The agent repairs this by itself. If the fault remains, run there: podman network reload --all";

export function findPathDrift(request: Request): Drift {
  const host = request.host;
  const options = request.options;
  const owners = options.at("owners").asList();
  const drift = new Drift();
  const containers = readRunningContainers(owners);
  let found = new Losses(containers, host);
  // A container that has stopped during the check also lacks its rules, so a second check must confirm each loss.
  if (found.affected.length > 0) {
    found = new Losses(among(readRunningContainers(owners), found.affected), host);
  }
  found.server.watch(drift);
  // A reload would turn forwarding on.
  let mayReload = true;
  const rules = found.rules;
  if (rules !== null) {
    rules.watch(drift);
    mayReload = checkIpForward(drift, containers);
    checkForwarding(drift, containers, options.at("resources").asTexts());
    const known = options.has("memo") ? options.at("memo").asText() : null;
    checkNameServers(drift, containers, found.server, known);
    checkStaleRules(drift, rules, containers, owners);
    const chosen = rules.toReload(found.withoutRules);
    drift.fault(
      "rules",
      "Podman's firewall rules are missing",
      "Another program, such as nftables.service, has removed the rules for published ports and outgoing connections",
      mayReload ? reloadFix : forwardingFix,
      unitsOf(found.withoutRules),
      mayReload ? rules.deleteChainCommands(chosen).concat(reloadCommands(chosen, host)) : [],
    );
  }
  const reloads = reloadCommands(found.server.toReload(found.withoutDns), host);
  drift.fault(
    "dns",
    "Podman's DNS server does not serve its containers",
    found.server.isRunning
      ? "The files of aardvark-dns lack the containers' names"
      : "aardvark-dns is not running, so the containers resolve no names",
    mayReload ? reloadFix : forwardingFix,
    unitsOf(found.withoutDns),
    mayReload ? found.server.removeStalePidCommands().concat(reloads) : [],
  );
  return drift;
}

const forwardingFix = "Turn IP forwarding on. The agent then repairs this by itself";

/** The containers that have lost a part of their network. */
class Losses {
  /** `null` for rootless containers, whose rules are in a network namespace of their own. */
  readonly rules: NetavarkRules | null;
  readonly server: DnsServer;
  readonly withoutRules: RunningContainer[] = [];
  readonly withoutDns: RunningContainer[] = [];

  constructor(containers: RunningContainer[], host: Host) {
    const rules = host.systemd == "system" ? new NetavarkRules() : null;
    const server = new DnsServer(host);
    this.rules = rules;
    this.server = server;
    for (let i = 0; i < containers.length; i++) {
      if (rules !== null && rules.lacksRules(containers[i])) this.withoutRules.push(containers[i]);
      if (server.fails(containers[i])) this.withoutDns.push(containers[i]);
    }
  }

  get affected(): RunningContainer[] {
    return this.withoutRules.concat(this.withoutDns);
  }
}

function among(containers: RunningContainer[], others: RunningContainer[]): RunningContainer[] {
  const ids = others.map<string>((each: RunningContainer): string => each.id);
  const found: RunningContainer[] = [];
  for (let i = 0; i < containers.length; i++) {
    if (ids.includes(containers[i].id)) found.push(containers[i]);
  }
  return found;
}
