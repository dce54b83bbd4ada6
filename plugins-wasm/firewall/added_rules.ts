import { Request } from "../../plugin-pdk/assemblyscript/mod";
import { Port } from "./port";
import { without } from "./words";

/** The rules in one firewall configuration. Distinguishes rules that were added for ports from pre-existing rules. */
export class AddedRules {
  private rules: string[] = [];
  /** Whether the firewall's rules have been read. Until then, every added rule is assumed to exist. */
  isLoaded: bool = false;

  /** @param mark The resource prefix under which a port owns a rule. */
  constructor(readonly mark: string) {}

  /** Stores the firewall's current rules, which must have the same format as the desired rules. */
  setCurrent(rules: string[]): void {
    this.rules = rules;
    this.isLoaded = true;
  }

  /** Returns the desired rules that the firewall does not have. */
  missing(wanted: string[]): string[] {
    return without(wanted, this.rules);
  }

  /** Returns the existing rules that were added for a port but are not desired any more. */
  obsolete(port: Port, wanted: string[]): string[] {
    return without(this.addedFor(port), wanted);
  }

  /** Returns the resource ids of the existing rules that were added for a port. */
  ownedBy(port: Port): string[] {
    const rules = this.addedFor(port);
    const owned: string[] = [];
    for (let i = 0; i < rules.length; i++) owned.push(this.mark + rules[i]);
    return owned;
  }

  private addedFor(port: Port): string[] {
    const added: string[] = [];
    for (let i = 0; i < port.item.owned.length; i++) {
      const each = port.item.owned[i];
      if (!each.startsWith(this.mark)) continue;
      const rule = each.substring(this.mark.length);
      if (!this.isLoaded || this.rules.includes(rule)) added.push(rule);
    }
    return added;
  }
}

/** Estimates from the ports alone whether a firewall has work to do, to avoid querying it needlessly. */
export class PendingWork {
  /** Whether any port sets `open_to`. */
  private hasCallers: bool = false;
  /** Whether any added rule is for a client that is not allowed any more. */
  hasExtra: bool = false;

  constructor(ports: Port[], places: AddedRules[], wantedBy: (port: Port) => string[]) {
    for (let i = 0; i < ports.length; i++) {
      this.hasCallers = this.hasCallers || ports[i].clients !== null;
      for (let p = 0; p < places.length; p++) {
        this.hasExtra = this.hasExtra ||
          places[p].obsolete(ports[i], wantedBy(ports[i])).length > 0;
      }
    }
  }

  get isNone(): bool {
    return !this.hasCallers && !this.hasExtra;
  }

  /** Whether the firewall's rules must be read. Reading is slow, so `observe` assumes that the added rules exist. */
  needsRules(request: Request): bool {
    return request.host.mode == "system" && (this.hasExtra || request.verb != "observe");
  }
}
