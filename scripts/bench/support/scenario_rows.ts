/** Builds benchmarks from the lines `measured NAME: N ms` of a lab scenario's output. Each scenario is played once. */
import { defaultDebian, whyNoLab } from "../../../tests/lab/machine.ts";
import { allScenarios, runScenarios } from "../../../tests/lab/run.ts";
import { type Benchmark, type PreparedBench, replaySamples } from "../runner/benchmark.ts";

/** The samples of each measurement, by name. */
export type Samples = ReadonlyMap<string, readonly number[]>;

const played = new Map<string, Promise<Samples>>();

/** `rest.floor` names the measurement that is the baseline. */
export function medianOf(scenario: string, name: string, rest: Partial<Benchmark>): Benchmark {
  return row(scenario, name, { rounds: 3, ...rest }, (samples) => ({
    sample: replaySamples(samplesOf(samples, name)),
    floor: replaySamples(samplesOf(samples, rest.floor!)),
  }));
}

export function row(
  scenario: string,
  name: string,
  rest: Partial<Benchmark>,
  prepare: (samples: Samples) => PreparedBench | Promise<PreparedBench>,
): Benchmark {
  return {
    unit: "ms",
    ...rest,
    name: `lab scenario ${scenario}: ${name}`,
    limitMs: 45 * 60_000,
    optInFilter: "lab scenario",
    skipReason: whyNoLab,
    prepare: async () => prepare(await playOnce(scenario)),
  };
}

export function samplesOf(samples: Samples, name: string): readonly number[] {
  const found = samples.get(name);
  if (!found) throw new Error(`The scenario did not print "measured ${name}"`);
  return found;
}

export function playOnce(scenario: string): Promise<Samples> {
  return played.getOrInsertComputed(scenario, play);
}

async function play(name: string): Promise<Samples> {
  const samples = new Map<string, readonly number[]>();
  const scenarios = (await allScenarios())
    .filter((each) => each.name === name && each.debian === defaultDebian);
  const onLine = (output: string): void => {
    for (const [line, name, value] of output.matchAll(/^measured (.+): (\d+) ms$/gm)) {
      console.error(`  ${line}`);
      samples.set(name, [...samples.get(name) ?? [], Number(value)]);
    }
  };
  const { results } = await runScenarios(scenarios, { onLine });
  const failed = results.find(({ outcome }) => outcome === "failed");
  if (failed === undefined) return samples;
  // The table of results has room for only one line.
  console.error(failed.detail);
  throw new Error(`The scenario ${name} failed`);
}
