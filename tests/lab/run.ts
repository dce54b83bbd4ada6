/** The lab as a library: runs a list of scenarios from preparation to cleanup. Importing it has no side effects. */
import {
  closeLaboratory,
  keepLaboratory,
  labCache,
  type Laboratory,
  openLaboratory,
} from "./laboratory.ts";
import { playInLanes } from "./lanes.ts";
import { whyNoLab } from "./machine.ts";
import { type PlayOptions, playScenario } from "./play_scenario.ts";
import { prepare } from "./prepare.ts";
import type { Result, Scenario } from "./scenarios.ts";
import { clearExcept, namesIn } from "./stage.ts";

export { coreScenarios } from "./core_list.ts";
export { allScenarios, idOf, type Result, type Scenario } from "./scenarios.ts";

export interface RunOptions extends PlayOptions {
  /** Called, and awaited, when a scenario ends. Not called for a scenario that a signal interrupted. */
  readonly onResult?: (result: Result) => void | Promise<void>;
  /** Builds the root file systems instead of using the cache. */
  readonly cold?: boolean;
}

export interface RunSummary {
  /** One result per scenario, in the order in which the scenarios ended. */
  readonly results: readonly Result[];
  /** Mounts, links, control groups and other resources that the cleanup could not remove. */
  readonly leftovers: readonly string[];
}

/** The number of concurrent scenarios. It exceeds the number of cores because a scenario mostly waits. */
export const lanesMax = 3;

/** The watchdog process cleans up after SIGKILL. */
const signals: readonly Deno.Signal[] = ["SIGINT", "SIGTERM", "SIGHUP"];

/**
 * Runs scenarios. A scenario whose prerequisites are missing fails. On SIGINT, SIGTERM or SIGHUP, this function removes
 * the hosts and exits the process with code 130.
 */
export async function runScenarios(
  scenarios: readonly Scenario[],
  options: RunOptions = {},
): Promise<RunSummary> {
  const results: Result[] = [];
  const stop = new AbortController();
  const record = async (result: Result): Promise<void> => {
    stop.signal.throwIfAborted();
    results.push(result);
    await options.onResult?.(result);
  };
  const reason = await whyNoLab();
  if (reason !== undefined || scenarios.length === 0) {
    for (const scenario of scenarios) {
      await record(failure(scenario, `Cannot boot hosts: ${reason}`));
    }
    return { results, leftovers: [] };
  }
  const laboratories: Laboratory[] = [];
  const interrupted = Promise.withResolvers<void>();
  const onSignal = (): void => {
    console.error("Interrupted: removing the hosts");
    stop.abort();
    interrupted.resolve();
  };
  for (const signal of signals) Deno.addSignalListener(signal, onSignal);
  const leftovers: string[] = [];
  try {
    while (laboratories.length < Math.min(lanesMax, scenarios.length)) {
      const laboratory = await openLaboratory(labCache);
      laboratories.push(laboratory);
      console.log(`lab ${laboratory.number}: in "${laboratory.folder}"`);
    }
    const playing = prepareAndPlay(scenarios, laboratories, options, record);
    await Promise.race([playing, interrupted.promise]);
  } finally {
    const keep = options.keep && !stop.signal.aborted;
    await Promise.all(laboratories.map(async (laboratory) => {
      if (keep) console.log(await keepLaboratory(laboratory));
      else leftovers.push(...await closeLaboratory(laboratory));
    }));
    if (stop.signal.aborted) Deno.exit(130);
    stop.abort(); // If one lane threw an error, this stops the other lanes.
    for (const signal of signals) Deno.removeSignalListener(signal, onSignal);
  }
  return { results, leftovers };
}

async function prepareAndPlay(
  scenarios: readonly Scenario[],
  laboratories: readonly Laboratory[],
  options: RunOptions,
  record: (result: Result) => Promise<void>,
): Promise<void> {
  const { cold = false } = options;
  const roots = new Map<Scenario, { readonly root: string; readonly image?: string }>();
  for (const each of await timed("preparation", () => prepare(laboratories, scenarios, cold))) {
    if ("root" in each) roots.set(each.scenario, { root: each.root, image: each.image });
    else await record(failure(each.scenario, each.problem));
  }
  const staged = new Set(namesIn(laboratories[0].shared));
  const play = async (scenario: Scenario, laboratory: Laboratory): Promise<void> => {
    await clearExcept(laboratory.shared, staged);
    const context = { ...laboratory, ...roots.get(scenario)! };
    await record(await playScenario(context, scenario, options));
  };
  await timed("scenarios", () => playInLanes([...roots.keys()], laboratories, play));
}

function failure(scenario: Scenario, detail: string): Result {
  return { scenario, outcome: "failed", seconds: 0, detail };
}

/** Prints the duration of a phase, and the load average at its end. */
async function timed<T>(phase: string, act: () => Promise<T>): Promise<T> {
  const start = performance.now();
  const result = await act();
  const seconds = ((performance.now() - start) / 1000).toFixed(1);
  console.log(`${phase}: ${seconds} s, load ${Deno.loadavg()[0].toFixed(1)}`);
  return result;
}
