import { type Problem, toProblem } from "../../../base/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { Counters } from "../context/counters.ts";
import { Mutex } from "../controllers/mutex.ts";
import { restartWord } from "../members/heartbeat_words.ts";
import { formatLoad, type HostLoad } from "../members/host_load.ts";
import type { Fence } from "./fence.ts";
import type { LoadMeter } from "./load_meter.ts";

/** Writes this host's heartbeats in sequence, with the host load, and notifies the fence of each acknowledged write. */
export class Heartbeat {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #store: Pick<Store, "beat">;
  readonly #fence: Pick<Fence, "acknowledged">;
  readonly #host: string;
  readonly #meter: Pick<LoadMeter, "now"> | undefined;
  readonly #tallies: Counters;
  #beats = 0;
  readonly #mutex = new Mutex();
  #problem: Problem | undefined;
  #load: HostLoad | undefined;
  #isRestarting = false;
  readonly #listeners = new Set<(isAcknowledged: boolean) => void>();

  constructor(
    ports: { readonly clock: Pick<Clock, "monotonicMs">; readonly store: Pick<Store, "beat"> },
    fence: Pick<Fence, "acknowledged">,
    host: string,
    { meter, tallies = new Counters() }: {
      readonly meter?: Pick<LoadMeter, "now">;
      readonly tallies?: Counters;
    } = {},
  ) {
    this.#clock = ports.clock;
    this.#store = ports.store;
    this.#fence = fence;
    this.#host = host;
    this.#meter = meter;
    this.#tallies = tallies;
  }

  /** The failure of the last completed heartbeat, or `undefined` if it succeeded. */
  get problem(): Problem | undefined {
    return this.#problem;
  }

  /** The host load at the last heartbeat, even if the write failed. */
  get load(): HostLoad | undefined {
    return this.#load;
  }

  /** Calls back after each beat. Returns the function that unsubscribes. */
  onBeat(listener: (isAcknowledged: boolean) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves when a heartbeat that started after this call is acknowledged. */
  beat(): Promise<void> {
    return this.#mutex.run(async () => {
      try {
        await this.#beat();
        this.#problem = undefined;
      } catch (error) {
        this.#tallies.stateWritesFailed++;
        this.#problem = toProblem(error, "write the heartbeat");
        throw error;
      } finally {
        for (const listener of this.#listeners) listener(this.#problem === undefined);
      }
    });
  }

  /** Announces an agent restart in this heartbeat and all later heartbeats. */
  beatBeforeRestart(): Promise<void> {
    this.#isRestarting = true;
    return this.beat();
  }

  async #beat(): Promise<void> {
    const beganMs = this.#clock.monotonicMs();
    this.#load = this.#meter?.now();
    const words = [
      ...(this.#load ? [formatLoad(this.#load)] : []),
      ...(this.#isRestarting ? [restartWord] : []),
    ].join(" ");
    await this.#store.beat(this.#host, ++this.#beats, words || undefined);
    this.#tallies.stateWrites.add(this.#clock.monotonicMs() - beganMs);
    await this.#fence.acknowledged(beganMs);
  }
}
