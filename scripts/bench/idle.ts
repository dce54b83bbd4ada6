import type { Benchmark } from "./runner/benchmark.ts";
import { type IdleUsage, measureIdle } from "./support/idle_usage.ts";

let usage: ReturnType<typeof measureIdle> | undefined;

/** Benchmarks the resource usage of an idle agent with 100 single-process services. */
export const rows: readonly Benchmark[] = [
  { ...idleRow("processor, of one core", "cpuPercent"), unit: "%" },
  idleRow("memory (PSS)", "proportionalMB"),
  idleRow("memory without the pages of the runtime's file", "anonymousMB"),
];

function idleRow(name: string, figure: keyof IdleUsage): Benchmark {
  return {
    name: `idle agent: ${name}`,
    unit: "MB",
    rounds: 1,
    floor: "a Deno script that only writes a heartbeat",
    async prepare(isShort) {
      const measured = await (usage ??= measureIdle(isShort ? 10_000 : 60_000));
      return {
        sample: () => Promise.resolve(measured.agent[figure]),
        floor: () => Promise.resolve(measured.floor[figure]),
      };
    },
  };
}
