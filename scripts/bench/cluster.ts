import { type ClusterHost, SimulatedCluster } from "../../core/sim/cluster/mod.ts";
import {
  clusterParts,
  embedded,
  fullDeployRequest,
} from "../../tests/support/cluster/cluster_service.ts";
import { type Benchmark, replaySamples } from "./runner/benchmark.ts";

const instances = 20;
const roundsShort = 3;

/**
 * The maximum number of hosts whose gossip state is polled. Polling all hosts would cost more than simulating the
 * cluster.
 */
const polledMax = 100;

/** The sizes of the simulated clusters. All agents run in one process, in virtual time. */
const sizes = [
  { hosts: 100, rounds: 10 },
  { hosts: 1_000, rounds: 1, optInFilter: "1000 simulated" },
];

/** The measurements of one cluster, in virtual milliseconds. */
interface Measured {
  /** The time from the last agent's start until every host sees every other host as alive. */
  readonly agreedMs: number;
  readonly failovers: readonly Failover[];
}

/**
 * The time from a host's failure until gossip first reported the failure, and until all its instances had started on
 * other hosts.
 */
interface Failover {
  readonly detectedMs: number;
  readonly startedMs: number;
}

export const rows: readonly Benchmark[] = sizes.flatMap(rowsOf);

function rowsOf({ hosts, rounds, optInFilter }: (typeof sizes)[number]): Benchmark[] {
  let measurements: Promise<Measured> | undefined;
  const of = `${hosts} simulated hosts`;
  // The runner takes one extra warm-up sample, so the recorded samples are replayed cyclically.
  const row = (
    name: string,
    rest: Partial<Benchmark>,
    all: (of: Measured) => number[],
  ): Benchmark => ({
    name: `cluster: ${name}, ${of}`,
    unit: "ms",
    rounds,
    ...rest,
    optInFilter,
    prepare: async (isShort) => {
      measurements ??= measure(hosts, isShort ? Math.min(rounds, roundsShort) : rounds);
      return { sample: replaySamples(all(await measurements)) };
    },
  });
  return [
    row("from start until membership converges", { rounds: 1 }, ({ agreedMs }) => [agreedMs]),
    row(
      "from a host failure until gossip reports it",
      {},
      ({ failovers }) => failovers.map(({ detectedMs }) => detectedMs),
    ),
    row(
      "from a host failure until its instances start on other hosts",
      {},
      ({ failovers }) => failovers.map(({ startedMs }) => startedMs),
    ),
    row(
      "from gossip's report until the instances start",
      { target: { atMost: 5_000 } },
      ({ failovers }) => failovers.map(({ startedMs, detectedMs }) => startedMs - detectedMs),
    ),
  ];
}

async function measure(hosts: number, rounds: number): Promise<Measured> {
  const options = { seed: 1, hosts, parts: clusterParts, embedded };
  const cluster = await SimulatedCluster.formed(options);
  await cluster.start(20);
  const agreedMs = await untilAllAgree(cluster);
  const { handlers } = cluster.hosts[0].agentProcess!.agent!;
  const request = fullDeployRequest("alpha", { version: "v1", count: instances });
  await cluster.clock.run(handlers.services.deploy(request));
  await cluster.clock.advance(30_000);
  const failovers: Failover[] = [];
  for (let round = 0; round < rounds; round++) {
    if (round > 0) await cluster.clock.advance(60_000);
    failovers.push(await failOver(cluster));
  }
  for (const host of cluster.hosts) host.stop();
  return { agreedMs, failovers };
}

async function untilAllAgree({ clock, hosts }: SimulatedCluster): Promise<number> {
  const startMs = clock.monotonicMs();
  const agrees = ({ agentProcess: life }: ClusterHost) =>
    life?.agent !== undefined &&
    hosts.every(({ name }) => life.agent!.membership.liveness(name) === "alive");
  for (const host of hosts) {
    while (!agrees(host)) {
      if (clock.monotonicMs() - startMs > 300_000) {
        throw new Error(`${host.name} did not see all hosts as alive in time`);
      }
      await clock.advance(100);
    }
  }
  return clock.monotonicMs() - startMs;
}

/** Powers off a host that runs instances, measures the failover, and powers the host back on. */
async function failOver(cluster: SimulatedCluster): Promise<Failover> {
  const { clock, hosts } = cluster;
  const running = () => hosts.reduce((sum, { machine }) => sum + machine.running().length, 0);
  const victim = hosts.findLast(({ machine }) => machine.running().length > 0)!;
  const before = running();
  const startMs = clock.monotonicMs();
  victim.powerOff();
  const every = Math.ceil(hosts.length / polledMax);
  const polled = hosts.filter((host, index) => host !== victim && index % every === 0);
  const isDetected = () =>
    polled.some(({ agentProcess: life }) =>
      life?.agent?.membership.list().some(({ id, gossip }) =>
        id === victim.name && gossip === "dead"
      )
    );
  let detectedMs = Infinity;
  while (running() < before && clock.monotonicMs() - startMs < 120_000) {
    await clock.advance(100);
    if (detectedMs === Infinity && isDetected()) detectedMs = clock.monotonicMs() - startMs;
  }
  if (running() < before) {
    throw new Error(`the instances of ${victim.name} did not start on other hosts`);
  }
  const startedMs = clock.monotonicMs() - startMs;
  victim.powerOn();
  return { detectedMs: Math.min(detectedMs, startedMs), startedMs };
}
