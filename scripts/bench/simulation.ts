import { must } from "../../tests/lab/command.ts";
import { extractCommit, releasedCommits, releaseName } from "../../tests/lab/released.ts";
import { type Benchmark, timeMs } from "./runner/benchmark.ts";
import { temporaryDirectory } from "./runner/cleanup.ts";

const baseline = releasedCommits[1];

export const rows: readonly Benchmark[] = [{
  name: "simulation: time per run, with 5 hosts and 10 virtual minutes",
  unit: "ms",
  rounds: 1,
  floor: `release ${releaseName(baseline)}`,
  async prepare(isShort) {
    const source = await temporaryDirectory();
    await extractCommit(baseline, source.path);
    const released = `${source.path}/scripts/sim.ts`;
    const current = new URL("../sim/sim.ts", import.meta.url).pathname;
    for (const script of [current, released]) await msPerRun(script, 1); // fills the module cache
    const seeds = isShort ? 4 : 16;
    return {
      sample: () => msPerRun(current, seeds),
      floor: () => msPerRun(released, seeds),
      close: () => source.remove(),
    };
  },
}];

async function msPerRun(script: string, seeds: number): Promise<number> {
  const options = ["--hosts", "5", "--from", "1", "--seeds", String(seeds)];
  const argv = [Deno.execPath(), "run", "-A", script, ...options];
  return await timeMs(() => must(argv, { timeoutMs: 600_000 })) / seeds;
}
