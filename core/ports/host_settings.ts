/** An IPv4 route of the main routing table. */
export interface Route {
  /** Such as `10.0.0.0/24`. */
  readonly destination: string;
  readonly device: string;
}

/** The settings that an administrator or DHCP can change while the agent runs. No reading starts a process. */
export interface HostSettings {
  /** The addresses of all network interfaces. */
  addresses(): readonly string[];
  /** The first usable address of the default route's interface, or the loopback address if there is none. */
  defaultAddress(isUsable: (address: string) => boolean): Promise<string>;
  /** The routes, largest first, without default routes. */
  routes(): Promise<readonly Route[]>;
  /** The time zone's IANA name if the zone has changed since the last call or the start of the process. */
  changedTimeZone(): Promise<string | undefined>;
}

/** Limits the size of a host's record, because a router can have very many routes. */
const destinationsMax = 256;

/** Returns the destinations that a host publishes in its record. */
export function routeDestinations(routes: readonly Route[]): string[] {
  return [...new Set(routes.map(({ destination }) => destination))].slice(0, destinationsMax);
}
