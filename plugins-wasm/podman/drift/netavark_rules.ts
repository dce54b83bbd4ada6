/** The NAT rules that podman's network backend, netavark, adds for root's containers. A firewall's start or reload removes the rules. */
import { Drift, listDirectory, readFile } from "../../../plugin-pdk/assemblyscript/mod";
import { noPacketFilter } from "../../_shared/packet_filter";
import { noSuchPath, probe } from "../../_shared/probe";
import { parseIptablesRules, parseNftablesRules, PortRule } from "./port_rules";
import { Attachment, RunningContainer } from "./running_containers";

const folder = "/run/containers/networks";
const driverPath = `${folder}/firewall/firewall-driver`;
const listNat = ["iptables", "-w", "-t", "nat", "-S"];
const listTable = ["nft", "--handle", "list table inet netavark"];

export class NetavarkRules {
  /** Only `nftables` and `iptables` are checked for missing rules. */
  driver: string;
  /** The rules of both drivers, because netavark leaves the rules of its former driver. */
  portRules: PortRule[] = [];
  /** The listing of the current driver. */
  private listed: string = "";

  constructor() {
    this.driver = readDriver();
    if (this.driver != "") this.list();
  }

  private list(): void {
    const driver = this.driver;
    const table = probe(listTable, noSuchPath.concat(driver == "nftables" ? [] : noPacketFilter));
    const nat = probe(listNat, noPacketFilter);
    this.portRules = parseNftablesRules(table.stdout).concat(parseIptablesRules(nat.stdout));
    this.listed = driver == "nftables" ? table.stdout : nat.stdout;
    if (driver == "iptables" && !nat.isOk) this.driver = "";
  }

  /** One chain costs a third of the table, and its handles change if the table is replaced. */
  watch(drift: Drift): void {
    drift.watchFile(driverPath);
    if (this.driver == "iptables") drift.watchCommand(listNat);
    if (this.driver != "nftables") return;
    drift.watchCommand(["nft", "--handle", "list chain inet netavark POSTROUTING"]);
  }

  lacksRules(container: RunningContainer): bool {
    return this.lacksPorts(container) || this.lostSubnets(container).length > 0;
  }

  /** Returns the containers to reload. One container restores the rules of its networks for all other containers. */
  toReload(affected: RunningContainer[]): RunningContainer[] {
    const chosen: RunningContainer[] = [];
    let restored: string[] = [];
    for (let i = 0; i < affected.length; i++) {
      if (!this.lacksPorts(affected[i])) continue;
      chosen.push(affected[i]);
      restored = restored.concat(this.lostSubnets(affected[i]));
    }
    for (let i = 0; i < affected.length; i++) {
      const subnets = this.lostSubnets(affected[i]);
      for (let n = 0; n < subnets.length; n++) {
        if (restored.includes(subnets[n])) continue;
        chosen.push(affected[i]);
        restored = restored.concat(subnets);
      }
    }
    return chosen;
  }

  /** Netavark adds no rule for a subnet whose chain exists, as after `nft flush table`. Returns the commands that delete such chains. */
  deleteChainCommands(containers: RunningContainer[]): string[][] {
    let subnets: string[] = [];
    for (let i = 0; i < containers.length; i++) {
      subnets = subnets.concat(this.lostSubnets(containers[i]));
    }
    const commands: string[][] = [];
    const chains = this.listed.split("\tchain ");
    for (let i = 1; i < chains.length; i++) {
      const chain = chains[i].substring(0, chains[i].indexOf(" "));
      // For example, `nv_2f259bab_10_88_0_0_nm16`.
      const subnet = chain.split("_").slice(2).join(".").replace(".nm", "/");
      if (!subnets.includes(subnet)) continue;
      commands.push(["nft", "delete", "chain", "inet", "netavark", chain]);
    }
    return commands;
  }

  private lostSubnets(container: RunningContainer): string[] {
    const routed = this.routed(container);
    const lost: string[] = [];
    for (let i = 0; i < routed.length; i++) {
      const subnet = routed[i].subnet;
      const hasRule = this.listed.includes(`saddr ${subnet} jump nv_`) ||
        this.listed.includes(`-A POSTROUTING -s ${subnet} -j NETAVARK-`);
      if (!hasRule) lost.push(subnet);
    }
    return lost;
  }

  private lacksPorts(container: RunningContainer): bool {
    const routed = this.routed(container);
    for (let i = 0; container.publishesPorts && i < routed.length; i++) {
      const address = routed[i].address;
      const hasRule = this.listed.includes(` to ${address}:`) ||
        this.listed.includes(` --to-destination ${address}:`);
      if (!hasRule) return true;
    }
    return false;
  }

  private routed(container: RunningContainer): Attachment[] {
    if (this.driver != "nftables" && this.driver != "iptables") return [];
    return container.attachments.filter((each: Attachment) => each.isRouted);
  }
}

/** Older versions of netavark record no driver, and use iptables. The backend CNI has no `ipam.db`. */
function readDriver(): string {
  const file = readFile(driverPath);
  if (file !== null) return file.text.trim();
  const names = listDirectory(folder);
  return names !== null && names.includes("ipam.db") ? "iptables" : "";
}
