/** Runs simulations in a pool of workers, and prints their results. */
import { createHash } from "node:crypto";
import { formatDurationMs } from "../../core/base/mod.ts";
import { quantile } from "../bench/runner/result.ts";
import {
  replayCommand,
  type Simulation,
  type SimulationReport,
  type SimulationResult,
} from "./simulation.ts";
import type { SimulationRequest } from "./simulation_worker.ts";

export interface SimulationOptions {
  /** How many simulations run at a time. */
  readonly jobs: number;
  /** Whether to print the log of a simulation that passes. */
  readonly isVerbose: boolean;
}

/** Only the first failures are printed with their logs. */
const printedLogsMax = 10;

const progressIntervalMs = 30_000;

/** A simulation takes seconds; one that runs this long in real time is hanging. */
const timeoutMs = 15 * 60_000;

/** A worker is replaced after this many simulations, to bound its heap. */
const simulationsPerWorker = 200;

/** Returns whether all simulations passed. The last line printed is `N passed, N failed, 0 skipped`. */
export async function runSimulations(
  simulations: readonly Simulation[],
  { jobs, isVerbose }: SimulationOptions,
): Promise<boolean> {
  const start = performance.now();
  const elapsed = () => `${Math.round((performance.now() - start) / 1_000)} s`;
  const reports = new Map<Simulation, SimulationReport>();
  const failures: string[] = [];
  const progress = setInterval(() => {
    const done = `${reports.size + failures.length} of ${simulations.length} simulations`;
    console.error(`${done} after ${elapsed()}, ${failures.length} failed`);
  }, progressIntervalMs);
  const queue = simulations.values();
  await Promise.all(
    Array.from(
      { length: Math.min(jobs, simulations.length) },
      () =>
        drain(queue, isVerbose, (simulation, result) => {
          if ("failure" in result) {
            if (failures.length < printedLogsMax) {
              console.error(result.failure);
            }
            failures.push(
              `failed: ${replayCommand(simulation)}\n    ${result.failure.split("\n")[0]}`,
            );
          } else {
            reports.set(simulation, result);
            if (isVerbose) console.log(result.lines.join("\n"));
          }
        }),
    ),
  );
  clearInterval(progress);
  const ordered = simulations.flatMap((simulation) => reports.get(simulation) ?? []);
  console.log(`${simulations.length} simulations in ${elapsed()}: ${formatTotals(ordered)}`);
  for (const failure of failures) console.log(failure);
  console.log(`${reports.size} passed, ${failures.length} failed, 0 skipped`);
  return failures.length === 0;
}

function formatTotals(reports: readonly SimulationReport[]): string {
  const hours = reports.reduce((sum, { virtualMs }) => sum + virtualMs, 0) / 3_600_000;
  const changes = reports.reduce((sum, { acknowledged = 0 }) => sum + acknowledged, 0);
  const settled = reports.flatMap(({ settledMs }) => settledMs ?? []);
  const seconds = (share: number) => Math.round(quantile(settled, share) / 1_000);
  const trace = createHash("sha256").update(reports.map((each) => each.trace).join()).digest("hex");
  return [
    `${hours.toFixed(1)} virtual hours`,
    ...settled.length === 0 ? [] : [
      `clusters acknowledged ${changes} changes`,
      `converged after ${seconds(0.5)} s (median), ${seconds(1)} s (worst)`,
    ],
    `trace ${trace.slice(0, 16)}`,
  ].join("; ");
}

/** Takes simulations from a shared queue until it is empty. A failure replaces the worker, which may have crashed. */
async function drain(
  queue: IterableIterator<Simulation>,
  isVerbose: boolean,
  onResult: (simulation: Simulation, result: SimulationResult) => void,
): Promise<void> {
  let worker: Worker | undefined;
  let count = 0;
  for (const simulation of queue) {
    worker ??= new Worker(new URL("./simulation_worker.ts", import.meta.url), { type: "module" });
    const result = await request(worker, { simulation, isVerbose });
    onResult(simulation, result);
    if ("failure" in result || ++count % simulationsPerWorker === 0) {
      worker.terminate();
      worker = undefined;
    }
  }
  worker?.terminate();
}

async function request(worker: Worker, message: SimulationRequest): Promise<SimulationResult> {
  const { promise, resolve } = Promise.withResolvers<SimulationResult>();
  const fail = (reason: string) =>
    resolve({ failure: `seed ${message.simulation.seed}: ${reason}` });
  const timer = setTimeout(() => fail(`timed out after ${formatDurationMs(timeoutMs)}`), timeoutMs);
  worker.onmessage = ({ data }) => resolve(data);
  worker.onerror = (event) => {
    event.preventDefault();
    fail(`the worker crashed: ${event.message}`);
  };
  worker.postMessage(message);
  const result = await promise;
  clearTimeout(timer);
  return result;
}
