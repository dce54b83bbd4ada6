import { Request, Step } from "../../plugin-pdk/assemblyscript/mod";
import { probe, probeUnit } from "../_shared/probe";
import { AddedRules, PendingWork } from "./added_rules";
import { isIpv6 } from "../_shared/address";
import { Port } from "./port";

/**
 * One of a zone's two configurations: runtime or permanent. The plugin changes both instead of reloading firewalld,
 * because a reload breaks podman's published ports on Debian 12.
 */
class Configuration extends AddedRules {
  /** The output of `--list-all`. Empty if the zone does not exist. */
  listing: string = "";

  /** @param zone Empty for the default zone. */
  constructor(readonly zone: string, readonly isPermanent: bool) {
    super(`${zone == "" ? "rule:firewalld" : zoneMark + zone}${isPermanent ? ", permanent" : ""}:`);
  }

  get zoneOptions(): string[] {
    return this.zone == "" ? [] : [`--zone=${this.zone}`];
  }

  private get command(): string[] {
    const command = this.isPermanent ? ["firewall-cmd", "--permanent"] : ["firewall-cmd"];
    return command.concat(this.zoneOptions);
  }

  private get when(): string {
    return (this.zone == "" ? "" : ` zone ${this.zone}`) +
      (this.isPermanent ? ", permanently" : "");
  }

  /** A zone needs no rules if it accepts everything, or if it only blocks a list of addresses. */
  get needsRules(): bool {
    if (this.zone == "") return true;
    const target = valueIn(this.listing, "target");
    return target == "default" || target != "ACCEPT" && valueIn(this.listing, "interfaces") != "";
  }

  load(): void {
    this.listing = probe(this.command.concat(["--list-all"]), ["INVALID_ZONE"]).stdout;
    this.setCurrent(readRules(this.listing));
  }

  /** Adds all missing rules in one command, because each `firewall-cmd` call takes a third of a second. */
  open(port: Port): void {
    const rules = this.missing(desiredRules(port));
    if (rules.length == 0) return;
    const id = port.item.id;
    const name = port.item.name;
    const step = new Step(
      `open ${name}${this.when}`,
      id,
      `allow the clients of ${id} in firewalld${this.when}`,
    );
    for (let i = 0; i < rules.length; i++) step.owning(this.mark + rules[i]);
    step.within(timeoutMs).exec(this.command.concat(options("add", rules)));
  }

  /** Removes the rules that were added for clients that are not allowed any more. */
  close(port: Port, command: string[] = this.command): void {
    const rules = this.obsolete(port, desiredRules(port));
    if (rules.length == 0) return;
    const id = port.item.id;
    const name = port.item.name;
    const why = `remove the former clients of ${id} from firewalld${this.when}`;
    new Step(`close ${name}${this.when}`, id, why).gated("stop").within(timeoutMs)
      .exec(command.concat(options("remove", rules)));
  }
}

const timeoutMs: i32 = 60_000;

/** Serialises changes while firewalld is stopped, because each command rewrites the zone's whole file. */
const lockedOfflineCommand = ["flock", "/etc/firewalld", "firewall-offline-cmd"];

const zoneMark = "rule:firewalld zone ";

class Zone {
  readonly runtime: Configuration;
  readonly permanent: Configuration;

  constructor(readonly name: string) {
    this.runtime = new Configuration(name, false);
    this.permanent = new Configuration(name, true);
  }
}

/** Opens ports in the default zone and the active zones if firewalld runs. Pre-existing rules are never owned or removed. */
export class Firewalld {
  private readonly zones: Zone[] = [new Zone("")];
  isActive: bool = false;
  private isInstalled: bool = false;

  constructor(request: Request, ports: Port[]) {
    for (let i = 0; i < ports.length; i++) this.addZonesOf(ports[i].item.owned);
    this.observe(request, ports);
  }

  private addZonesOf(owned: string[]): void {
    for (let i = 0; i < owned.length; i++) {
      if (!owned[i].startsWith(zoneMark)) continue;
      this.addZone(owned[i].substring(zoneMark.length).split(":")[0].split(",")[0]);
    }
  }

  private addZone(name: string): void {
    for (let i = 0; i < this.zones.length; i++) if (this.zones[i].name == name) return;
    this.zones.push(new Zone(name));
  }

  private observe(request: Request, ports: Port[]): void {
    const places: AddedRules[] = [];
    for (let i = 0; i < this.zones.length; i++) {
      places.push(this.zones[i].runtime);
      places.push(this.zones[i].permanent);
    }
    const work = new PendingWork(ports, places, desiredRules);
    if (request.host.systemd == "none" || work.isNone) return;
    this.isActive = probeUnit(["systemctl", "is-active", "--quiet", "firewalld.service"]).isOk;
    if (this.isActive && work.needsRules(request)) this.load();
    if (!this.isActive && work.hasExtra && request.host.mode == "system") {
      this.isInstalled = probe(["firewall-offline-cmd", "--version"]).failure.length == 0;
    }
  }

  private load(): void {
    this.zones[0].runtime.load();
    const defaultZone = this.zones[0].runtime.listing.split("\n")[0].split(" ")[0];
    const lines = probe(["firewall-cmd", "--get-active-zones"]).stdout.split("\n");
    for (let i = 0; i < lines.length; i++) {
      const name = lines[i].split(" ")[0];
      // Podman activates the zone "trusted", which accepts everything.
      if (name != defaultZone && name != "trusted") this.addZone(name);
    }
    for (let i = 0; i < this.zones.length; i++) {
      if (i > 0) this.zones[i].runtime.load();
      this.zones[i].permanent.load();
    }
  }

  /** Appends the steps that add missing rules and remove obsolete rules. */
  change(port: Port): void {
    for (let i = 0; i < this.zones.length; i++) {
      const runtime = this.zones[i].runtime;
      const permanent = this.zones[i].permanent;
      if (this.isInstalled) {
        permanent.close(port, lockedOfflineCommand.concat(permanent.zoneOptions));
      }
      if (!this.isActive) continue;
      if (runtime.needsRules) {
        runtime.open(port);
        permanent.open(port);
      }
      runtime.close(port);
      permanent.close(port);
    }
  }

  /** Returns the commands that open a port, for a user to run as root. Only root can list firewalld's rules. */
  commandsFor(port: Port): string[][] {
    const rules = options("add", desiredRules(port));
    if (!this.isActive || rules.length == 0) return [];
    return [["firewall-cmd"].concat(rules), ["firewall-cmd", "--permanent"].concat(rules)];
  }

  /** Returns the existing rules that were added for a port. */
  ownedBy(port: Port): string[] {
    let owned: string[] = [];
    for (let i = 0; i < this.zones.length; i++) {
      owned = owned.concat(this.zones[i].runtime.ownedBy(port)).concat(
        this.zones[i].permanent.ownedBy(port),
      );
    }
    return owned;
  }
}

/** Returns a port's desired rules, in the syntax of `firewall-cmd` options. */
function desiredRules(port: Port): string[] {
  const callers = port.clients;
  if (callers === null) return [];
  if (callers.isAll) {
    return [port.address.length > 0 ? richRule(port, "") : `port=${port.number}/${port.protocol}`];
  }
  const rules: string[] = [];
  for (let i = 0; i < callers.addresses.length; i++) {
    const address = callers.addresses[i];
    if (port.isReachedFrom(address)) rules.push(richRule(port, address));
  }
  return rules;
}

/**
 * Returns the rich rule for one client. If `caller` is empty, the rule allows all clients, and the port must have an
 * address.
 */
function richRule(port: Port, caller: string): string {
  const family = isIpv6(caller.length > 0 ? caller : port.address) ? "ipv6" : "ipv4";
  const source = caller.length > 0 ? ` source address="${caller}"` : "";
  const destination = port.address.length > 0 ? ` destination address="${port.address}"` : "";
  const packets = `port port="${port.number}" protocol="${port.protocol}"`;
  return `rich-rule=rule family="${family}"${source}${destination} ${packets} accept`;
}

function options(verb: string, rules: string[]): string[] {
  const words: string[] = [];
  for (let i = 0; i < rules.length; i++) words.push(`--${verb}-${rules[i]}`);
  return words;
}

/** Parses the output of `--list-all`: a line such as `ports: 80/tcp 443/tcp`, and one line per rich rule. */
function readRules(text: string): string[] {
  const rules: string[] = [];
  const lines = text.split("\n");
  for (let i = 0; i < lines.length; i++) {
    const line = lines[i].trim();
    if (line.startsWith("rule ")) rules.push(`rich-rule=${line}`);
    if (!line.startsWith("ports: ")) continue;
    const ports = line.substring(7).split(" ");
    for (let p = 0; p < ports.length; p++) rules.push(`port=${ports[p]}`);
  }
  return rules;
}

/** Returns the value of a line such as `target: default` in the output of `--list-all`. */
function valueIn(listing: string, key: string): string {
  const parts = listing.split(` ${key}:`);
  return parts.length > 1 ? parts[1].split("\n")[0].trim() : "";
}
