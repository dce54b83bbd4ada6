/**
 * Protection against split brain. `Heartbeat` proves that this host can write to shared storage. If the writes fail,
 * `Isolation` pauses the controllers, and `Fence` stops exclusive instances before other hosts take them over.
 */
import { Mutex, type Problem, toProblem } from "../../../base/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import type { Counters } from "../context/counters.ts";
import { restartWord } from "../members/heartbeat_words.ts";
import { formatLoad, type HostLoad } from "../members/host_load.ts";
import type { Fence } from "./fence.ts";
import type { LoadMeter } from "./load_meter.ts";
import { Emitter } from "../context/emitter.ts";

/** Writes this host's heartbeats in sequence, with the host load, and notifies the fence of each acknowledged write. */
export class Heartbeat {
  #beats = 0;
  readonly #mutex = new Mutex();
  #problem: Problem | undefined;
  #load: HostLoad | undefined;
  #isRestarting = false;
  readonly #finished = new Emitter<boolean>();
  /** Subscribes to finished heartbeats. The listener receives `true` if the write was acknowledged. */
  readonly onBeat = this.#finished.subscribe;

  constructor(
    private readonly ports: { clock: Pick<Clock, "monotonicMs">; store: Pick<Store, "beat"> },
    private readonly fence: Pick<Fence, "acknowledged">,
    private readonly host: string,
    private readonly metrics: { meter?: Pick<LoadMeter, "now">; counters?: Counters } = {},
  ) {}

  /** The failure of the last completed heartbeat, or `undefined` if it succeeded. */
  get problem(): Problem | undefined {
    return this.#problem;
  }

  /** The host load at the last heartbeat, even if the write failed. */
  get load(): HostLoad | undefined {
    return this.#load;
  }

  /** Resolves when a heartbeat that started after this call is acknowledged. */
  beat(): Promise<void> {
    return this.#mutex.run(async () => {
      try {
        await this.#beat();
        this.#problem = undefined;
      } catch (error) {
        if (this.metrics.counters) this.metrics.counters.stateWritesFailed++;
        this.#problem = toProblem(error, "write the heartbeat");
        throw error;
      } finally {
        this.#finished.emit(this.#problem === undefined);
      }
    });
  }

  /** Announces an agent restart in this heartbeat and all later heartbeats. */
  beatBeforeRestart(): Promise<void> {
    this.#isRestarting = true;
    return this.beat();
  }

  async #beat(): Promise<void> {
    const beganMs = this.ports.clock.monotonicMs();
    this.#load = this.metrics.meter?.now();
    const words = [
      ...(this.#load ? [formatLoad(this.#load)] : []),
      ...(this.#isRestarting ? [restartWord] : []),
    ].join(" ");
    await this.ports.store.beat(this.host, ++this.#beats, words || undefined);
    this.metrics.counters?.stateWrites.add(this.ports.clock.monotonicMs() - beganMs);
    await this.fence.acknowledged(beganMs);
  }
}
