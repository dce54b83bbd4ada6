/**
 * The firewall plugin enforces `open_to` for the tcp plugin. An nftables table blocks clients that are not listed, and
 * listed clients are allowed in firewalld or ufw if either is active. The items are claimed ports that have or had
 * `open_to`.
 */
import {
  Answer,
  callPlugin,
  exec,
  Item,
  Json,
  Plugin,
  readFile,
  Request,
  serve,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { Firewalld } from "./firewalld";
import { OwnRules } from "./own_rules";
import { Port } from "./port";
import { Table, tableMark, tableOf, TableState, unitPlace } from "./table";
import { Ufw } from "./ufw";

class Firewall extends Plugin {
  describe(): string {
    return "Enforces the open_to property of ports";
  }

  override reconcile(request: Request): Answer[] {
    const visit = new Visit(request);
    visit.change();
    return visit.tell();
  }

  override observe(request: Request): Answer[] {
    const visit = new Visit(request);
    visit.askUnits("observe");
    return visit.tell();
  }

  override remove(request: Request): Answer[] {
    new Visit(request).change();
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      answers.push(new Answer(request.items[i].id).phase("absent").owned([]));
    }
    return answers;
  }
}

/** The firewall state of a call's ports. The constructor observes the host, and `change()` appends the steps. */
class Visit {
  private ports: Port[] = [];
  private readonly firewalld: Firewalld;
  private readonly ufw: Ufw;
  private readonly ownRules: OwnRules = new OwnRules();
  /** The desired tables of ports that restrict their clients, by item id. */
  private readonly tables: Map<string, Table> = new Map();
  /** Ids of ports whose tables are up to date. */
  private readonly guarded: Set<string> = new Set();
  /** Ids of ports whose tables exist but have outdated rules. */
  private readonly outdated: Set<string> = new Set();
  /** Ids of unrestricted ports that still have a leftover table or unit. */
  private readonly former: Set<string> = new Set();
  /** The systemd plugin's answers for the units that load the tables, by item id. */
  private readonly said: Map<string, Json> = new Map();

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
      this.look(ports[i]);
      hasCallers = hasCallers || ports[i].callers !== null;
    }
    const isManaged = this.firewalld.isActive || this.ufw.isEnabled;
    if (hasCallers && !isManaged && request.host.mode == "system") this.ownRules.look();
  }

  private get hasUnits(): bool {
    return this.request.host.systemd == "system";
  }

  private look(port: Port): void {
    const id = port.item.id;
    const name = port.item.name;
    if (this.request.host.mode != "system") return;
    if (port.refuses) {
      const table = new Table(port);
      this.tables.set(id, table);
      const state = table.look();
      if (state == TableState.Current) this.guarded.add(id);
      if (state == TableState.Outdated) this.outdated.add(id);
    } else if (port.item.owns(tableMark + tableOf(name))) {
      const hasUnit = this.hasUnits &&
        readFile(`${this.request.host.units}/${name}.service`) !== null;
      const hasTable = exec(["nft", "list", "table", "inet", tableOf(name)]).isOk;
      if (hasUnit || hasTable) this.former.add(id);
    }
  }

  /** Appends the steps that update the tables and the host's firewall. */
  change(): void {
    if (this.request.host.mode != "system") return;
    this.askUnits("reconcile");
    for (let i = 0; i < this.ports.length; i++) {
      const port = this.ports[i];
      if (!this.hasUnits && this.tables.has(port.item.id)) this.makeTable(port);
      if (this.former.has(port.item.id)) this.removeTable(port.item);
      this.firewalld.change(port);
      this.ufw.change(port);
    }
  }

  /** Calls the systemd plugin for the units that load the tables, both now and at each boot. */
  askUnits(verb: string): void {
    const given: Json[] = [];
    for (let i = 0; i < this.ports.length; i++) {
      const id = this.ports[i].item.id;
      if (!this.hasUnits || !this.tables.has(id)) continue;
      const properties = Json.object()
        .set("unit", this.tables.get(id).unitOn(this.request.host))
        .set("unwell", Json.boolean(!this.guarded.has(id)));
      given.push(
        Json.object().setText("id", id).setText("want", "running").set("properties", properties),
      );
    }
    if (given.length == 0) return;
    const answers = callPlugin("systemd", verb, given).at("items").asList();
    for (let i = 0; i < answers.length; i++) {
      this.said.set(answers[i].at("id").asText(), answers[i]);
    }
  }

  private makeTable(port: Port): void {
    const item = port.item;
    const table = this.tables.get(item.id);
    if (this.guarded.has(item.id)) return;
    new Step(`make table ${table.name}`, item.id, `block clients that are not in open_to of ${item.id}`)
      .owning(tableMark + table.name).exec(table.command);
  }

  private removeTable(item: Item): void {
    const table = tableOf(item.name);
    const step = new Step(`remove table ${table}`, item.id, `stop blocking clients of ${item.id}`);
    if (this.hasUnits) {
      const properties = Json.object().set("unit", unitPlace(item.name, this.request.host));
      const given = Json.object().setText("id", item.id).setText("want", "absent")
        .set("properties", properties);
      const answers = callPlugin("systemd", "remove", [given]).at("items").asList();
      step.needingAll(answers[0].objectOr("data").textsOr("steps", []));
    }
    step.gated("stop").exec(["nft", "delete", "table", "inet", table], [1]);
  }

  tell(): Answer[] {
    const answers: Answer[] = [];
    for (let i = 0; i < this.ports.length; i++) answers.push(this.tellPort(this.ports[i]));
    return answers;
  }

  private tellPort(port: Port): Answer {
    const id = port.item.id;
    const answer = new Answer(id);
    if (this.request.host.mode != "system") this.tellCommands(port, answer);
    else this.tellRules(port, answer);
    return answer.owned(
      this.tableOwnedBy(port).concat(this.firewalld.ownedBy(port)).concat(this.ufw.ownedBy(port)),
    );
  }

  /**
   * Reports the commands that root must run, because an agent in user mode can neither read nor change firewall rules.
   */
  private tellCommands(port: Port, answer: Answer): void {
    const commands: string[][] = port.refuses ? [new Table(port).command] : [];
    const all = commands.concat(this.firewalld.commandsFor(port)).concat(
      this.ufw.commandsFor(port),
    );
    if (all.length == 0) {
      answer.phase("ready");
      return;
    }
    const lines: string[] = [];
    for (let i = 0; i < all.length; i++) lines.push(typed(all[i]));
    const why = port.refuses ? "block clients" : "open the port in the host's firewall";
    answer.phase("degraded", `only root can ${why}`).fix(`As root: ${lines.join("; ")}`);
  }

  private tellRules(port: Port, answer: Answer): void {
    const id = port.item.id;
    const said = this.said.has(id) ? this.said.get(id) : Json.object();
    const phase = said.textOr("phase", "ready");
    const callers = port.callers;
    if (phase != "ready") answer.phase(phase, said.textOr("why", ""));
    else if (this.outdated.has(id)) answer.phase("pending", "its firewall rules are being updated");
    else if (port.refuses && !this.guarded.has(id)) {
      answer.phase("failed", "its rules are missing from nftables")
        .fix("Find the program or script that removes the rules; the agent restores them automatically");
    } else if (callers !== null && callers.named.length > 0) {
      const host = callers.named[0];
      answer.phase("degraded", `host "${host}" is blocked, because its address is a DNS name and not an IP address`)
        .fix(`Add the address of host "${host}" to open_to`);
    } else this.ownRules.tell(port, answer);
  }

  /** Returns the resources that the port owns for its nftables table. */
  private tableOwnedBy(port: Port): string[] {
    const id = port.item.id;
    const owned = port.item.owned;
    if (this.said.has(id)) return this.said.get(id).textsOr("owned", []);
    if (this.guarded.has(id)) return [tableMark + tableOf(port.item.name)];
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
function typed(argv: string[]): string {
  const words: string[] = [];
  for (let i = 0; i < argv.length; i++) {
    words.push(argv[i].includes(" ") ? `'${argv[i]}'` : argv[i]);
  }
  return words.join(" ");
}

export function call(): i32 {
  return serve(new Firewall());
}
