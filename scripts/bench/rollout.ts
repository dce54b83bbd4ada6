/** Benchmarks how the cost of a rollout to every host grows with the cluster. */
import { rollOutProject, startForProject } from "../../tests/support/cluster/project_rollout.ts";
import { RolloutCluster } from "../../tests/support/cluster/rollout_cluster.ts";
import { type Benchmark, replaySamples, timeMs } from "./runner/benchmark.ts";
import { quantile } from "./runner/result.ts";
import { type BenchAgent, eachHostTemplate } from "./support/agent.ts";
import { AgentCluster } from "./support/agent_cluster.ts";
import { sleep } from "./support/process_stats.ts";

const steps = ["deploy", "update"] as const;
const changes: Record<string, (first: BenchAgent, service: string) => Promise<unknown>> = {
  deploy: rollOut,
  update: rollOut,
  deletion: (first, service) => first.remove(service),
};
const queries = ["host list", "cluster status", "why measured"];

/** After its start, an agent warms its caches and collects garbage. */
const warmUpMs = 75_000;
const idleWindowMs = 10_000;
/** An earlier round only warms the agents. */
const measuredRounds = 3;
const smallHosts = 10;

/** The figures of one cluster, by step or query. */
type Figures = Record<string, number>;

const real = cached(measureAgents);
const realInSmallClusters = cached((hosts) => measureAgents(smallHosts, hosts / smallHosts));
const simulated = cached(countOperations);

export const rows: readonly Benchmark[] = [
  ...Object.keys(changes).flatMap((step) => [
    agentsRow(`CPU per host, ${step}`, async (large) => ({
      sample: replaySamples([large[step]]),
      floor: replaySamples([(await real(smallHosts))[step]]),
      floorName: "10 agents",
      target: { ratioAtMost: 1.3 },
    })),
    // Agents that share a machine also share its CPU caches. This floor has as many agents, so only the cluster's size differs.
    agentsRow(`CPU per host, ${step}, at equal load`, async (large, hosts) => ({
      sample: replaySamples([large[step]]),
      floor: replaySamples([(await realInSmallClusters(hosts))[step]]),
      floorName: "as many agents in clusters of 10",
      target: { ratioAtMost: 1.3 },
    })),
  ]),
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
  {
    name: "rollout: 200 simulated hosts, file operations per host, update of a site",
    unit: "times",
    rounds: 1,
    floor: "10 hosts",
    target: { ratioAtMost: 2 },
    remark: "40 hosts with --short",
    optInFilter: "200 simulated",
    limitMs: 60 * 60_000,
    prepare: (isShort) =>
      Promise.resolve({
        sample: () => countSiteUpdate(isShort ? 40 : 200),
        floor: () => countSiteUpdate(smallHosts),
      }),
  },
  {
    name: "rollout: 40 simulated hosts, reads of each other status, update of a compose project",
    unit: "times",
    rounds: 1,
    floor: "10 hosts",
    target: { ratioAtMost: 0.5 },
    remark: "three quarters of the hosts have a replica",
    optInFilter: "40 simulated",
    limitMs: 20 * 60_000,
    prepare: () =>
      Promise.resolve({
        sample: () => countProjectUpdate(40),
        floor: () => countProjectUpdate(smallHosts),
      }),
  },
];

type Prepared = Awaited<ReturnType<Benchmark["prepare"]>>;

function agentsRow(
  name: string,
  prepare: (large: Figures, hosts: number) => Prepared | Promise<Prepared>,
): Benchmark {
  return {
    name: `rollout: 100 agents, ${name}`,
    remark: "40 agents with --short",
    unit: "ms",
    rounds: 1,
    optInFilter: "100 agents",
    limitMs: 30 * 60_000,
    skipReason: () => Deno.systemMemoryInfo().total < 20e9 ? "it needs 20 GB of memory" : undefined,
    async prepare(isShort) {
      const hosts = isShort ? 40 : 100;
      return await prepare(await real(hosts), hosts);
    },
  };
}

/**
 * Measures clusters that share this machine and make each change at the same time. The CPU figures exclude the time that idle agents
 * use, because a rollout lasts longer if more agents share the machine.
 */
async function measureAgents(hosts: number, clusterCount = 1): Promise<Figures> {
  await using stack = new AsyncDisposableStack();
  const clusters: AgentCluster[] = [];
  while (clusters.length < clusterCount) clusters.push(stack.use(await AgentCluster.start(hosts)));
  const everywhere = (change: (first: BenchAgent) => Promise<unknown>): Promise<unknown> =>
    Promise.all(clusters.map(({ agents }) => change(agents[0])));
  const cpuMs = (): number => clusters.reduce((sum, each) => sum + each.cpuMs(), 0) / clusterCount;
  await everywhere((first) => first.register("sleeper", eachHostTemplate()));
  await sleep(warmUpMs);
  const idleFromMs = cpuMs();
  const idleMs = await timeMs(() => sleep(idleWindowMs));
  const idleShare = (cpuMs() - idleFromMs) / idleMs;
  console.error(
    `  ${clusterCount} × ${hosts} agents, each idle at ${(idleShare * 100).toFixed(2)} % of a core`,
  );
  const samples: Record<string, number[]> = {};
  for (let round = 0; round <= measuredRounds; round++) {
    for (const [step, change] of Object.entries(changes)) {
      const before = cpuMs();
      const elapsedMs = await timeMs(() => everywhere((first) => change(first, `s${round}`)));
      const usedMs = cpuMs() - before - idleShare * elapsedMs;
      console.error(`  ${step}: ${Math.round(elapsedMs)} ms, ${Math.round(usedMs)} ms of CPU`);
      if (round > 0) (samples[step] ??= []).push(usedMs);
    }
  }
  return {
    ...Object.fromEntries(Object.entries(samples).map(([step, all]) => [step, quantile(all, 0.5)])),
    ...(hosts > smallHosts && await measureQueries(clusters[0])),
  };
}

/** The queries get their own update, so that the CPU figures exclude them. */
async function measureQueries({ agents }: AgentCluster): Promise<Figures> {
  const timeQuery = (query: string): Promise<number> =>
    timeMs(() => agents.at(-1)!.command(...query.split(" ")));
  await rollOut(agents[0], "measured");
  const busy = queries.map((): number[] => []);
  let isRolling = true;
  const ask = async (): Promise<void> => {
    while (isRolling) {
      for (const [at, query] of queries.entries()) busy[at].push(await timeQuery(query));
    }
  };
  await Promise.all([rollOut(agents[0], "measured").finally(() => isRolling = false), ask()]);
  await sleep(idleWindowMs);
  const figures: Figures = {};
  for (const [at, query] of queries.entries()) {
    figures[query] = quantile(busy[at], 0.5);
    figures[`idle ${query}`] = Math.min(await timeQuery(query), await timeQuery(query));
  }
  return figures;
}

/** Deploys or updates a service with one process on every host. */
async function rollOut(first: BenchAgent, service: string): Promise<void> {
  const inputs = { mark: await first.newMarks() };
  await first.settled(service, await first.deploy(service, "sleeper", inputs));
}

async function countOperations(hosts: number): Promise<Figures> {
  using cluster = await RolloutCluster.start(hosts);
  return {
    deploy: await cluster.countOperations("v1"),
    update: await cluster.countOperations("v2"),
  };
}

/** The site has a replica on every host, and three hosts are fronts. */
async function countSiteUpdate(hosts: number): Promise<number> {
  using cluster = await RolloutCluster.startWithSite(hosts);
  await cluster.countOperations("v1");
  return await cluster.countOperations("v2");
}

/** A host needs every member's status for the DNS names, so the figure is its reads for each other member. */
async function countProjectUpdate(hosts: number): Promise<number> {
  using cluster = await startForProject(hosts);
  const replicas = Math.floor(hosts * 3 / 4);
  await rollOutProject(cluster, "v1", replicas);
  const traffic = await rollOutProject(cluster, "v2", replicas);
  console.error(`  ${hosts} hosts: ${JSON.stringify(traffic)}`);
  return traffic.memberReads / (replicas - 1);
}

function cached(measure: (hosts: number) => Promise<Figures>): typeof measure {
  const results = new Map<number, Promise<Figures>>();
  return (hosts) => results.get(hosts) ?? results.set(hosts, measure(hosts)).get(hosts)!;
}
