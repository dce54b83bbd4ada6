import { Host, Json, plainValue } from "../../plugin-pdk/assemblyscript/mod";
import { noSuchPath, probe } from "../_shared/probe";
import { slotOf } from "../_shared/slot";
import { isIpv6, isSubnet } from "../_shared/address";
import { AllowedClients } from "./allowed_clients";
import { Port } from "./port";

/** Resource prefix for a port's nftables table. */
export const tableMark = "rule:nftables:";

/** The start of the comment that identifies a table's rules. A digest of the rules follows. */
const markStart = "rules-";

export enum TableState {
  Missing,
  /** The table exists, but allows a different set of clients. */
  Outdated,
  Current,
}

/**
 * The nftables table that blocks clients which are not in a port's `open_to`.
 *
 * The table runs before podman redirects published ports. It checks every packet, so a client that loses access also
 * loses its open connections. It can block packets that other tables accept, but cannot admit packets that they block.
 */
export class Table {
  readonly name: string;
  private readonly lines: string[];
  /** A rule comment with a digest of the rules, which shows whether the loaded table is up to date. */
  private readonly mark: string;

  constructor(private readonly port: Port) {
    const name = tableOf(port.item.name);
    this.name = name;
    const callers = port.clients;
    const rules: string[] = callers === null ? [] : rulesOf(callers);
    const to = port.address.length > 0 ? `${familyOf(port.address)} daddr ${port.address} ` : "";
    const packets = `${to}${port.protocol} dport ${port.number}`;
    const mark = markStart + digest(packets + rules.join("\n"));
    this.mark = mark;
    this.lines = [
      // Replace the table in one transaction, so that the port is never unprotected.
      `add table inet ${name};`,
      `delete table inet ${name};`,
      `table inet ${name} {`,
      `  chain input { type filter hook prerouting priority -150; ${packets} jump callers; };`,
      "  chain callers {",
    ];
    for (let i = 0; i < rules.length; i++) this.lines.push(`    ${rules[i]}`);
    const reject = port.protocol == "tcp" ? "reject with tcp reset" : "reject";
    this.lines.push(`    ${reject} comment ${mark};`);
    this.lines.push("  };");
    this.lines.push("}");
  }

  observe(): TableState {
    const listed = probe(["nft", "list", "table", "inet", this.name], noSuchPath).stdout.replaceAll(
      '"',
      "",
    );
    if (listed.includes(`comment ${this.mark}`)) return TableState.Current;
    return listed.includes(`comment ${markStart}`) ? TableState.Outdated : TableState.Missing;
  }

  /** The command that creates or replaces the table. */
  get command(): string[] {
    const words: string[] = [];
    for (let i = 0; i < this.lines.length; i++) words.push(this.lines[i].trim());
    return ["nft", words.join(" ")];
  }

  /** Returns the definition of the unit that loads the table at boot, before the network is up. */
  unitOn(host: Host): Json {
    const item = this.port.item;
    const text = [
      "[Unit]",
      `Description=${
        plainValue(
          `Who may connect to ${this.port.protocol} port ${this.port.number}, ${
            slotOf(item)
          } of ${item.service}`,
        )
      }`,
      "DefaultDependencies=no",
      "Wants=network-pre.target",
      "Before=network-pre.target sysinit.target",
      "# That service removes all rules when it starts, stops or reloads.",
      "After=nftables.service",
      "PartOf=nftables.service",
      "ReloadPropagatedFrom=nftables.service",
      "",
      "[Service]",
      "Type=oneshot",
      "RemainAfterExit=yes",
      `ExecStart=/usr/sbin/nft "\\\n${this.lines.join(" \\\n")}"`,
      "ExecReload=systemctl --no-block restart %n",
      "",
      "[Install]",
      "WantedBy=sysinit.target",
      "",
    ];
    return unitLocation(item.name, host).setText("text", text.join("\n"));
  }
}

/** Returns the path and resources of a table's unit, for the systemd plugin. */
export function unitLocation(item: string, host: Host): Json {
  return Json.object().setText("path", `${host.units}/${item}.service`).setText("enabling", "link")
    .set("owns", Json.texts([tableMark + tableOf(item)]));
}

/** Returns the name of an item's table. nftables does not allow backslashes in names. */
export function tableOf(item: string): string {
  return item.split("\\").join("/");
}

/** Rules that always accept loopback traffic, forwarded traffic and replies to outgoing connections. */
const alwaysAccepted = [
  "iifname lo accept;",
  "fib daddr type unicast accept;",
  "ct direction reply accept;",
];

/** Rules that accept local containers. Containers on other hosts connect from their host's address. */
const containers = ["iifname podman* accept;", "iifname cni-podman* accept;"];

/**
 * Returns the accept rules. Single addresses go into a set, so the cost per packet does not grow with the number of
 * hosts.
 */
function rulesOf(callers: AllowedClients): string[] {
  let rules = alwaysAccepted.concat(callers.hasContainers ? containers : []);
  const hosts: string[][] = [[], []];
  for (let i = 0; i < callers.addresses.length; i++) {
    const address = callers.addresses[i];
    if (isSubnet(address)) rules.push(`${familyOf(address)} saddr ${address} accept;`);
    else hosts[isIpv6(address) ? 1 : 0].push(address);
  }
  for (let i = 0; i < hosts.length; i++) {
    if (hosts[i].length == 0) continue;
    rules.push(`${familyOf(hosts[i][0])} saddr { ${hosts[i].join(", ")} } accept;`);
  }
  return rules;
}

function familyOf(address: string): string {
  return isIpv6(address) ? "ip6" : "ip";
}

/** Returns a 32-bit FNV-1a hash as 8 hex digits. */
function digest(text: string): string {
  let hash: u32 = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = (hash ^ (text.charCodeAt(i) as u32)) * 0x01000193;
  return hash.toString(16).padStart(8, "0");
}
