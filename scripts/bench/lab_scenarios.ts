/** Benchmarks that play a lab scenario alone. The lab plays the same scenarios, but asserts only their outcomes. */
import { type Benchmark, type BenchTarget, replaySamples } from "./runner/benchmark.ts";
import { quantile } from "./runner/result.ts";
import { medianOf, playOnce, row, type Samples, samplesOf } from "./support/scenario_rows.ts";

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
  medianOf("source_change", "large folder, until the change is served", {
    floor: "large folder, podman build",
    target: { overFloorAtMost: 10_000 },
  }),
  release("one line, until the change is served", "one line, podman build", {
    overFloorAtMost: 5_000,
  }),
  release("one line, until the deploy ends", "one line, podman build", { overFloorAtMost: 8_000 }),
  versusSwarm("one line, until the deploy ends", "one line, with Swarm"),
  medianOf("release_one_host", "one line, until the deploy ends", {
    floor: "one line, podman build",
    target: { overFloorAtMost: 6_000 },
  }),
  row(
    "release_speed",
    "10,000 files, until the deploy ends, besides the build",
    {
      rounds: 3,
      floor: "one line",
      target: { overFloorAtMost: 2_000 },
    },
    (samples) => ({
      sample: besidesBuild(samples, "10,000 files"),
      floor: besidesBuild(samples, "one line"),
    }),
  ),
  release("deploy without changes", "service list", { atMost: 1_000 }),
  row(
    "release_speed",
    "rollback",
    { rounds: 3, floor: "a release without its build", target: { ratioAtMost: 1 } },
    (samples) => ({
      sample: replaySamples(samplesOf(samples, "rollback")),
      floor: besidesBuild(samples, "one line"),
    }),
  ),
  versusSwarm("outage after a power cut", "outage after a power cut, with Swarm", 12_000),
  release("beside 50 applications, until the deploy ends", "one line, until the deploy ends", {
    ratioAtMost: 1.3,
  }),
  medianOf("procfile_speed", "process, until the change is served", {
    rounds: 7,
    floor: "container, until the change is served",
    target: { ratioAtMost: 1 },
  }),
  medianOf("procfile_speed", "process, until the deploy ends", {
    rounds: 7,
    floor: "container, until the deploy ends",
  }),
  medianOf("path_cost", "CPU per minute with 50 applications", {
    rounds: 1,
    floor: "CPU per minute, with the last release",
    target: { overFloorAtMost: 300 },
  }),
  versus("start processes (1)", "by hand", { rounds: 5 }),
  ...["start", "update", "delete"].flatMap((step) => [
    versus(`${step} processes (100)`, "by hand", {
      target: { ratioAtMost: step === "delete" ? 1.5 : 1.3 },
    }),
    ...[1, 50].flatMap((count) => [
      versus(
        `${step} containers (${count})`,
        "by hand",
        count > 1 ? { target: { ratioAtMost: 1.2 } } : {},
      ),
      versus(`${step} containers (${count})`, "with Swarm", {}),
    ]),
  ]),
];

function release(name: string, floor: string, target: BenchTarget): Benchmark {
  return medianOf("release_speed", name, { floor, target });
}

/** The target is Swarm's time, or `limitMs` if that is shorter. */
function versusSwarm(name: string, swarmName: string, limitMs = Infinity): Benchmark {
  return row(
    "release_speed",
    `${name}, and Swarm`,
    { rounds: 3, floor: "Docker Swarm" },
    async (samples) => {
      const swarm = samplesOf(await playOnce("release_swarm"), swarmName);
      return {
        sample: replaySamples(samplesOf(samples, name)),
        floor: replaySamples(swarm),
        target: { atMost: Math.min(limitMs, quantile(swarm, 0.5)) },
      };
    },
  );
}

function besidesBuild(samples: Samples, name: string): () => Promise<number> {
  const buildMs = quantile(samplesOf(samples, `${name}, podman build`), 0.5);
  return replaySamples(
    samplesOf(samples, `${name}, until the deploy ends`).map((ms) => ms - buildMs),
  );
}

function versus(name: string, manager: string, rest: Partial<Benchmark>): Benchmark {
  const found = medianOf("deploy_speed", name, { floor: `${name} ${manager}`, ...rest });
  return { ...found, name: `${found.name}, and ${manager}`, floor: manager };
}

function worstOf(scenario: string, name: string, rest: Partial<Benchmark>): Benchmark {
  return row(scenario, `longest ${name}`, { rounds: 1, ...rest }, (samples) => ({
    sample: replaySamples([Math.max(...samplesOf(samples, name))]),
  }));
}
