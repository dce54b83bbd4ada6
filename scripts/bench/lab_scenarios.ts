/**
 * Benchmarks that play a lab scenario alone, and report the lines `measured NAME: N ms` of its output. The lab
 * plays the same scenarios, but asserts only their outcomes.
 */
import { defaultDebian, whyNoLab } from "../../tests/lab/machine.ts";
import { allScenarios, runScenarios } from "../../tests/lab/run.ts";
import { type Benchmark, replaySamples } from "./runner/benchmark.ts";

/** The samples of each measurement, by name. */
type Samples = ReadonlyMap<string, readonly number[]>;

const played = new Map<string, Promise<Samples>>();

export const rows: readonly Benchmark[] = [
  worstOf("game_day", "pause of writes in a rolling reboot", {
    target: { atMost: 10_000 },
  }),
  worstOf("game_day", "pause of writes after a power cut", { target: { atMost: 30_000 } }),
  worstOf("game_day", "outage of the single replica after a power cut", {}),
  worstOf("game_day", "outage of the floating address after a power cut", {
    target: { atMost: 3_000 },
  }),
  worstOf("three_hosts", "pause of uploads after a power cut", { target: { atMost: 15_000 } }),
  worstOf("three_hosts", "replacement of a replica after a power cut", {
    target: { atMost: 30_000 },
  }),
  ...["large base image", "large folder"].flatMap((kind) => [
    medianOf("source_change", `${kind}, until the change is served`, {
      floor: `${kind}, podman build`,
      target: { overFloorAtMost: 10_000 },
    }),
    medianOf("source_change", `${kind}, until the deploy ends`, { floor: `${kind}, podman build` }),
  ]),
  versus("start processes (1)", "by hand", { rounds: 5, target: { overFloorAtMost: 50 } }),
  ...["start", "update", "delete"].flatMap((step) => [
    versus(`${step} processes (100)`, "by hand", { target: { ratioAtMost: 1.3 } }),
    ...[1, 50].flatMap((count) => [
      versus(`${step} containers (${count})`, "by hand", { target: { ratioAtMost: 1.2 } }),
      versus(`${step} containers (${count})`, "with Swarm", {}),
    ]),
  ]),
];

function versus(name: string, manager: string, rest: Partial<Benchmark>): Benchmark {
  const found = medianOf("deploy_speed", name, { floor: `${name} ${manager}`, ...rest });
  return { ...found, name: `${found.name}, and ${manager}`, floor: manager };
}

function worstOf(scenario: string, name: string, rest: Partial<Benchmark>): Benchmark {
  return row(scenario, `longest ${name}`, { rounds: 1, ...rest }, (samples) => ({
    sample: replaySamples([Math.max(...samplesOf(samples, name))]),
  }));
}

/** `rest.floor` names the measurement that is the baseline. */
function medianOf(scenario: string, name: string, rest: Partial<Benchmark>): Benchmark {
  return row(scenario, name, { rounds: 3, ...rest }, (samples) => ({
    sample: replaySamples(samplesOf(samples, name)),
    floor: replaySamples(samplesOf(samples, rest.floor!)),
  }));
}

function row(
  scenario: string,
  name: string,
  rest: Partial<Benchmark>,
  prepare: (samples: Samples) => Awaited<ReturnType<Benchmark["prepare"]>>,
): Benchmark {
  return {
    unit: "ms",
    ...rest,
    name: `lab scenario ${scenario}: ${name}`,
    limitMs: 45 * 60_000,
    optInFilter: "lab scenario",
    skipReason: whyNoLab,
    prepare: async () => {
      if (!played.has(scenario)) played.set(scenario, play(scenario));
      return prepare(await played.get(scenario)!);
    },
  };
}

function samplesOf(samples: Samples, name: string): readonly number[] {
  const found = samples.get(name);
  if (!found) throw new Error(`The scenario did not print "measured ${name}"`);
  return found;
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
