import type { Benchmark } from "./runner/benchmark.ts";
import { stateReadsPerSecond } from "../../tests/support/simulation/state_reads.ts";

const services = 100;

/**
 * Counts how often an idle agent reads shared storage. The count does not depend on speed, so the agent runs in virtual
 * time.
 */
export const rows: readonly Benchmark[] = [{
  name: `idle agent: looks into the state with ${services} services (simulated)`,
  unit: "/s",
  rounds: 1,
  target: { atMost: 1 },
  prepare: (isShort) =>
    Promise.resolve({
      sample: () => stateReadsPerSecond({ services, seconds: isShort ? 600 : 3_600 }),
    }),
}];
