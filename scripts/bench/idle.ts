import { whyNoExecutable } from "./support/executable.ts";
import { type IdleUsage, measureIdle, measureIdleExecutable } from "./support/idle_usage.ts";
import type { Benchmark } from "./runner/benchmark.ts";

/** Returns the measurements of one idle agent, which several benchmarks share. */
type Measure = (isShort: boolean) => Promise<IdleUsage>;
type Figure = (facts: IdleUsage) => number;

const empty = "an idle empty script";

const checkout = once((isShort) => measureIdle(isShort ? 10_000 : 60_000));
const installed = once(() => measureIdleExecutable(["version"]));
const seeded = once(() => measureIdleExecutable());

/** Benchmarks the resource usage of an idle agent with 100 single-process services. */
export const rows: readonly Benchmark[] = [
  {
    ...idleRow("processor, of one core", checkout, ({ cpuPercent }) => cpuPercent),
    unit: "%",
    target: { atMost: 0.1 },
  },
  ...memoryRows("", checkout),
  {
    ...idleRow(
      "read(2) of all kinds, state reads among them",
      checkout,
      ({ readsPerSecond }) => readsPerSecond,
    ),
    unit: "/s", // The target of one read per second applies only to shared storage; see `state_reads.ts`.
    remark: "reads of shared storage are measured separately",
  },
  ...memoryRows("executable, ", installed, whyNoExecutable),
  ...memoryRows("executable begun with seed, ", seeded, whyNoExecutable),
];

function memoryRows(
  prefix: string,
  measure: Measure,
  skipReason?: Benchmark["skipReason"],
): Benchmark[] {
  const resident = idleRow(
    `${prefix}resident memory`,
    measure,
    ({ residentMB }) => residentMB,
    ({ emptyMB }) => emptyMB,
  );
  const own = idleRow(
    `${prefix}memory over ${empty}`,
    measure,
    ({ residentMB, emptyMB }) => residentMB - emptyMB,
  );
  return [
    { ...resident, floor: empty, skipReason, target: { atMost: 80 } },
    { ...own, skipReason, target: { atMost: 30 } },
  ];
}

function idleRow(name: string, measure: Measure, pick: Figure, pickFloor?: Figure): Benchmark {
  return {
    name: `idle agent: ${name}`,
    unit: "MB",
    rounds: 1,
    prepare: (isShort) =>
      Promise.resolve({
        sample: async () => pick(await measure(isShort)),
        floor: pickFloor && (async () => pickFloor(await measure(isShort))),
      }),
  };
}

/** Caches the measurement. `isShort` is constant during a run, so it is not part of the cache key. */
function once(measure: Measure): Measure {
  let facts: Promise<IdleUsage> | undefined;
  return (isShort) => facts ??= measure(isShort);
}
