import { type Problem, toProblem } from "../../../base/mod.ts";
import type { Clock } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { Tallies } from "../context/tallies.ts";
import { restartWord } from "../members/heartbeat_words.ts";
import { formatLoad, type HostLoad } from "../members/host_load.ts";
import type { Fence } from "./fence.ts";
import type { LoadMeter } from "./load_meter.ts";

/** Writes this host's heartbeat with how busy it is, one beat after the other, and tells the fence of each that is acknowledged. */
export class Heartbeat {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #store: Pick<Store, "beat">;
  readonly #fence: Pick<Fence, "acknowledged">;
  readonly #host: string;
  readonly #meter: Pick<LoadMeter, "now"> | undefined;
  readonly #tallies: Tallies;
  #beats = 0;
  #beating: Promise<void> = Promise.resolve();
  #problem: Problem | undefined;
  #load: HostLoad | undefined;
  #isRestarting = false;
  /** By who waits for a beat: how many more it lets pass. */
  readonly #waiting = new Map<() => void, number>();

  constructor(
    ports: { readonly clock: Pick<Clock, "monotonicMs">; readonly store: Pick<Store, "beat"> },
    fence: Pick<Fence, "acknowledged">,
    host: string,
    { meter, tallies = new Tallies() }: {
      readonly meter?: Pick<LoadMeter, "now">;
      readonly tallies?: Tallies;
    } = {},
  ) {
    this.#clock = ports.clock;
    this.#store = ports.store;
    this.#fence = fence;
    this.#host = host;
    this.#meter = meter;
    this.#tallies = tallies;
  }

  /** Why the last beat that has ended was not written; nothing where it was. */
  get problem(): Problem | undefined {
    return this.#problem;
  }

  /** How busy this host was at the last beat, whether that was written or not. */
  get load(): HostLoad | undefined {
    return this.#load;
  }

  /**
   * Resolves when so many more beats are acknowledged, or the signal is given: whoever looks at the state every few seconds
   * does so while the host is awake for its heartbeat.
   */
  async after(beats: number, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const end = () => resolve();
    this.#waiting.set(end, beats);
    signal.addEventListener("abort", end, { once: true });
    await promise;
    signal.removeEventListener("abort", end);
    this.#waiting.delete(end);
  }

  /** Resolves once a beat that was begun after this call is acknowledged. */
  beat(): Promise<void> {
    const beating = this.#beating.then(() => this.#beat());
    this.#beating = beating.then(
      () => void (this.#problem = undefined),
      (error) => {
        this.#tallies.stateWritesFailed++;
        this.#problem = toProblem(error, "write the heartbeat"); // who asked for it is told
      },
    );
    return beating;
  }

  /** Says with this beat and any later one that the agent ends only to start again at once. */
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
    for (const [end, beats] of this.#waiting) {
      if (beats > 1) this.#waiting.set(end, beats - 1);
      else end();
    }
  }
}
