/** Benchmarks how the cost of a rollout to every host grows with the cluster. */
import { RolloutCluster } from "../../tests/support/cluster/rollout_cluster.ts";
import { type Benchmark, replaySamples, timeMs } from "./runner/benchmark.ts";
import { quantile } from "./runner/result.ts";
import { eachHostTemplate } from "./support/agent.ts";
import { AgentCluster } from "./support/agent_cluster.ts";
import { sleep } from "./support/process_stats.ts";

const steps = ["deploy", "update"] as const;
const queries = ["host list", "cluster status", "why measured"];

/** After its start, an agent warms its caches and collects garbage. */
const warmUpMs = 75_000;
const idleWindowMs = 10_000;

/** The figures of one cluster, by step or query. */
type Figures = Record<string, number>;

const real = cached(measureAgents);
const simulated = cached(countOperations);

export const rows: readonly Benchmark[] = [
  ...[...steps, "deletion"].map((step) =>
    agentsRow(`CPU per host, ${step}`, async (large) => ({
      sample: replaySamples([large[step]]),
      floor: replaySamples([(await real(10))[step]]),
      floorName: "10 agents",
      target: { ratioAtMost: 1.3 },
    }))
  ),
  ...steps.map((step) =>
    agentsRow(`CPU per host, ${step}, absolute`, (large) => ({
      sample: replaySamples([large[step]]),
      target: { atMost: 200 },
    }))
  ),
  ...queries.map((query) =>
    agentsRow(`"${query}" during an update`, (large) => ({
      sample: replaySamples([large[query]]),
      floor: replaySamples([large[`idle ${query}`]]),
      floorName: "idle",
      target: { atMost: Math.max(1_000, 3 * large[`idle ${query}`]) },
    }))
  ),
  ...steps.map((step): Benchmark => ({
    name: `rollout: 1000 simulated hosts, file operations per host, ${step}`,
    unit: "times",
    rounds: 1,
    floor: "10 hosts",
    target: { ratioAtMost: 2 },
    remark: "100 hosts with --short",
    optInFilter: "1000 simulated",
    limitMs: 60 * 60_000,
    prepare: async (isShort) => ({
      sample: replaySamples([(await simulated(isShort ? 100 : 1_000))[step]]),
      floor: replaySamples([(await simulated(10))[step]]),
    }),
  })),
];

type Prepared = Awaited<ReturnType<Benchmark["prepare"]>>;

function agentsRow(
  name: string,
  prepare: (large: Figures) => Prepared | Promise<Prepared>,
): Benchmark {
  return {
    name: `rollout: 100 agents, ${name}`,
    remark: "40 agents with --short",
    unit: "ms",
    rounds: 1,
    optInFilter: "100 agents",
    limitMs: 30 * 60_000,
    skipReason: () => Deno.systemMemoryInfo().total < 20e9 ? "it needs 20 GB of memory" : undefined,
    prepare: async (isShort) => await prepare(await real(isShort ? 40 : 100)),
  };
}

/** The CPU figures exclude the time that idle agents use, because a rollout lasts longer if more agents share the machine. */
async function measureAgents(hosts: number): Promise<Figures> {
  await using cluster = await AgentCluster.start(hosts);
  const [first, last] = [cluster.agents[0], cluster.agents.at(-1)!];
  const roll = async (service: string): Promise<void> => {
    const inputs = { mark: await first.newMarks() };
    await first.settled(service, await first.deploy(service, "sleeper", inputs));
  };
  const timeQuery = (query: string): Promise<number> =>
    timeMs(() => last.command(...query.split(" ")));
  await first.register("sleeper", eachHostTemplate());
  await sleep(warmUpMs);
  const idleShare = await cluster.cpuShare(idleWindowMs);
  console.error(`  ${hosts} agents, each idle at ${(idleShare * 100).toFixed(2)} % of a core`);
  await roll("warm-up");
  const figures: Figures = {};
  const measure = async (step: string, change: () => Promise<unknown>): Promise<void> => {
    const before = cluster.cpuMs();
    const elapsedMs = await timeMs(change);
    figures[step] = cluster.cpuMs() - before - idleShare * elapsedMs;
    console.error(`  ${step}: ${Math.round(elapsedMs)} ms, ${Math.round(figures[step])} ms of CPU`);
  };
  for (const step of steps) await measure(step, () => roll("measured"));
  // The queries get their own update, so that the CPU figures exclude them.
  const busy = queries.map((): number[] => []);
  let isRolling = true;
  const ask = async (): Promise<void> => {
    while (isRolling) {
      for (const [at, query] of queries.entries()) busy[at].push(await timeQuery(query));
    }
  };
  await Promise.all([roll("measured").finally(() => isRolling = false), ask()]);
  await sleep(idleWindowMs);
  for (const [at, query] of queries.entries()) {
    figures[query] = quantile(busy[at], 0.5);
    figures[`idle ${query}`] = Math.min(await timeQuery(query), await timeQuery(query));
  }
  await first.remove("warm-up");
  await measure("deletion", () => first.remove("measured"));
  return figures;
}

async function countOperations(hosts: number): Promise<Figures> {
  using cluster = await RolloutCluster.start(hosts);
  return {
    deploy: await cluster.countOperations("v1"),
    update: await cluster.countOperations("v2"),
  };
}

function cached(measure: (hosts: number) => Promise<Figures>): typeof measure {
  const results = new Map<number, Promise<Figures>>();
  return (hosts) => results.get(hosts) ?? results.set(hosts, measure(hosts)).get(hosts)!;
}
