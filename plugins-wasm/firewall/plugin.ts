/**
 * The firewall plugin enforces `open_to` for the tcp plugin. An nftables table blocks clients that are not listed, and
 * listed clients are allowed in firewalld or ufw if either is active. The items are claimed ports that have or had
 * `open_to`.
 */
import {
  Answer,
  callPlugin,
  Item,
  Json,
  Plugin,
  readFile,
  Request,
  serve,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { noPacketFilter } from "../_shared/packet_filter";
import { noSuchPath, probe } from "../_shared/probe";
import { Firewalld } from "./firewalld";
import { AdminRules } from "./admin_rules";
import { ForwardRules } from "./forward_rules";
import { Port } from "./port";
import { Table, tableMark, tableOf, TableState, unitLocation } from "./table";
import { Ufw } from "./ufw";

class Firewall extends Plugin {
  describe(): string {
    return "Enforces the open_to property of ports";
  }

  /** Finds tables that are missing from `nft list tables`, as after `nft flush ruleset`. */
  override checkDrift(resources: string[], output: string): string[] {
    const present = new Set<string>();
    const lines = output.split("\n");
    for (let i = 0; i < lines.length; i++) {
      const line = lines[i].trim();
      present.add(tableMark + line.slice(line.lastIndexOf(" ") + 1));
    }
    const lost: string[] = [];
    for (let i = 0; i < resources.length; i++) {
      if (!present.has(resources[i])) lost.push(resources[i]);
    }
    return lost;
  }

  override reconcile(request: Request): Answer[] {
    const firewalls = new PortFirewalls(request);
    firewalls.change();
    return firewalls.report();
  }

  override observe(request: Request): Answer[] {
    const firewalls = new PortFirewalls(request);
    firewalls.callSystemd("observe");
    return firewalls.report();
  }

  override remove(request: Request): Answer[] {
    new PortFirewalls(request).change();
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      answers.push(new Answer(request.items[i].id).phase("absent").owned([]));
    }
    return answers;
  }
}

/** The firewall state of a call's ports. The constructor observes the host, and `change()` appends the steps. */
class PortFirewalls {
  private ports: Port[] = [];
  private readonly firewalld: Firewalld;
  private readonly ufw: Ufw;
  private readonly adminRules: AdminRules = new AdminRules();
  private readonly forwardRules: ForwardRules = new ForwardRules();
  /** The desired nftables table of each port that has an `open_to` allowlist, by item id. */
  private readonly tables: Map<string, Table> = new Map();
  /** Ids of ports whose tables are up to date. */
  private readonly upToDate: Set<string> = new Set();
  /** Ids of ports whose tables exist but have outdated rules. */
  private readonly outdated: Set<string> = new Set();
  /** Ids of unrestricted ports that still have a leftover table or unit. */
  private readonly former: Set<string> = new Set();
  /** The systemd plugin's answers for the units that load the tables, by item id. */
  private readonly systemdAnswers: Map<string, Json> = new Map();

  constructor(private readonly request: Request) {
    const items = request.items;
    const ports: Port[] = [];
    for (let i = 0; i < items.length; i++) {
      ports.push(
        new Port(items[i], request.host, request.verb == "remove" || items[i].want == "absent"),
      );
    }
    this.ports = ports;
    this.firewalld = new Firewalld(request, ports);
    this.ufw = new Ufw(request, ports);
    let hasCallers = false;
    for (let i = 0; i < ports.length; i++) {
      this.observePort(ports[i]);
      hasCallers = hasCallers || ports[i].clients !== null;
    }
    const isManaged = this.firewalld.isActive || this.ufw.isEnabled;
    if (hasCallers && !isManaged && request.host.mode == "system") this.adminRules.load();
    if (request.host.mode == "system" && (this.ufw.isEnabled || this.adminRules.iptablesDrops)) {
      this.forwardRules.load(ports);
    }
  }

  private get hasUnits(): bool {
    return this.request.host.systemd == "system";
  }

  private observePort(port: Port): void {
    const id = port.item.id;
    const name = port.item.name;
    if (this.request.host.mode != "system") return;
    if (port.isRestricted) {
      const table = new Table(port);
      this.tables.set(id, table);
      const state = table.observe();
      if (state == TableState.Current) this.upToDate.add(id);
      if (state == TableState.Outdated) this.outdated.add(id);
    } else if (port.item.owns(tableMark + tableOf(name))) {
      const hasUnit = this.hasUnits &&
        readFile(`${this.request.host.units}/${name}.service`) !== null;
      const hasTable =
        probe(["nft", "list", "table", "inet", tableOf(name)], noSuchPath.concat(noPacketFilter))
          .isOk;
      if (hasUnit || hasTable) this.former.add(id);
    }
  }

  /** Appends the steps that update the tables and the host's firewall. */
  change(): void {
    if (this.request.host.mode != "system") return;
    this.callSystemd("reconcile");
    for (let i = 0; i < this.ports.length; i++) {
      const port = this.ports[i];
      if (!this.hasUnits && this.tables.has(port.item.id)) this.createTable(port);
      if (this.former.has(port.item.id)) this.removeTable(port.item);
      this.firewalld.change(port);
      this.ufw.change(port);
    }
  }

  /** Calls the systemd plugin for the units that load the tables, both now and at each boot. */
  callSystemd(verb: string): void {
    const given: Json[] = [];
    for (let i = 0; i < this.ports.length; i++) {
      const id = this.ports[i].item.id;
      if (!this.hasUnits || !this.tables.has(id)) continue;
      const properties = Json.object()
        .set("unit", this.tables.get(id).unitOn(this.request.host))
        .set("unwell", Json.boolean(!this.upToDate.has(id)));
      given.push(
        Json.object().setText("id", id).setText("want", "running").set("properties", properties),
      );
    }
    if (given.length == 0) return;
    const answers = callPlugin("systemd", verb, given).at("items").asList();
    for (let i = 0; i < answers.length; i++) {
      this.systemdAnswers.set(answers[i].at("id").asText(), answers[i]);
    }
  }

  private createTable(port: Port): void {
    const item = port.item;
    const table = this.tables.get(item.id);
    if (this.upToDate.has(item.id)) return;
    new Step(
      `make table ${table.name}`,
      item.id,
      `block clients that are not in open_to of ${item.id}`,
    )
      .owning(tableMark + table.name).exec(table.command);
  }

  private removeTable(item: Item): void {
    const table = tableOf(item.name);
    const step = new Step(`remove table ${table}`, item.id, `stop blocking clients of ${item.id}`);
    if (this.hasUnits) {
      const properties = Json.object().set("unit", unitLocation(item.name, this.request.host));
      const given = Json.object().setText("id", item.id).setText("want", "absent")
        .set("properties", properties);
      const answers = callPlugin("systemd", "remove", [given]).at("items").asList();
      step.needingAll(answers[0].objectOr("data").textsOr("steps", []));
    }
    step.gated("stop").exec(["nft", "delete", "table", "inet", table], [1]);
  }

  report(): Answer[] {
    const answers: Answer[] = [];
    for (let i = 0; i < this.ports.length; i++) answers.push(this.reportPort(this.ports[i]));
    return answers;
  }

  private reportPort(port: Port): Answer {
    const id = port.item.id;
    const answer = new Answer(id);
    if (this.request.host.mode != "system") this.reportRootCommands(port, answer);
    else this.reportRules(port, answer);
    return answer.owned(
      this.tableOwnedBy(port).concat(this.firewalld.ownedBy(port)).concat(this.ufw.ownedBy(port)),
    );
  }

  /**
   * Reports the commands that root must run, because an agent in user mode can neither read nor change firewall rules.
   */
  private reportRootCommands(port: Port, answer: Answer): void {
    const commands: string[][] = port.isRestricted ? [new Table(port).command] : [];
    const all = commands.concat(this.firewalld.commandsFor(port)).concat(
      this.ufw.commandsFor(port),
    );
    if (all.length == 0) {
      answer.phase("ready");
      return;
    }
    const lines: string[] = [];
    for (let i = 0; i < all.length; i++) lines.push(formatCommand(all[i]));
    const why = port.isRestricted ? "block clients" : "open the port in the host's firewall";
    answer.phase("degraded", `only root can ${why}`).fix(`As root: ${lines.join("; ")}`);
  }

  private reportRules(port: Port, answer: Answer): void {
    const id = port.item.id;
    const systemdAnswer = this.systemdAnswers.has(id) ? this.systemdAnswers.get(id) : Json.object();
    const phase = systemdAnswer.textOr("phase", "ready");
    const callers = port.clients;
    if (phase != "ready") answer.phase(phase, systemdAnswer.textOr("why", ""));
    else if (this.outdated.has(id)) answer.phase("pending", "its firewall rules are being updated");
    else if (port.isRestricted && !this.upToDate.has(id)) {
      answer.phase("failed", "its rules are missing from nftables")
        .fix(
          "Find the program or script that removes the rules; the agent restores them automatically",
        );
    } else if (callers !== null && callers.hostsWithoutAddress.length > 0) {
      const host = callers.hostsWithoutAddress[0];
      answer.phase(
        "degraded",
        `host "${host}" is blocked, because its address is a DNS name and not an IP address`,
      )
        .fix(`Add the address of host "${host}" to open_to`);
    } else if (!this.forwardRules.report(port, answer)) this.adminRules.report(port, answer);
  }

  /** Returns the resources that the port owns for its nftables table. */
  private tableOwnedBy(port: Port): string[] {
    const id = port.item.id;
    const owned = port.item.owned;
    if (this.systemdAnswers.has(id)) return this.systemdAnswers.get(id).textsOr("owned", []);
    if (this.upToDate.has(id)) return [tableMark + tableOf(port.item.name)];
    const there: string[] = [];
    for (let i = 0; this.former.has(id) && i < owned.length; i++) {
      const isOfTable = owned[i].startsWith("unit:") || owned[i].startsWith("file:") ||
        owned[i].startsWith(tableMark);
      if (isOfTable) there.push(owned[i]);
    }
    return there;
  }
}

/** Formats a command for a shell. No argument may contain a single quote. */
function formatCommand(argv: string[]): string {
  const words: string[] = [];
  for (let i = 0; i < argv.length; i++) {
    words.push(argv[i].includes(" ") ? `'${argv[i]}'` : argv[i]);
  }
  return words.join(" ");
}

export function call(): i32 {
  return serve(new Firewall());
}
