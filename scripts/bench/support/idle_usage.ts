import { must } from "../../../tests/lab/command.ts";
import { BenchAgent, type BenchAgentOptions, inParallel, sleepersTemplate } from "./agent.ts";
import { executable } from "./executable.ts";
import { cpuMsOf, readsOf, residentMBOf, sleep } from "./process_stats.ts";
import { registerCleanup, temporaryDirectory } from "../runner/cleanup.ts";

const services = 100;
/** The wait before measuring, because the agent returns free memory to the system 130 s after the last plugin call. */
const settleMs = 150_000;
const windowMsShort = 10_000;

/** The resource usage of an idle agent. */
export interface IdleUsage {
  readonly cpuPercent: number;
  readonly residentMB: number;
  readonly readsPerSecond: number;
  /** The resident memory of Deno running an empty script. */
  readonly emptyMB: number;
}

/** Measures an idle agent that has 100 single-process services. */
export async function measureIdle(
  windowMs: number,
  options: BenchAgentOptions = {},
): Promise<IdleUsage> {
  const agent = await BenchAgent.start(options);
  try {
    await agent.register("sleeper", sleepersTemplate(1));
    const marks = await agent.newMarks();
    const names = Array.from({ length: services }, (_, index) => `s${index}`);
    await inParallel(4, names, async (service) => {
      await agent.settled(service, await agent.deploy(service, "sleeper", { mark: marks }));
    });
    await sleep(settleMs);
    const [cpuMs, reads] = [cpuMsOf(agent.pid), readsOf(agent.pid)];
    const startMs = performance.now();
    const [emptyMB] = await Promise.all([emptyScriptMB(windowMsShort / 2), sleep(windowMs)]);
    const ms = performance.now() - startMs;
    return {
      cpuPercent: (cpuMsOf(agent.pid) - cpuMs) / ms * 100,
      residentMB: residentMBOf(agent.pid),
      readsPerSecond: (readsOf(agent.pid) - reads) / ms * 1_000,
      emptyMB,
    };
  } finally {
    await agent.close();
  }
}

/**
 * Like `measureIdle()`, for the executable with an empty cache. `before` holds the arguments of a command to run before
 * the agent starts.
 */
export async function measureIdleExecutable(before?: readonly string[]): Promise<IdleUsage> {
  const { path, remove } = await temporaryDirectory();
  const env = { KHUTULUN_CACHE: path };
  try {
    if (before) await must([executable, ...before], { env });
    return await measureIdle(windowMsShort, { program: [executable], env });
  } finally {
    await remove();
  }
}

async function emptyScriptMB(afterMs: number): Promise<number> {
  const { path, remove } = await temporaryDirectory();
  const script = `${path}/empty.js`;
  await Deno.writeTextFile(script, "setInterval(() => {}, 1e9);");
  const args = ["run", "-A", "--no-config", script];
  const child = new Deno.Command(Deno.execPath(), { args, stdin: "null" }).spawn();
  const end = registerCleanup(async () => {
    child.kill("SIGKILL");
    await child.status;
    await remove();
  });
  try {
    await sleep(afterMs);
    return residentMBOf(child.pid);
  } finally {
    await end();
  }
}
