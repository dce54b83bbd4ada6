import type { Clock } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { HeartbeatWatch } from "./heartbeat_watch.ts";
import { saysRestart } from "./heartbeat_words.ts";

/** Heartbeats of hosts in doubt are read so often; of those that are dead for good, or never were heard of, more slowly. */
const watchEveryMs = 1_000;
const watchSlowlyEveryMs = 5_000;

/** So many heartbeats are read at a time: where hundreds of hosts start at once, each has all others to watch at first. */
const readsAtOnceMax = 50;

/** Hosts that gossip does not call alive, and what their heartbeats show. */
export class DoubtedHosts {
  readonly #clock: Clock;
  readonly #store: Pick<Store, "heartbeat">;
  readonly #isSlow: (host: string) => boolean;
  readonly #hosts = new Set<string>();
  readonly #heartbeats = new HeartbeatWatch();
  /** When the heartbeat of each of them was read last. */
  readonly #readMs = new Map<string, number>();
  #wake: (() => void) | undefined;

  /** @param isSlow Whether the heartbeat of a host need not be read often. */
  constructor(clock: Clock, store: Pick<Store, "heartbeat">, isSlow: (host: string) => boolean) {
    this.#clock = clock;
    this.#store = store;
    this.#isSlow = isSlow;
  }

  get hosts(): ReadonlySet<string> {
    return this.#hosts;
  }

  doubt(host: string): void {
    this.#hosts.add(host);
  }

  trust(host: string): void {
    this.#hosts.delete(host);
    this.#readMs.delete(host);
    this.#heartbeats.lost(host);
  }

  /** Returns for how long a heartbeat was seen to stay the same; nothing if that is not known. */
  stillMs(host: string): number | undefined {
    return this.#heartbeats.stillMs(host);
  }

  saysRestart(host: string): boolean {
    return saysRestart(this.#heartbeats.last(host));
  }

  /** Ends the pause between two rounds. */
  wake(): void {
    this.#wake?.();
  }

  /** Reads the heartbeats in rounds, and calls back after each. Sleeps while no host is in doubt. */
  async watch(onRead: () => void, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await Promise.all(this.#due().map((host) => this.read(host)));
      onRead();
      const isAllSlow = [...this.#hosts].every((host) => this.#isSlow(host));
      const waitMs = isAllSlow && this.#hosts.size <= readsAtOnceMax
        ? watchSlowlyEveryMs
        : watchEveryMs;
      await this.#pause(this.#hosts.size === 0 ? undefined : waitMs, signal);
    }
  }

  /** Reads the heartbeat of a host in doubt now. */
  async read(host: string): Promise<void> {
    const beganMs = this.#clock.monotonicMs();
    this.#readMs.set(host, beganMs);
    try {
      const content = await this.#store.heartbeat(host);
      // A host that is trusted again meanwhile is watched no more. Of two reads at a time both count: at worst one that is overtaken
      // looks like a change, and the host is waited for longer.
      if (this.#hosts.has(host)) {
        this.#heartbeats.saw(host, content, beganMs, this.#clock.monotonicMs());
      }
    } catch {
      this.#heartbeats.lost(host);
    }
  }

  /** Returns the hosts whose heartbeats are to be read now: first those that may be found dead soon, and of these the longest unread. */
  #due(): string[] {
    const nowMs = this.#clock.monotonicMs();
    const readMs = (host: string) => this.#readMs.get(host) ?? Number.MIN_SAFE_INTEGER;
    const due = [...this.#hosts].filter((host) =>
      !this.#isSlow(host) || nowMs - readMs(host) >= watchSlowlyEveryMs
    );
    const order = (host: string) => this.#isSlow(host) ? 1 : 0;
    return due.sort((a, b) => order(a) - order(b) || readMs(a) - readMs(b))
      .slice(0, readsAtOnceMax);
  }

  /** Sleeps for `waitMs`, or without a limit if none is given. `wake()` ends it early. */
  async #pause(waitMs: number | undefined, signal: AbortSignal): Promise<void> {
    const early = new AbortController();
    const both = AbortSignal.any([signal, early.signal]);
    const woken = new Promise<void>((resolve) => {
      this.#wake = resolve;
      both.addEventListener("abort", () => resolve(), { once: true });
    });
    const slept = waitMs === undefined ? woken : this.#clock.sleep(waitMs, both).catch(() => {});
    await Promise.race([woken, slept]);
    this.#wake = undefined;
    early.abort();
  }
}
