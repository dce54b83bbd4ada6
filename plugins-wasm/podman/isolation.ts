/**
 * Isolates a network as Docker does: the host routes only replies and published ports to its bridge.
 *
 * Root's networks get an nftables table, because podman's option `isolate` cannot be added to an existing network, and
 * does not stop containers of networks without the option. A rootless network can have only that option.
 */
import { Answer, Host, Item, Json, Step } from "../../plugin-pdk/assemblyscript/mod";
import { fnvHash } from "../_shared/inline_files";
import { noPacketFilter } from "../_shared/packet_filter";
import { includesAny, noSuchPath, probe } from "../_shared/probe";
import { quoteAll } from "../_shared/unit_syntax";
import { networksOf } from "./network";

/** The firewall plugin detects the loss of a table with this resource prefix. */
const tablePrefix = "rule:nftables:";

/** Marks a rootless network that was created with the option. */
const optionMarker = "other:network isolated";

/** `isolate NETWORK TABLE` */
const isolating =
  'command -v nft > /dev/null || exit 0; bridge=$(podman network inspect --format "{{.NetworkInterface}}" "$1"); nft "add table inet $2; delete table inet $2; table inet $2 { chain forward { type filter hook forward priority -10; ct state established,related accept; ct status dnat accept; oifname $bridge iifname != $bridge drop; }; }"';

function isIsolated(properties: Json): bool {
  return properties.booleanOr("isolated", false);
}

function tableOf(network: string): string {
  return `khutulun.isolated.n${fnvHash(network)}`;
}

function isolateCommand(network: string): string[] {
  return ["sh", "-ec", isolating, "isolate", network, tableOf(network)];
}

/** Returns the `[Service]` lines that isolate an item's networks at boot, without the agent. */
export function isolationLines(item: Item, host: Host): string {
  const networks = networksOf(item.relations);
  let lines = "";
  for (let i = 0; host.systemd == "system" && i < networks.length; i++) {
    if (!isIsolated(networks[i].other.at("properties"))) continue;
    const name = networks[i].other.at("attributes").textOr("network_name", "");
    const unlessLoaded = [
      "sh",
      "-c",
      'nft list table inet "$0" > /dev/null 2>&1 || exec "$@"',
      tableOf(name),
    ];
    lines += `ExecStartPre=-${quoteAll(unlessLoaded.concat(isolateCommand(name)))}\n`;
  }
  return lines;
}

export class Isolation {
  private readonly isWanted: bool;
  private readonly isRootless: bool;
  private isLoaded: bool = false;
  private hasNftables: bool = true;
  /** The item's tables that exist, but are no longer wanted. */
  private readonly obsolete: string[] = [];

  constructor(private readonly item: Item, host: Host, private readonly network: string) {
    this.isWanted = item.want != "absent" && isIsolated(item.properties);
    this.isRootless = host.systemd != "system";
  }

  /** Reads the host, so it must be called before the first step. */
  observe(): void {
    const wanted = this.needsTable ? tableOf(this.network) : "";
    if (wanted != "") this.isLoaded = this.exists(wanted);
    const owned = this.ownedTables();
    for (let i = 0; i < owned.length; i++) {
      if (owned[i] != wanted && this.exists(owned[i])) this.obsolete.push(owned[i]);
    }
  }

  /** Returns the options for the step that creates the network, and records them in that step. */
  optionsFor(creation: Step): string[] {
    // Netavark 2 isolates a network without the option, even from the published ports of other networks, and even after an upgrade.
    if (!this.isWanted || !this.isRootless) return ["--opt=isolate=false"];
    creation.owning(optionMarker);
    return ["--opt=isolate=true"];
  }

  /** Appends the steps. `creation` has the key of the step that creates the network, whose bridge may get another name. */
  change(creation: string[]): void {
    for (let i = 0; i < this.obsolete.length; i++) {
      this.removal(this.obsolete[i]).exec(removeCommand(this.obsolete[i]));
    }
    if (!this.needsTable || !this.hasNftables || this.isLoaded && creation.length == 0) return;
    new Step(
      `isolate ${this.network}`,
      this.item.id,
      `isolate the network "${this.network}" from other networks`,
    )
      .owning(tablePrefix + tableOf(this.network)).needingAll(creation).exec(
        isolateCommand(this.network),
      );
  }

  /** Appends the steps that remove the tables after the network's containers have stopped. */
  remove(): void {
    const owned = this.ownedTables();
    for (let i = 0; i < owned.length; i++) {
      this.removal(owned[i]).gated("stop").sole(tablePrefix + owned[i]).exec(
        removeCommand(owned[i]),
      );
    }
  }

  /** Adds a warning if the network is not as isolated as the template says, and returns the owned resources. */
  report(answer: Answer): string[] {
    const hasOption = this.item.owns(optionMarker);
    const notices: string[] = [];
    if (this.needsTable && !this.hasNftables) {
      notices.push(
        "The network is not isolated, because the host has no working nft command. Install nftables, and deploy again",
      );
    } else if (this.isRootless && this.isWanted != hasOption) {
      notices.push(
        `The network is ${
          hasOption ? "still" : "not"
        } isolated, because rootless podman cannot change a network. Rename the network, and deploy again`,
      );
    }
    if (notices.length > 0 || this.item.attributes.has("notices")) {
      answer.attribute("notices", Json.texts(notices));
    }
    const owned: string[] = hasOption ? [optionMarker] : [];
    if (this.needsTable && this.hasNftables) owned.push(tablePrefix + tableOf(this.network));
    return owned.concat(this.obsolete.map((each: string) => tablePrefix + each));
  }

  private get needsTable(): bool {
    return this.isWanted && !this.isRootless;
  }

  private exists(table: string): bool {
    const found = probe(["nft", "list", "table", "inet", table], noSuchPath.concat(noPacketFilter));
    this.hasNftables = found.failure == "" && !includesAny(found.stderr, noPacketFilter);
    return found.isOk;
  }

  private ownedTables(): string[] {
    return this.item.owned.filter((each: string) => each.startsWith(tablePrefix))
      .map((each: string) => each.substring(tablePrefix.length));
  }

  private removal(table: string): Step {
    return new Step(
      `remove table ${table}`,
      this.item.id,
      `remove the isolation of ${this.item.id}`,
    );
  }
}

function removeCommand(table: string): string[] {
  return ["nft", `add table inet ${table}; delete table inet ${table}`];
}
