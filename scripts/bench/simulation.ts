import { must } from "../../tests/lab/command.ts";
import { type Benchmark, timeMs } from "./runner/benchmark.ts";

const script = new URL("../sim/sim.ts", import.meta.url).pathname;

export const rows: readonly Benchmark[] = [{
  name: "simulation: runs per minute, with 5 hosts and 10 virtual minutes",
  unit: "times",
  rounds: 1,
  target: { atLeast: 70 },
  prepare: (isShort) =>
    Promise.resolve({
      async sample() {
        const seeds = isShort ? 4 : 16;
        const argv = [Deno.execPath(), "run", "-A", script, "--hosts=5", `--seeds=${seeds}`];
        return seeds * 60_000 / await timeMs(() => must(argv, { timeoutMs: 600_000 }));
      },
    }),
}];
