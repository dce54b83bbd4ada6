import type { Gauges } from "../../../core/ports/mod.ts";

/** The gauges of a host with free resources. Only a host with gauges watches its disks. */
export const idleGauges: Gauges = {
  processors: () => ({ used: 0, total: 1 }),
  memory: () => ({ used: 0, total: 1 }),
  self: () => ({ cpuSeconds: 0, residentBytes: 0, startedSeconds: 0 }),
  disk: () => Promise.resolve({ used: 1, total: 100 }),
};
