import { exec, Host, Json, plainValue } from "../../plugin-pdk/assemblyscript/mod";
import { isSixth, isSubnet } from "./address";
import { Callers } from "./callers";
import { Port } from "./port";

/** Marks a table that nftables has for a port; its name follows. */
export const tableMark = "rule:nftables:";

/** The start of the comment that identifies a table's rules. A digest of the rules follows. */
const markStart = "rules-";

export enum TableState {
  Missing,
  /** The table has the rules for other callers. */
  Outdated,
  Current,
}

/**
 * The table of nftables that refuses whom a port is not open to.
 *
 * It comes before podman redirects published ports, and judges every packet, so that who is let in no more loses open connections too.
 * It refuses what other tables accept; what they refuse it cannot let in.
 */
export class Table {
  readonly name: string;
  private readonly lines: string[];
  /** Is in the table where it has these very rules. */
  private readonly mark: string;

  constructor(private readonly port: Port) {
    const name = tableOf(port.item.name);
    this.name = name;
    const callers = port.callers;
    const rules: string[] = callers === null ? [] : rulesOf(callers);
    const to = port.address.length > 0 ? `${familyOf(port.address)} daddr ${port.address} ` : "";
    const packets = `${to}${port.protocol} dport ${port.number}`;
    const mark = markStart + digest(packets + rules.join("\n"));
    this.mark = mark;
    this.lines = [
      // Made anew in one go: there is no moment without it.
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

  look(): TableState {
    const listed = exec(["nft", "list", "table", "inet", this.name]).stdout.replaceAll('"', "");
    if (listed.includes(`comment ${this.mark}`)) return TableState.Current;
    return listed.includes(`comment ${markStart}`) ? TableState.Outdated : TableState.Missing;
  }

  /** Returns the command that makes it. */
  get command(): string[] {
    const words: string[] = [];
    for (let i = 0; i < this.lines.length; i++) words.push(this.lines[i].trim());
    return ["nft", words.join(" ")];
  }

  /** Returns what the systemd plugin is told of the unit that makes it, at a boot before there is a network. */
  unitOn(host: Host): Json {
    const item = this.port.item;
    const text = [
      "[Unit]",
      `Description=${
        plainValue(
          `Who may connect to ${this.port.protocol} port ${this.port.number}, ${item.id} of ${item.service}`,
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
    return unitPlace(item.name, host).setText("text", text.join("\n"));
  }
}

/** Returns where the systemd plugin finds the unit that makes a table. */
export function unitPlace(item: string, host: Host): Json {
  return Json.object().setText("path", `${host.units}/${item}.service`).setText("enabling", "link")
    .set("owns", Json.texts([tableMark + tableOf(item)]));
}

/** Returns the name of an item's table: there can be no backslash in it. */
export function tableOf(item: string): string {
  return item.split("\\").join("/");
}

/** What only passes through this host, and answers to what it has asked, is none of the port's. */
const others = [
  "iifname lo accept;",
  "fib daddr type unicast accept;",
  "ct direction reply accept;",
];

/** Containers on this host: those of other hosts come with their host's address. */
const containers = ["iifname podman* accept;", "iifname cni-podman* accept;"];

/** Returns the rules that let callers in. Hosts are in sets, which cost the same for one and for a thousand. */
function rulesOf(callers: Callers): string[] {
  let rules = others.concat(callers.hasContainers ? containers : []);
  const hosts: string[][] = [[], []];
  for (let i = 0; i < callers.addresses.length; i++) {
    const address = callers.addresses[i];
    if (isSubnet(address)) rules.push(`${familyOf(address)} saddr ${address} accept;`);
    else hosts[isSixth(address) ? 1 : 0].push(address);
  }
  for (let i = 0; i < hosts.length; i++) {
    if (hosts[i].length == 0) continue;
    rules.push(`${familyOf(hosts[i][0])} saddr { ${hosts[i].join(", ")} } accept;`);
  }
  return rules;
}

function familyOf(address: string): string {
  return isSixth(address) ? "ip6" : "ip";
}

/** Returns a short digest (FNV-1a) by which a text is known again. */
function digest(text: string): string {
  let hash: u32 = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = (hash ^ (text.charCodeAt(i) as u32)) * 0x01000193;
  return hash.toString(16).padStart(8, "0");
}
