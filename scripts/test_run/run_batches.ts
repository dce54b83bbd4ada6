/** Runs batches concurrently, and stops them on Ctrl-C. */
import type { Batch } from "./batches.ts";
import { formatBatch } from "./report.ts";
import { type BatchOptions, type BatchResult, runBatch } from "./run_batch.ts";

export interface PoolOptions extends Omit<BatchOptions, "signal"> {
  readonly concurrency: number;
  readonly onResult?: (result: BatchResult) => void;
}

/** The exit code of an interrupted command, as in a shell. */
const interruptedCode = 130;

/** Prints a line as each batch ends. After SIGINT or SIGTERM, cleans up and exits the process. */
export async function runBatches(
  batches: readonly Batch[],
  { concurrency, onResult, ...options }: PoolOptions,
): Promise<BatchResult[]> {
  const interruption = new AbortController();
  const { signal } = interruption;
  const interrupt = () => interruption.abort();
  const signals = ["SIGINT", "SIGTERM"] as const;
  for (const name of signals) Deno.addSignalListener(name, interrupt);
  const queue = batches.values();
  const results: BatchResult[] = [];
  await Promise.all(Array.from({ length: concurrency }, async () => {
    for (const batch of queue) {
      const result = await runBatch(batch, { ...options, signal });
      if (signal.aborted) return;
      results.push(result);
      console.log(formatBatch(result));
      onResult?.(result);
    }
  }));
  for (const name of signals) Deno.removeSignalListener(name, interrupt);
  if (signal.aborted) {
    console.error(`Interrupted after ${results.length} of ${batches.length} batches`);
    Deno.exit(interruptedCode);
  }
  return results;
}
