import { mapConcurrently } from "../../../base/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { parseLoad, type ReportedLoad } from "./host_load.ts";
import type { Membership } from "./membership.ts";

/** The cache lifetime. Hosts measure their load every ten seconds. */
const cacheTtlMs = 5_000;

const readsMax = 64;

interface Known {
  readonly readMs: number;
  readonly load: ReportedLoad | undefined;
}

/** Reads host loads from heartbeats on demand, with a short cache. */
export class HostLoads {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #store: Pick<Store, "heartbeat">;
  readonly #membership: Pick<Membership, "liveness">;
  #known: ReadonlyMap<string, Known> = new Map();

  constructor(
    clock: Pick<Clock, "monotonicMs">,
    store: Pick<Store, "heartbeat">,
    membership: Pick<Membership, "liveness">,
  ) {
    this.#clock = clock;
    this.#store = store;
    this.#membership = membership;
  }

  /** Returns the load by host. Omits hosts that are down or report no load. */
  async of(hosts: readonly string[]): Promise<ReadonlyMap<string, ReportedLoad>> {
    const nowMs = this.#clock.monotonicMs();
    const recent = [...this.#known].filter(([, { readMs }]) => nowMs - readMs < cacheTtlMs);
    const known = new Map(recent);
    const there = hosts.filter((host) =>
      ["alive", "suspect"].includes(this.#membership.liveness(host))
    );
    await mapConcurrently(there.filter((host) => !known.has(host)), readsMax, async (host) => {
      const load = parseLoad(await this.#store.heartbeat(host) ?? "");
      known.set(host, { readMs: nowMs, load });
    });
    this.#known = known;
    return new Map(there.flatMap((host) => {
      const load = known.get(host)?.load;
      return load ? [[host, load]] : [];
    }));
  }
}
