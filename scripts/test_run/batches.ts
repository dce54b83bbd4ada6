/** Groups test files into batches. One process runs one batch. */
import { createHash } from "node:crypto";
import { tierOf } from "./tiers.ts";

export interface Batch {
  readonly name: string;
  /** Paths relative to the repository's root. */
  readonly files: readonly string[];
}

/** Enough batches to keep all processors busy to the end, and few enough that loading modules costs little. */
const sharedBatchCount = 8;

/**
 * Files of the fast tier share processes, so that the agent's modules are loaded and optimised once per batch. A hash of the
 * path selects the batch: a new file does not regroup the other files. Files of other tiers each get their own process.
 */
export function batchesOf(files: readonly string[]): Batch[] {
  const shared = Map.groupBy(files.filter((path) => tierOf(path) === "fast"), batchNumber);
  return [
    ...[...shared].sort(([a], [b]) => a - b).map(([number, paths]) =>
      paths.length === 1 ? singleBatch(paths[0]) : { name: `batch ${number}`, files: paths }
    ),
    ...files.filter((path) => tierOf(path) !== "fast").map(singleBatch),
  ];
}

export function singleBatch(path: string): Batch {
  return { name: path, files: [path] };
}

function batchNumber(path: string): number {
  return createHash("sha256").update(path).digest().readUInt32BE() % sharedBatchCount + 1;
}
