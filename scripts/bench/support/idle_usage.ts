import { compile } from "../../release/compile.ts";
import { temporaryDirectory } from "../runner/cleanup.ts";
import { BenchAgent, inParallel, sleepersTemplate } from "./agent.ts";
import { cpuMsOf, proportionalMBOf, sleep } from "./process_stats.ts";

const services = 100;
/** The wait before measuring, because the agent returns free memory to the system 120 s after the last plugin call. */
const settleMs = 150_000;

/** The resource usage of an idle agent. */
export interface IdleUsage {
  readonly cpuPercent: number;
  readonly proportionalMB: number;
  readonly anonymousMB: number;
}

/** Measures an idle agent with 100 single-process services. The agent has its own copy of the runtime, so it shares no pages. */
export async function measureIdle(windowMs: number): Promise<IdleUsage> {
  const [{ path }] = await compile([Deno.build.arch]);
  const cache = await temporaryDirectory();
  const agent = await BenchAgent.start({ program: [path], env: { KHUTULUN_CACHE: cache.path } });
  try {
    await agent.register("sleeper", sleepersTemplate(1));
    const marks = await agent.newMarks();
    const names = Array.from({ length: services }, (_, index) => `s${index}`);
    await inParallel(4, names, async (service) => {
      await agent.settled(service, await agent.deploy(service, "sleeper", { mark: marks }));
    });
    await sleep(settleMs);
    const cpuMs = cpuMsOf(agent.pid);
    await sleep(windowMs);
    return {
      cpuPercent: (cpuMsOf(agent.pid) - cpuMs) / windowMs * 100,
      proportionalMB: proportionalMBOf(agent.pid),
      anonymousMB: proportionalMBOf(agent.pid, "Pss_Anon"),
    };
  } finally {
    await agent.close();
    await cache.remove();
  }
}
