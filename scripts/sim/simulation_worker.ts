/** Runs one simulation per message, and replies with its result. */
/// <reference lib="deno.worker" />
import { createHash } from "node:crypto";
import { runClusterSimulation } from "../../tests/support/cluster/cluster_simulation.ts";
import { runReleaseSimulation } from "../../tests/support/cluster/release_simulation.ts";
import { runHostSimulation } from "../../tests/support/simulation/host_simulation.ts";
import type { Simulation, SimulationResult } from "./simulation.ts";

export interface SimulationRequest {
  readonly simulation: Simulation;
  /** Whether the report includes the log of a simulation that passes. */
  readonly isVerbose: boolean;
}

self.onmessage = async ({ data }: MessageEvent<SimulationRequest>) => {
  self.postMessage(await simulate(data));
};

async function simulate({ simulation, isVerbose }: SimulationRequest): Promise<SimulationResult> {
  // Stack traces of the many injected faults would cost a tenth of the time.
  if (!isVerbose) Error.stackTraceLimit = 0;
  try {
    const report = "releases" in simulation
      ? await runReleaseSimulation(simulation.seed)
      : "lives" in simulation
      ? await runHostSimulation(simulation)
      : await runClusterSimulation(simulation);
    const trace = createHash("sha256").update(report.lines.join("\n")).digest("hex");
    return { ...report, lines: isVerbose ? report.lines : [], trace };
  } catch (error) {
    return { failure: error instanceof Error ? error.message : String(error) };
  }
}
