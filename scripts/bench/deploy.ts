import { BenchAgent, replaceableTemplate } from "./support/agent.ts";
import { AgentWorkload, manualWorkload, type Systemd } from "./support/workloads.ts";
import { type LifecycleStep, timeLifecycle } from "./support/lifecycle.ts";
import { type Benchmark, type BenchTarget, replaySamples } from "./runner/benchmark.ts";

const many = 100;
const rounds = { [1]: 15, [many]: 3 };
const roundsShort = { [1]: 3, [many]: 1 };

type Times = Readonly<Record<LifecycleStep, number>>;

/**
 * The duration of each lifecycle step for the same processes, managed alternately by an agent and by plain commands.
 */
interface Measured {
  readonly systemd: Systemd;
  readonly byAgent: readonly Times[];
  readonly byHand: readonly Times[];
}

const measured = new Map<number, Promise<Measured>>();

/** Benchmarks the agent's overhead on a deploy, compared with starting the same processes by plain commands. */
export const rows: readonly Benchmark[] = [
  deployRow("one bare process, until it runs", 1, "run"),
  deployRow("one bare process, until it counts as ready", 1, "ready"),
  deployRow("100 bare processes, until they run", many, "run", { ratioAtMost: 1.3 }),
  deployRow("100 bare processes, until they count as ready", many, "ready"),
  deployRow("100 bare processes changed, until the new ones run", many, "update", {
    ratioAtMost: 1.3,
  }),
  deployRow("100 bare processes deleted, until all is gone", many, "delete", { ratioAtMost: 1.5 }),
];

/**
 * The target `underSystemd` applies only on hosts with systemd. Without systemd the baseline is an unsupervised spawn,
 * which is not comparable.
 */
function deployRow(
  name: string,
  count: 1 | typeof many,
  change: LifecycleStep,
  underSystemd?: BenchTarget,
): Benchmark {
  return {
    name: `deploy: ${name}`,
    unit: "ms",
    rounds: rounds[count],
    prepare: async (isShort) => {
      const times = measured.get(count) ?? measure(count, (isShort ? roundsShort : rounds)[count]);
      measured.set(count, times);
      const { systemd, ...by } = await times;
      return {
        target: systemd === "none" ? undefined : underSystemd,
        floorName: manualWorkload(systemd, count).descriptions[change],
        sample: replaySamples(by.byAgent.map((each) => each[change])),
        floor: replaySamples(by.byHand.map((each) => each[change])),
      };
    },
  };
}

/** Measures all rounds. The first round warms up caches and is discarded. */
async function measure(count: number, rounds: number): Promise<Measured> {
  const agent = await BenchAgent.start();
  try {
    const [{ systemd }] = await agent.client.call("hosts", {});
    await agent.register("sleepers", replaceableTemplate(count));
    const hand = manualWorkload(systemd, count);
    const times: Record<"byAgent" | "byHand", Times[]> = { byAgent: [], byHand: [] };
    const options = { hasUpdate: count > 1 };
    for (let round = 0; round <= rounds; round++) {
      const deployed = new AgentWorkload(agent, `s${round}`, count);
      times.byHand.push(await timeLifecycle(hand, () => agent.newMarks(), options));
      times.byAgent.push(await timeLifecycle(deployed, () => agent.newMarks(), options));
    }
    return { systemd, byAgent: times.byAgent.slice(1), byHand: times.byHand.slice(1) };
  } finally {
    await agent.close();
  }
}
