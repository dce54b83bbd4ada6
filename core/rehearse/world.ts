import { formatServiceRef, type ServiceRef } from "../base/mod.ts";
import type { Clout } from "../clout/mod.ts";
import {
  type HeldClaim,
  type HostInventory,
  type Instance,
  type ServiceHostUsage,
  sumUsage,
  usageByHost,
} from "../plan/mod.ts";

/** A service with its simulated placement. */
export interface Placed {
  readonly ref: ServiceRef;
  readonly clout: Clout;
  readonly instances: readonly Instance[];
}

/** Tracks the resources and claims that services hold during a rehearsal. */
export class World {
  readonly #shares: Map<string, readonly ServiceHostUsage[]>;
  readonly #placed = new Map<string, Placed>();

  /** `shares` contains the host usage of every service, by service name. */
  constructor(shares: ReadonlyMap<string, readonly ServiceHostUsage[]>) {
    this.#shares = new Map(shares);
  }

  placed(ref: ServiceRef): Placed | undefined {
    return this.#placed.get(formatServiceRef(ref));
  }

  put(placed: Placed): void {
    const name = formatServiceRef(placed.ref);
    this.#placed.set(name, placed);
    this.#shares.set(name, usageByHost(placed.clout, placed.instances));
  }

  /** Returns the resources that all services reserve, by host. */
  used(): ReturnType<typeof sumUsage> {
    return sumUsage(this.#shares.values());
  }

  /**
   * Returns the host inventory for planning one service. As in a real plan, the reservations of other services count
   * only if the service requests resources itself.
   */
  hostsFor(
    ref: ServiceRef,
    hosts: readonly HostInventory[],
    countsRequests: boolean,
  ): readonly HostInventory[] {
    const name = formatServiceRef(ref);
    const others = [...this.#shares].filter(([each]) => each !== name).map(([, shares]) => shares);
    const used = countsRequests ? sumUsage(others) : new Map();
    const taken = Map.groupBy(this.#claims(), ({ host }) => host);
    return hosts.map(({ used: _, ...host }) => ({
      ...host,
      claims: [
        ...host.claims.filter((each) => !this.#placed.has(nameOf(each))),
        ...(taken.get(host.id) ?? []).map(({ claim }) => claim),
      ],
      ...(used.has(host.id) && { used: used.get(host.id) }),
    }));
  }

  #claims(): readonly { readonly host: string; readonly claim: HeldClaim }[] {
    return [...this.#placed.values()].flatMap(({ ref, instances }) =>
      instances.flatMap(({ id, host, claims }) =>
        claims.map(({ kind, key }) => ({ host, claim: { kind, key, ...ref, instance: id } }))
      )
    );
  }
}

function nameOf({ namespace, service }: HeldClaim): string {
  return formatServiceRef({ namespace, service });
}
