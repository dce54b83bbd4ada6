import type { Clock } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { type Controller, onStart } from "../controllers/controller.ts";
import { WorkQueue } from "../controllers/work_queue.ts";
import { bootOfProcess } from "./boot_id.ts";
import { HeartbeatWatch } from "./heartbeat_watch.ts";
import { announcesRestart } from "./heartbeat_words.ts";
import { stillMsMin } from "./liveness.ts";

/** Heartbeat poll intervals: fast for suspect hosts, slow for dead hosts and hosts unknown to gossip. */
const watchEveryMs = 1_000;
const watchMinMs = 100;
const watchSlowlyEveryMs = 5_000;

/** Limits concurrent reads, because after a cluster-wide start every host suspects all other hosts. */
const readsAtOnceMax = 50;

/** Monitors the heartbeats of hosts that gossip does not report as alive. */
export class SuspectHostMonitor {
  readonly #hosts = new Set<string>();
  readonly hosts: ReadonlySet<string> = this.#hosts;
  readonly #heartbeats = new HeartbeatWatch();
  /** The time of the last heartbeat read, by host. */
  readonly #readMs = new Map<string, number>();
  readonly #queue: WorkQueue;
  #isReading = false;

  /** @param isSlow Whether slow polling is enough for a host. */
  constructor(
    private readonly clock: Clock,
    private readonly store: Pick<Store, "heartbeat">,
    private readonly isSlow: (host: string) => boolean,
  ) {
    this.#queue = new WorkQueue(clock);
  }

  add(host: string): void {
    this.#hosts.add(host);
  }

  remove(host: string): void {
    this.#hosts.delete(host);
    this.#readMs.delete(host);
    this.#heartbeats.reset(host);
  }

  /** Returns how long a heartbeat has been unchanged, or `undefined` if unknown. */
  stillMs(host: string): number | undefined {
    return this.#heartbeats.stillMs(host);
  }

  hasAnnouncedRestart(host: string): boolean {
    return announcesRestart(this.#heartbeats.last(host));
  }

  bootOf(host: string): string | undefined {
    return bootOfProcess(this.#heartbeats.last(host));
  }

  /** Starts the next round of heartbeat reads immediately, unless a round is running. */
  wake(): void {
    if (!this.#isReading) this.#queue.add();
  }

  /** Reads the heartbeats in rounds, and calls `onRead` after each round. Needs no timer while no host is suspect. */
  controller(onRead: () => void): Controller {
    return {
      name: "suspect-hosts",
      action: "read the heartbeats of other hosts",
      queue: this.#queue,
      triggers: [onStart],
      runsWhileIsolated: true,
      reconcile: async () => {
        this.#isReading = true;
        await Promise.all(this.#due().map((host) => this.read(host)));
        this.#isReading = false;
        onRead();
        if (this.#hosts.size === 0) return;
        const isAllSlow = [...this.#hosts].every((host) => this.isSlow(host));
        if (isAllSlow && this.#hosts.size <= readsAtOnceMax) return { ms: watchSlowlyEveryMs };
        // The read that can declare a host dead happens as early as possible.
        const left = [...this.#hosts].map((host) => stillMsMin - (this.stillMs(host) ?? 0));
        return { ms: Math.ceil(Math.min(watchEveryMs, ...left.filter((ms) => ms > watchMinMs))) };
      },
    };
  }

  /** Reads a suspect host's heartbeat immediately. */
  async read(host: string): Promise<void> {
    const beganMs = this.clock.monotonicMs();
    this.#readMs.set(host, beganMs);
    try {
      const content = await this.store.heartbeat(host);
      // Ignore a host that became alive during the read. Reordered concurrent reads can look like a change, which only
      // delays failover.
      if (this.#hosts.has(host)) {
        this.#heartbeats.record(host, content, beganMs, this.clock.monotonicMs());
      }
    } catch {
      this.#heartbeats.reset(host);
    }
  }

  /** Returns the hosts to poll: suspect hosts first, then least recently read first. */
  #due(): string[] {
    const nowMs = this.clock.monotonicMs();
    const readMs = (host: string) => this.#readMs.get(host) ?? Number.MIN_SAFE_INTEGER;
    const due = [...this.#hosts].filter((host) =>
      !this.isSlow(host) || nowMs - readMs(host) >= watchSlowlyEveryMs
    );
    const order = (host: string) => this.isSlow(host) ? 1 : 0;
    return due.sort((a, b) => order(a) - order(b) || readMs(a) - readMs(b))
      .slice(0, readsAtOnceMax);
  }
}
