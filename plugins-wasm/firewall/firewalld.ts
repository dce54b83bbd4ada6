import { exec, Request, Step } from "../../plugin-pdk/assemblyscript/mod";
import { AddedRules, PendingWork } from "./added_rules";
import { isIpv6 } from "./address";
import { Port } from "./port";

/**
 * One of firewalld's two configurations: runtime or permanent. The plugin changes both instead of reloading firewalld,
 * because a reload breaks podman's published ports on Debian 12.
 */
class Configuration extends AddedRules {
  constructor(
    private readonly command: string[],
    mark: string,
    private readonly when: string,
  ) {
    super(mark);
  }

  load(): void {
    this.setCurrent(readRules(exec(this.command.concat(["--list-all"])).stdout));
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

/** Opens ports in firewalld if it is running. Pre-existing rules are never owned or removed. */
export class Firewalld {
  private readonly runtime: Configuration = new Configuration(
    ["firewall-cmd"],
    "rule:firewalld:",
    "",
  );
  private readonly permanent: Configuration = new Configuration(
    ["firewall-cmd", "--permanent"],
    "rule:firewalld, permanent:",
    ", permanently",
  );
  isActive: bool = false;
  private isInstalled: bool = false;

  constructor(request: Request, ports: Port[]) {
    this.observe(request, ports);
  }

  private observe(request: Request, ports: Port[]): void {
    const work = new PendingWork(ports, [this.runtime, this.permanent], desiredRules);
    if (request.host.systemd == "none" || work.isNone) return;
    this.isActive = exec(["systemctl", "is-active", "--quiet", "firewalld.service"]).isOk;
    if (this.isActive && work.needsRules(request)) {
      this.runtime.load();
      this.permanent.load();
    }
    if (!this.isActive && work.hasExtra && request.host.mode == "system") {
      this.isInstalled = exec(["firewall-offline-cmd", "--version"]).failure.length == 0;
    }
  }

  /** Appends the steps that add missing rules and remove obsolete rules. */
  change(port: Port): void {
    if (this.isActive) {
      this.runtime.open(port);
      this.permanent.open(port);
      this.runtime.close(port);
      this.permanent.close(port);
    } else if (this.isInstalled) this.permanent.close(port, ["firewall-offline-cmd"]);
  }

  /** Returns the commands that open a port, for a user to run as root. Only root can list firewalld's rules. */
  commandsFor(port: Port): string[][] {
    const rules = options("add", desiredRules(port));
    if (!this.isActive || rules.length == 0) return [];
    return [["firewall-cmd"].concat(rules), ["firewall-cmd", "--permanent"].concat(rules)];
  }

  /** Returns the existing rules that were added for a port. */
  ownedBy(port: Port): string[] {
    return this.runtime.ownedBy(port).concat(this.permanent.ownedBy(port));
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
