import fs from "node:fs/promises";
import process from "node:process";
import type { Gauges, Usage } from "../ports/mod.ts";

/**
 * Reads the kernel's resource counters. Files in `/proc` are generated in memory, so a synchronous read is cheaper than
 * using the thread pool.
 */
export const systemGauges: Gauges = {
  processors: () => processorTime(Deno.readTextFileSync("/proc/stat")),
  memory() {
    const { total, available } = Deno.systemMemoryInfo();
    return { used: total - available, total };
  },
  async disk(mountPoint) {
    const { blocks, bfree, bavail, bsize, files, ffree } = await fs.statfs(mountPoint);
    const used = blocks - bfree;
    // Blocks that are reserved for root count as neither used nor free.
    return {
      used: used * bsize,
      total: (used + bavail) * bsize,
      inodes: { used: files - ffree, total: files },
    };
  },
  self() {
    const { user, system } = process.cpuUsage();
    return {
      cpuSeconds: (user + system) / 1e6,
      residentBytes: Deno.memoryUsage().rss,
      startedSeconds: performance.timeOrigin / 1_000,
    };
  },
};

/**
 * Parses the first line of `/proc/stat` (proc_stat(5)): user, nice, system, idle, iowait, irq, softirq, steal. Guest
 * time is included in `user`.
 */
export function processorTime(text: string): Usage {
  const ticks = text.slice(0, text.indexOf("\n")).split(/ +/).slice(1, 9).map(Number);
  const total = ticks.reduce((sum, each) => sum + each, 0);
  const [, , , idle = 0, waiting = 0] = ticks;
  return { used: total - idle - waiting, total };
}
