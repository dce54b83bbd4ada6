import { Host, Item } from "../../plugin-pdk/assemblyscript/mod";
import { isIpv6, readAddress } from "../_shared/address";
import { AllowedClients, allowedClients } from "./allowed_clients";

/** A claimed port and its allowed clients. */
export class Port {
  readonly protocol: string;
  readonly number: string;
  /** The host address to which the port is bound, which a derived type may set. Empty for all addresses. */
  readonly address: string;
  /** `null` if the port is being removed or does not set `open_to`. */
  readonly clients: AllowedClients | null;

  constructor(readonly item: Item, host: Host, isRemoved: bool) {
    this.protocol = item.properties.textOr("protocol", "tcp");
    this.number = item.claims.textOr("port", "");
    this.address = bindAddress(item.properties.textOr("address", ""));
    this.clients = isRemoved ? null : allowedClients(item, host);
  }

  /** Whether the port blocks any clients. */
  get isRestricted(): bool {
    const callers = this.clients;
    return callers !== null && !callers.isAll;
  }

  /** Whether a client's IP version matches the port's address. An IPv4 client cannot reach an IPv6 address. */
  isReachedFrom(caller: string): bool {
    return this.address.length == 0 || isIpv6(caller) == isIpv6(this.address);
  }
}

/** Normalizes a bind address. Returns an empty string for a wildcard address or a host name. */
function bindAddress(text: string): string {
  const address = readAddress(text);
  return address == "0.0.0.0" || address == "::" ? "" : address;
}
