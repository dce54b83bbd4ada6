import { Host, Item } from "../../plugin-pdk/assemblyscript/mod";
import { isSixth, readAddress } from "./address";
import { Callers, callersOf } from "./callers";

/** A claimed port and its allowed clients. */
export class Port {
  readonly protocol: string;
  readonly number: string;
  /** The host address to which the port is bound, which a derived type may set. Empty for all addresses. */
  readonly address: string;
  /** `null` if the port is being removed or does not set `open_to`. */
  readonly callers: Callers | null;

  constructor(readonly item: Item, host: Host, isGoing: bool) {
    this.protocol = item.properties.textOr("protocol", "tcp");
    this.number = item.claims.textOr("port", "");
    this.address = oneAddress(item.properties.textOr("address", ""));
    this.callers = isGoing ? null : callersOf(item, host);
  }

  /** Whether the port blocks any clients. */
  get refuses(): bool {
    const callers = this.callers;
    return callers !== null && !callers.isAll;
  }

  /** Whether a client's IP version matches the port's address. An IPv4 client cannot reach an IPv6 address. */
  isReachedFrom(caller: string): bool {
    return this.address.length == 0 || isSixth(caller) == isSixth(this.address);
  }
}

/** Normalizes a bind address. Returns an empty string for a wildcard address or a host name. */
function oneAddress(text: string): string {
  const address = readAddress(text);
  return address == "0.0.0.0" || address == "::" ? "" : address;
}
