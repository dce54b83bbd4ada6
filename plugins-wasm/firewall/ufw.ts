import { readFile, Request, Step } from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";
import { AddedRules, PendingWork } from "./added_rules";
import { Port } from "./port";
import { without } from "./words";

/**
 * Serialises changes, also between services. ufw reads its rules before it takes its own lock, so concurrent commands
 * overwrite each other's rules and still succeed. Only root can open the locked file, and ufw does not rewrite it.
 */
const lockedUfw = ["flock", "/etc/ufw/before.rules", "ufw"];

/** Includes the wait for the lock. */
const timeoutMs: i32 = 120_000;

/** Opens ports permanently in ufw if it is enabled. Pre-existing rules are never owned or removed. */
export class Ufw {
  isEnabled: bool = false;
  /** The rules in the format of `ufw show added`, such as `allow 80/tcp`. */
  private readonly rules: AddedRules = new AddedRules("rule:ufw:");
  /** The rules that must not be added, because ufw would replace an existing rule for the same packets. */
  private readonly taken: string[] = [];

  constructor(request: Request, ports: Port[]) {
    this.observe(request, ports);
  }

  private observe(request: Request, ports: Port[]): void {
    const work = new PendingWork(ports, [this.rules], desiredRules);
    if (work.isNone) return;
    const settings = readFile("/etc/ufw/ufw.conf");
    if (settings === null) return;
    this.isEnabled = settings.text.split("\n").includes("ENABLED=yes");
    if (!work.needsRules(request)) return;
    const lines = probe(["ufw", "show", "added"]).stdout.split("\n");
    const rules: string[] = [];
    for (let i = 0; i < lines.length; i++) {
      if (lines[i].startsWith("ufw ")) rules.push(lines[i].substring(4).trim());
    }
    this.rules.setCurrent(rules);
    for (let i = 0; i < rules.length; i++) this.taken.push(asPlainAllow(rules[i]));
  }

  /** Appends the steps that add missing rules and remove obsolete rules. */
  change(port: Port): void {
    const id = port.item.id;
    const wanted = desiredRules(port);
    const missing = this.isEnabled ? without(wanted, this.taken) : [];
    for (let i = 0; i < missing.length; i++) {
      new Step(`ufw ${missing[i]}`, id, `allow a client of ${id} in ufw`)
        .owning(this.rules.mark + missing[i])
        .within(timeoutMs).exec(lockedUfw.concat(missing[i].split(" ")));
    }
    const extra = this.rules.isLoaded ? this.rules.obsolete(port, wanted) : [];
    for (let i = 0; i < extra.length; i++) {
      new Step(`ufw delete ${extra[i]}`, id, `remove a former client of ${id} from ufw`)
        .gated("stop").within(timeoutMs).exec(
          lockedUfw.concat(["delete"]).concat(extra[i].split(" ")),
        );
    }
  }

  /** Returns the commands that open a port, for a user to run as root. Only root can list ufw's rules. */
  commandsFor(port: Port): string[][] {
    const rules = this.isEnabled ? desiredRules(port) : [];
    const commands: string[][] = [];
    for (let i = 0; i < rules.length; i++) commands.push(["ufw"].concat(rules[i].split(" ")));
    return commands;
  }

  /** Returns the existing rules that were added for a port. */
  ownedBy(port: Port): string[] {
    return this.rules.ownedBy(port);
  }
}

/** Returns the `allow` rule for the same packets: `deny log 80/tcp comment 'x'` becomes `allow 80/tcp`. */
function asPlainAllow(rule: string): string {
  const words = rule.split(" comment ")[0].split(" ").slice(1);
  return `allow ${without(words, ["log", "log-all"]).join(" ")}`;
}

function desiredRules(port: Port): string[] {
  const callers = port.clients;
  if (callers === null) return [];
  const to = port.address.length > 0 ? port.address : "any";
  const packets = `to ${to} port ${port.number} proto ${port.protocol}`;
  const all = to == "any" ? `allow ${port.number}/${port.protocol}` : `allow ${packets}`;
  if (callers.isAll) return [all];
  const rules: string[] = [];
  for (let i = 0; i < callers.addresses.length; i++) {
    const address = callers.addresses[i];
    if (!port.isReachedFrom(address)) continue;
    // ufw treats a /0 subnet as all clients, both IPv4 and IPv6.
    if (address.endsWith("/0")) return [all];
    rules.push(`allow from ${address} ${packets}`);
  }
  return rules;
}
