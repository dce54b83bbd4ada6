/** Describes one seeded simulation and its result. */

/** One host whose agent starts `lives` times, a cluster that suffers faults for `minutes` of virtual time, or the releases of an application. */
export type Simulation =
  | { readonly seed: string; readonly releases: true }
  | { readonly seed: string; readonly lives: number }
  | { readonly seed: string; readonly hosts: number; readonly minutes: number };

export interface SimulationReport {
  readonly lines: readonly string[];
  /** A digest of the lines. The same seed gives the same digest. */
  readonly trace: string;
  readonly virtualMs: number;
  /** Clusters only: the number of acknowledged changes. */
  readonly acknowledged?: number;
  /** Clusters only: the time from the last fault until the cluster reached its desired state. */
  readonly settledMs?: number;
}

export type SimulationResult = SimulationReport | { readonly failure: string };

export const defaults = { lives: 6, hosts: 5, minutes: 10 } as const;

export function replayCommand(simulation: Simulation): string {
  const size = "releases" in simulation
    ? "--releases"
    : "lives" in simulation
    ? `--lives ${simulation.lives}`
    : `--hosts ${simulation.hosts} --minutes ${simulation.minutes}`;
  return `deno task sim --seed ${simulation.seed} ${size}`;
}
