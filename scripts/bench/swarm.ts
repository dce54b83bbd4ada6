import { BenchAgent, replaceableTemplate } from "./support/agent.ts";
import { AgentWorkload } from "./support/workloads.ts";
import { type LifecycleStep, timeLifecycle, type Workload } from "./support/lifecycle.ts";
import { cpuMsOf, residentMBOf, sleep } from "./support/process_stats.ts";
import { firstLineOf } from "./runner/result.ts";
import { type Benchmark, replaySamples } from "./runner/benchmark.ts";
import { Swarm, whyNoSwarm } from "./support/docker_swarm.ts";

const peer = "Docker Swarm";
const many = 100;
const manyShort = 10;
const rounds = 3;
const settleMs = 10_000;
const windowMs = 20_000;
const windowMsShort = 5_000;

/** The duration of each lifecycle step of a workload, and the orchestrator's idle cost. */
interface Measurement extends Readonly<Record<LifecycleStep, number>> {
  /** CPU usage while idle, as a percentage of one core. */
  readonly idlePercent: number;
  readonly idleMB: number;
}

interface Both {
  readonly ours: readonly Measurement[];
  readonly theirs: readonly Measurement[];
}

const changes = {
  run: "start",
  update: "change",
  delete: "delete",
} satisfies Partial<Record<LifecycleStep, string>>;

/**
 * Benchmarks an agent against Docker Swarm. Both run the same workload alternately on this machine, each as a single
 * node.
 */
export const rows: readonly Benchmark[] = [
  ...changeRows(1),
  ...changeRows(many),
  { ...versusSwarm(`idle with ${many} processes, processor`, many, "idlePercent"), unit: "%" },
  { ...versusSwarm(`idle with ${many} processes, resident memory`, many, "idleMB"), unit: "MB" },
];

let swarm: Promise<Swarm> | undefined;
const measurements = new Map<number, Promise<Both>>();

export async function close(): Promise<void> {
  const ending = swarm;
  swarm = undefined;
  measurements.clear();
  await (await ending?.catch(() => undefined))?.close();
}

function changeRows(count: number): Benchmark[] {
  const processes = count === 1 ? "one process" : `${count} processes`;
  return Object.entries(changes).map(([change, verb]) =>
    versusSwarm(`${verb} ${processes}`, count, change as LifecycleStep)
  );
}

function versusSwarm(words: string, count: number, what: keyof Measurement): Benchmark {
  return {
    name: `swarm: ${words}`,
    unit: "ms",
    rounds: count === 1 ? rounds : 1,
    floor: peer,
    skipReason: async () => await whyNoSwarm() ?? await whyNotStarted(),
    prepare: async (isShort) => {
      const { ours, theirs } = await measured(count, isShort);
      const isLess = isShort && count > 1;
      return {
        sample: replaySamples(ours.map((each) => each[what])),
        floor: replaySamples(theirs.map((each) => each[what])),
        floorName: isLess ? `${peer}; only ${manyShort} instead of ${count}` : peer,
      };
    },
  };
}

/**
 * Returns why Docker Swarm cannot start, or `undefined`. Only a real start shows whether the machine permits Docker.
 */
async function whyNotStarted(): Promise<string | undefined> {
  try {
    await (swarm ??= Swarm.start());
  } catch (error) {
    return `${peer} does not start here: ${firstLineOf(error)}`;
  }
}

function measured(count: number, isShort: boolean): Promise<Both> {
  const both = measurements.get(count) ?? measureAlternately(count, isShort);
  measurements.set(count, both);
  return both;
}

async function measureAlternately(count: number, isShort: boolean): Promise<Both> {
  const wanted = isShort && count > 1 ? manyShort : count;
  const other = await swarm!;
  const agent = await BenchAgent.start();
  const [ours, theirs]: Measurement[][] = [[], []];
  try {
    await agent.register("sleepers", replaceableTemplate(wanted));
    const useOfAgent = () => ({ cpuMs: cpuMsOf(agent.pid), residentMB: residentMBOf(agent.pid) });
    const window = count === 1 ? 0 : isShort ? windowMsShort : windowMs;
    for (let round = 0; round < (count === 1 ? rounds + 1 : 1); round++) {
      const name = `s${round}`;
      ours.push(
        await measureWorkload(
          new AgentWorkload(agent, name, wanted),
          () => agent.newMarks(),
          useOfAgent,
          window,
        ),
      );
      theirs.push(
        await measureWorkload(
          other.workload(name, wanted),
          () => other.newMarks(),
          () => other.usage(),
          window,
        ),
      );
    }
    return { ours, theirs };
  } finally {
    await agent.close();
  }
}

async function measureWorkload(
  workload: Workload,
  newMarks: () => Promise<string>,
  use: Swarm["usage"],
  window: number,
): Promise<Measurement> {
  let idle = { idlePercent: NaN, idleMB: NaN };
  const whileReady = async () => {
    if (window === 0) return;
    await sleep(settleMs);
    const { cpuMs } = use();
    await sleep(window);
    const after = use();
    idle = { idlePercent: (after.cpuMs - cpuMs) / window * 100, idleMB: after.residentMB };
  };
  return { ...await timeLifecycle(workload, newMarks, { hasUpdate: true, whileReady }), ...idle };
}
