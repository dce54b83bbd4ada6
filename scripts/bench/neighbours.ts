import { type Benchmark, timeMs } from "./runner/benchmark.ts";
import { BenchAgent } from "./support/agent.ts";
import {
  deployServer,
  fillWithNeighbours,
  heartbeatMs,
  runningServices,
  untilSettled,
  writeHeartbeats,
} from "./support/connected_services.ts";
import { cpuMsOf, untilQuiet } from "./support/process_stats.ts";

const few = 10;
const many = 10_000;
const manyShort = 1_000;

/**
 * Benchmarks a deploy beside services that have sites, data and clients: compares an agent with many neighbours to an agent with few,
 * running side by side.
 */
export const rows: readonly Benchmark[] = [
  {
    ...neighboursRow(
      "a deploy beside 10,000 services",
      (agent) => timeMs(() => deployServer(agent, "shop")),
    ),
    target: { ratioAtMost: 1.2 },
  },
  neighboursRow("processor time of that deploy, until the agent is idle", async (agent) => {
    const before = cpuMsOf(agent.pid);
    await deployServer(agent, "shop");
    await untilQuiet(agent.pid);
    return cpuMsOf(agent.pid) - before;
  }),
  {
    ...neighboursRow("the first deploy of a service with a site", async (agent) => {
      const ms = await timeMs(() => deployServer(agent, "one-more"));
      await agent.remove("one-more");
      return ms;
    }),
    target: { ratioAtMost: 1.2 },
  },
];

const agents: BenchAgent[] = [];
let filled: Promise<unknown> | undefined;
let heartbeats: ReturnType<typeof setInterval> | undefined;

/** Stops the agents that the benchmarks share. */
export async function close(): Promise<void> {
  await filled?.catch(() => {});
  filled = undefined;
  clearInterval(heartbeats);
  await Promise.all(agents.splice(0).map((agent) => agent.close()));
}

function neighboursRow(name: string, measure: (agent: BenchAgent) => Promise<number>): Benchmark {
  return {
    name: `neighbours: ${name}`,
    unit: "ms",
    prepare: async (isShort) => {
      await (filled ??= fill([few, isShort ? manyShort : many]));
      return {
        sample: () => measure(agents[1]),
        floor: () => measure(agents[0]),
        floorName: `the same beside ${few}${
          isShort ? `; only ${manyShort} instead of ${many}` : ""
        }`,
      };
    },
  };
}

async function fill(counts: readonly number[]): Promise<void> {
  for (const _ of counts) agents.push(await BenchAgent.start({ onlyRunning: runningServices }));
  heartbeats = setInterval(() => agents.forEach(writeHeartbeats), heartbeatMs);
  // Copying blocks the heartbeats, so the larger cluster is filled first.
  for (const index of [1, 0]) await fillWithNeighbours(agents[index], counts[index]);
  await Promise.all(agents.map(untilSettled));
}
