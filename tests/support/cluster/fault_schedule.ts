import type { SeededRandom } from "../../../core/sim/mod.ts";
import type { SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { injectFault } from "./faults.ts";

/** The fault phase of a simulation: injects and ends faults at random times. */
export class FaultSchedule {
  readonly #ends = new Set<() => void>();
  #isOver = false;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly random: SeededRandom,
    private readonly log: (line: string) => void,
  ) {}

  /** Runs `act` after a random delay, unless the fault phase has ended by then. */
  later(minMs: number, maxMs: number, act: () => void): void {
    this.cluster.clock.schedule(this.random.integer(minMs, maxMs), () => {
      if (!this.#isOver) act();
    });
  }

  start(): void {
    this.later(500, 30_000, () => {
      const fault = injectFault(this.cluster, this.random);
      if (fault) {
        this.log(fault.what);
        const end = () => {
          if (!this.#ends.delete(end)) return;
          this.log(`no more: ${fault.what}`);
          fault.end();
        };
        this.#ends.add(end);
        // Most faults end before a host is declared dead; some last long enough for exclusive instances to fail over.
        const [minMs, maxMs] = this.random.chance(0.2) ? [90_000, 240_000] : [1_000, 90_000];
        this.later(minMs, maxMs, end);
      }
      this.start();
    });
  }

  end(): void {
    for (const end of [...this.#ends]) end();
    for (const host of this.cluster.hosts) host.cancelCrashes();
    this.#isOver = true;
    this.log("the faults stop");
  }
}
