import { compareStrings, mapAtOnce, sameJson } from "../../../base/mod.ts";
import type { PeerHost } from "../../../plugin/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import type { Membership } from "./membership.ts";

/** A host that joins has written where it is so long after it was first heard of, or a while later. */
const looksAfterMs = [2_000, 20_000];

/** How many hosts are read at the same time. */
const readsMax = 16;

/**
 * The hosts of the cluster and their addresses, as plugins are told of them: with those that are down and may return, so that
 * the answer changes only where a host joins, leaves or moves.
 */
export class PeerAddresses {
  readonly #clock: Pick<Clock, "sleep">;
  readonly #store: Pick<Store, "hosts" | "host" | "wanted">;
  readonly #membership: Pick<Membership, "liveness" | "onChange">;
  /** Read once somebody asks, and anew when the membership changes. */
  #known: Promise<readonly PeerHost[]> | undefined;

  constructor(parts: {
    readonly clock: Pick<Clock, "sleep">;
    readonly store: Pick<Store, "hosts" | "host" | "wanted">;
    readonly membership: Pick<Membership, "liveness" | "onChange">;
  }) {
    this.#clock = parts.clock;
    this.#store = parts.store;
    this.#membership = parts.membership;
  }

  /** Returns all hosts but one, by id. */
  async but(host: string): Promise<readonly PeerHost[]> {
    const known = this.#known ??= this.#read();
    try {
      return (await known).filter(({ id }) => id !== host);
    } catch (error) {
      if (this.#known === known) this.#known = undefined;
      throw error;
    }
  }

  /** Calls back when there is another answer than the one that was given. Returns how to stop. */
  watch(onNews: () => void): () => void {
    const ended = new AbortController();
    let looking: AbortController | undefined;
    const stop = this.#membership.onChange(() => {
      if (this.#known === undefined) return;
      looking?.abort();
      looking = new AbortController();
      void this.#look(onNews, AbortSignal.any([looking.signal, ended.signal])).catch(() => {});
    });
    return () => {
      stop();
      ended.abort();
    };
  }

  async #look(onNews: () => void, signal: AbortSignal): Promise<void> {
    for (const afterMs of looksAfterMs) {
      await this.#clock.sleep(afterMs, signal);
      const [before, now] = [await this.#known, await this.#read()];
      if (signal.aborted || sameJson(before, now)) continue;
      this.#known = Promise.resolve(now);
      onNews();
    }
  }

  async #read(): Promise<readonly PeerHost[]> {
    const found = await mapAtOnce(await this.#store.hosts(), readsMax, async (id) => {
      const [spec, wanted] = await Promise.all([
        this.#store.host(id).read(),
        this.#store.wanted(id).listed(),
      ]);
      const isGone = this.#membership.liveness(id) === "left" || wanted?.spec.lost;
      return spec === undefined || isGone ? [] : [{ id, address: spec.address }];
    });
    return found.flat().sort((a, b) => compareStrings(a.id, b.id));
  }
}
