/** The CPU time of hosts with idle compose applications, in milliseconds per minute. 600 ms are 1 % of a core. */
import type { Benchmark, BenchTarget } from "./runner/benchmark.ts";
import { medianOf } from "./support/scenario_rows.ts";

export const rows: readonly Benchmark[] = [
  versusDocker("crun", "Docker", { ratioAtMost: 0.5 }),
  versusDocker("runc", "Docker"),
  versusDocker("crun, no checks", "Docker, no checks"),
  versusDocker("runc, no checks", "Docker, no checks"),
  medianOf("idle_share", "agent, checks", {
    rounds: 3,
    floor: "agent, no checks",
    target: { atMost: 600 },
  }),
];

function versusDocker(name: string, docker: string, target?: BenchTarget): Benchmark {
  return medianOf("idle_cost", `host, ${name}`, { rounds: 1, floor: `host, ${docker}`, target });
}
