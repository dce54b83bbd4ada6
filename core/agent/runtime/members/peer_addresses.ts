import { compareStrings, mapConcurrently, sameJson } from "../../../base/mod.ts";
import type { PeerHost } from "../../../plugin/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { afterMs, type Controller } from "../controllers/controller.ts";
import { WorkQueue } from "../controllers/work_queue.ts";
import type { Membership } from "./membership.ts";

/** Delays before rereading addresses, because a joining host may publish its address after gossip reports the host. */
const rereadDelaysMs = [2_000, 20_000];

/** How many hosts are read at the same time. */
const readsMax = 16;

interface Parts {
  readonly clock: Pick<Clock, "monotonicMs" | "sleep">;
  readonly store: Pick<Store, "hosts" | "host" | "wanted">;
  readonly membership: Pick<Membership, "liveness" | "onChange" | "onMoved">;
}

/**
 * The host addresses that plugins receive. Includes hosts that are down, so the list changes only if a host joins,
 * leaves or moves.
 */
export class PeerAddresses {
  /** The cached host list, loaded on first use and refreshed after membership changes. */
  #cached: Promise<readonly PeerHost[]> | undefined;
  #changeCount = 0;

  constructor(private readonly parts: Parts) {}

  /** How often the list has changed. */
  get changeCount(): number {
    return this.#changeCount;
  }

  /** Returns all hosts except `host`, sorted by id. */
  async but(host: string): Promise<readonly PeerHost[]> {
    const known = this.#cached ??= this.#read();
    try {
      return (await known).filter(({ id }) => id !== host);
    } catch (error) {
      if (this.#cached === known) this.#cached = undefined;
      throw error;
    }
  }

  /** Reads the affected hosts again after a membership change, and calls `onChanged` if the cached list was outdated. */
  controller(onChanged: () => void): Controller {
    const { clock, membership } = this.parts;
    const queue = new WorkQueue(clock);
    let delaysMs: number[] = [];
    const changed = new Set<string>();
    const onChange = (hosts: readonly string[]): void => {
      if (this.#cached === undefined) return;
      for (const host of hosts) changed.add(host);
      delaysMs = rereadDelaysMs.slice(1);
      queue.remove();
      queue.addAfter(undefined, { ms: rereadDelaysMs[0] });
    };
    return {
      name: "peer-addresses",
      action: "read the addresses of the hosts",
      queue,
      triggers: [
        () => membership.onChange(onChange),
        () => membership.onMoved((host) => onChange([host])),
      ],
      isDetached: true,
      reconcile: async () => {
        const nextMs = delaysMs.shift();
        const before = await this.#cached;
        const now = await this.#read(
          before?.filter(({ id }) => !changed.has(id) && membership.liveness(id) === "alive"),
        );
        if (nextMs === undefined && delaysMs.length === 0) changed.clear();
        if (!sameJson(before, now)) {
          this.#cached = Promise.resolve(now);
          this.#changeCount++;
          onChanged();
        }
        return afterMs(nextMs);
      },
    };
  }

  async #read(unchanged: readonly PeerHost[] = []): Promise<readonly PeerHost[]> {
    const { membership, store } = this.parts;
    const known = new Map(unchanged.map((each) => [each.id, each]));
    const found = await mapConcurrently(await store.hosts(), readsMax, async (id) => {
      if (known.has(id)) return [known.get(id)!];
      const [spec, wanted] = await Promise.all([store.host(id).read(), store.wanted(id).listed()]);
      const isGone = membership.liveness(id) === "left" || wanted?.spec.lost;
      return spec === undefined || isGone ? [] : [{ id, address: spec.address }];
    });
    return found.flat().sort((a, b) => compareStrings(a.id, b.id));
  }
}
