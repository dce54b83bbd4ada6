import { contextOf } from "../../../core/store/files/context.ts";
import { plainCodec } from "../../../core/store/documents/serialization.ts";
import { LinkedGenerations } from "../../../core/store/documents/generations.ts";
import type { StoreOptions } from "../../../core/store/mod.ts";

/** The shared document: one counter per writer. Each generation increments one counter. */
export interface CountersSpec {
  readonly counters: Readonly<Record<string, number>>;
}

/** Returns the document that all writers share. */
export function counters(options: StoreOptions): LinkedGenerations<CountersSpec> {
  const directory = `${options.root}/counters`;
  const codec = plainCodec<CountersSpec>("counters");
  // Old generations are pruned at once instead of after an hour, so that every run has readers and writers that race with pruning.
  return new LinkedGenerations(contextOf(options), directory, "counters", codec, {
    historyMs: 0,
  });
}

/** Returns the last count in a writer's file of acknowledged changes, or 0 if there is no such file yet. */
export function lastAcknowledged(path: string): number {
  try {
    return Number(Deno.readTextFileSync(path).trimEnd().split("\n").at(-1));
  } catch {
    return 0;
  }
}
