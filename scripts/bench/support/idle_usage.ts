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

/** Measures an idle agent with 100 single-process services. The agent and the floor have their own copies of the runtime, so they share no pages. */
export async function measureIdle(windowMs: number): Promise<Record<"agent" | "floor", IdleUsage>> {
  const [{ path }] = await compile([Deno.build.arch]);
  const cache = await temporaryDirectory();
  const agent = await BenchAgent.start({ program: [path], env: { KHUTULUN_CACHE: cache.path } });
  await Deno.copyFile(Deno.execPath(), `${cache.path}/floor`);
  const floor = new Deno.Command(`${cache.path}/floor`, {
    args: ["run", "-A", "--no-config", import.meta.resolve("./idle_floor.js"), cache.path],
    stdin: "piped",
  }).spawn();
  try {
    await fillAndSettle(agent);
    const [own, baseline] = await Promise.all(
      [agent, floor].map(({ pid }) => usageOf(pid, windowMs)),
    );
    return { agent: own, floor: baseline };
  } finally {
    await floor.stdin.close();
    await floor.status;
    await agent.close();
    await cache.remove();
  }
}

/** Deploys the 100 services, and waits until the agent is idle. */
export async function fillAndSettle(agent: BenchAgent): Promise<void> {
  await agent.register("sleeper", sleepersTemplate(1));
  const marks = await agent.newMarks();
  const names = Array.from({ length: services }, (_, index) => `s${index}`);
  await inParallel(4, names, async (service) => {
    await agent.settled(service, await agent.deploy(service, "sleeper", { mark: marks }));
  });
  await sleep(settleMs);
}

async function usageOf(pid: number, windowMs: number): Promise<IdleUsage> {
  const cpuMs = cpuMsOf(pid);
  await sleep(windowMs);
  return {
    cpuPercent: (cpuMsOf(pid) - cpuMs) / windowMs * 100,
    proportionalMB: proportionalMBOf(pid),
    anonymousMB: proportionalMBOf(pid, "Pss_Anon"),
  };
}
