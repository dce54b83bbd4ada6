/** Groups test files into batches. One process runs one batch. */
import { estimatedSeconds } from "./durations.ts";
import { tierOf } from "./tiers.ts";

export interface Batch {
  readonly name: string;
  /** Paths relative to the repository's root. */
  readonly files: readonly string[];
}

/** Each further process loads and optimises the agent's modules again. */
const sharedBatchesMax = 8;

/**
 * Files of the fast and simulation tiers are divided into batches of equal duration, which all run at once. Files of other
 * tiers each get their own process, and the slowest start first.
 */
export function batchesOf(files: readonly string[], concurrency: number): Batch[] {
  const slowestFirst = files.toSorted((a, b) => estimatedSeconds(b) - estimatedSeconds(a));
  const { shared = [], single = [] } = Object.groupBy(
    slowestFirst,
    (path) => ["fast", "simulation"].includes(tierOf(path)) ? "shared" : "single",
  );
  const length = Math.min(concurrency, sharedBatchesMax, shared.length);
  const groups = Array.from({ length }, () => ({ seconds: 0, paths: [] as string[] }));
  for (const path of shared) {
    const shortest = groups.reduce((a, b) => b.seconds < a.seconds ? b : a);
    shortest.seconds += estimatedSeconds(path);
    shortest.paths.push(path);
  }
  return [
    ...groups.map(({ paths }, at) =>
      paths.length === 1 ? singleBatch(paths[0]) : { name: `batch ${at + 1}`, files: paths }
    ),
    ...single.map(singleBatch),
  ];
}

export function singleBatch(path: string): Batch {
  return { name: path, files: [path] };
}
