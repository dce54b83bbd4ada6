import { BenchAgent, inParallel, sleepersTemplate } from "./support/agent.ts";
import { cpuMsOf, untilQuiet } from "./support/process_stats.ts";
import { type Benchmark, type PreparedBench, replaySamples } from "./runner/benchmark.ts";

const many = 100;
const manyShort = 20;
const rounds = 3;

/**
 * Benchmarks the agent's CPU time per deploy with many services, compared with the same agent without services.
 * Includes work after the deploy, because systemd signals every unit after a reload.
 */
export const rows: readonly Benchmark[] = [{
  name: `deploy: processor time of the agent with ${many} services`,
  unit: "ms",
  rounds,
  target: { ratioAtMost: 2 },
  prepare,
}];

async function prepare(isShort: boolean): Promise<PreparedBench> {
  const agent = await BenchAgent.start();
  const marks = await agent.newMarks();
  const add = async (service: string) => {
    await agent.settled(service, await agent.deploy(service, "sleeper", { mark: marks }));
  };
  const deployCost = async () => {
    await untilQuiet(agent.pid);
    const before = cpuMsOf(agent.pid, true);
    await add("one-more");
    await untilQuiet(agent.pid);
    const cost = cpuMsOf(agent.pid, true) - before;
    await agent.remove("one-more");
    return cost;
  };
  await agent.register("sleeper", sleepersTemplate(1));
  await deployCost(); // Warms up caches.
  const floors: number[] = [];
  for (let round = 0; round < (isShort ? 1 : rounds); round++) floors.push(await deployCost());
  const count = isShort ? manyShort : many;
  await inParallel(4, Array.from({ length: count }, (_, index) => `s${index}`), add);
  return {
    sample: deployCost,
    floor: replaySamples(floors),
    floorName: `the same without services${
      isShort ? `; only ${manyShort} instead of ${many}` : ""
    }`,
    close: () => agent.close(),
  };
}
