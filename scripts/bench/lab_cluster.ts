import { whyNoLab } from "../../tests/lab/machine.ts";
import { inParallel, sleepersTemplate } from "./support/agent.ts";
import {
  bringBack,
  deployMoving,
  type Failover,
  loseHost,
  mostLoaded,
  movingService,
} from "./support/lab_failover.ts";
import { LabCluster, type UnitUsage } from "./support/lab_hosts.ts";
import { sleep } from "./support/process_stats.ts";
import { type Benchmark, replaySamples, timeMs } from "./runner/benchmark.ts";

const starts = 5;
const failovers = 5;
const roundsShort = 2;

const services = 100;
const hosts = 3;
const settleMs = 30_000;
const windowMs = 60_000;
const windowMsShort = 10_000;

/** The resource usage of an idle agent. */
interface Idle extends UnitUsage {
  /** CPU usage during the measurement window, as a percentage of one core. */
  readonly cpuPercent: number;
}

/**
 * Benchmarks joins, failover and idle cost on three lab hosts with real systemd. `cluster.ts` is the simulated
 * counterpart.
 */
export const rows: readonly Benchmark[] = [
  row(
    "from a join until membership converges",
    { rounds: hosts - 1 },
    ({ cluster }) => cluster.joinsMs,
  ),
  row("from start until membership converges", { rounds: starts }, (measures) => measures.starts()),
  failoverRow("from a power loss until host list reports it", ({ detectedMs }) => detectedMs),
  failoverRow("from a power loss until the instances run on other hosts", (each) => each.runningMs),
  {
    ...failoverRow(
      "from the report in host list until the instances run",
      ({ detectedMs, runningMs }) => runningMs - detectedMs,
    ),
    target: { atMost: 5_000 },
  },
  failoverRow(
    "from a power loss until the instances are ready on other hosts",
    ({ readyMs }) => readyMs,
  ),
  idleRow("processor of an idle agent, of one core,", ({ cpuPercent }) => cpuPercent, {
    unit: "%",
  }),
  idleRow("resident memory of an idle agent", ({ residentMB }) => residentMB, {
    unit: "MB",
  }),
  idleRow("its share of memory (PSS)", ({ proportionalMB }) => proportionalMB, {
    unit: "MB",
  }),
];

let shared: Promise<Measurements> | undefined;

/** Removes the lab hosts that the benchmarks share. */
export async function close(): Promise<void> {
  const ending = shared;
  shared = undefined;
  await (await ending?.catch(() => undefined))?.cluster.close();
}

function row(
  name: string,
  rest: Partial<Benchmark>,
  take: (measures: Measurements) => readonly number[] | Promise<readonly number[]>,
): Benchmark {
  return {
    unit: "ms",
    ...rest,
    name: `cluster: ${name}, ${hosts} lab hosts`,
    optInFilter: `${hosts} lab hosts`,
    skipReason: whyNoLab,
    prepare: async (isShort) => {
      const measures =
        await (shared ??= LabCluster.form(log).then((cluster) =>
          new Measurements(cluster, isShort)
        ));
      return { sample: replaySamples(await take(measures)) };
    },
  };
}

function failoverRow(name: string, pick: (failover: Failover) => number): Benchmark {
  return row(
    name,
    { rounds: failovers },
    async (measures) => (await measures.failovers()).map(pick),
  );
}

/** Defines a benchmark of idle cost, with one sample per host. */
function idleRow(name: string, pick: (idle: Idle) => number, rest: Partial<Benchmark>): Benchmark {
  return row(
    `${name} with ${services} services`,
    { rounds: hosts, ...rest },
    async (measures) => (await measures.idle()).map(pick),
  );
}

/** Takes each measurement of the cluster once, and caches the result for all benchmarks that report it. */
class Measurements {
  readonly cluster: LabCluster;
  readonly #isShort: boolean;
  #starts: Promise<number[]> | undefined;
  #failovers: Promise<Failover[]> | undefined;
  #idle: Promise<Idle[]> | undefined;

  constructor(cluster: LabCluster, isShort: boolean) {
    this.cluster = cluster;
    this.#isShort = isShort;
  }

  starts(): Promise<number[]> {
    return this.#starts ??= this.#repeat(starts, async () => {
      const ms = await this.cluster.startAgents();
      log(`  converged after ${seconds(ms)}`);
      return ms;
    });
  }

  failovers(): Promise<Failover[]> {
    return this.#failovers ??= this.#failOver();
  }

  idle(): Promise<Idle[]> {
    return this.#idle ??= this.#measureIdle();
  }

  async #repeat<T>(rounds: number, work: () => Promise<T>): Promise<T[]> {
    const results: T[] = [];
    for (let round = 0; round < (this.#isShort ? roundsShort : rounds); round++) {
      results.push(await work());
    }
    return results;
  }

  /**
   * Measures several failovers. Each failed host rejoins and removes its moved instances before the next host loses
   * power.
   */
  async #failOver(): Promise<Failover[]> {
    const { cluster } = this;
    await deployMoving(cluster);
    const results = await this.#repeat(failovers, async () => {
      const victim = await mostLoaded(cluster);
      const result = await loseHost(cluster, victim);
      log(
        `  ${victim}: reported dead after ${
          seconds(result.detectedMs)
        }, instances running on other hosts after ` +
          `${seconds(result.runningMs)}, ready after ${seconds(result.readyMs)}`,
      );
      const backMs = await timeMs(() => bringBack(cluster, victim));
      log(`  ${victim}: rejoined and removed its moved instances after ${seconds(backMs)}`);
      return result;
    });
    await cluster.client("h1").remove(movingService);
    return results;
  }

  async #measureIdle(): Promise<Idle[]> {
    const { cluster } = this;
    const first = cluster.client("h1");
    await first.register("sleeper", sleepersTemplate(1));
    const names = Array.from({ length: services }, (_, index) => `s${index}`);
    const deployMs = await timeMs(() =>
      inParallel(4, names, async (service) => {
        await first.settled(service, await first.deploy(service, "sleeper", { mark: "/tmp" }));
      })
    );
    log(`  ${services} services after ${seconds(deployMs)}`);
    await sleep(this.#isShort ? windowMsShort : settleMs);
    const before = await cluster.agentUsage();
    const ms = await timeMs(() => sleep(this.#isShort ? windowMsShort : windowMs));
    return (await cluster.agentUsage()).map((use, at) => {
      const cpuPercent = (use.cpuMs - before[at].cpuMs) / ms * 100;
      const [percent, megabytes] = [cpuPercent.toFixed(2), use.residentMB.toFixed(0)];
      log(`  ${cluster.names[at]}: ${percent} % of a core, ${megabytes} MB`);
      return { ...use, cpuPercent };
    });
  }
}

function log(line: string): void {
  console.error(line);
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
