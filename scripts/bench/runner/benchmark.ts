/**
 * The interface of a benchmark. Each file directly in `scripts/bench/` exports `rows`, one benchmark per row of the
 * results table. A benchmark's "floor" is its baseline: the cost of the same work without Khutulun.
 *
 *     export const rows: readonly Benchmark[] = [{
 *       name: "store: write a document",
 *       unit: "ms",
 *       floor: "write + fsync + link",
 *       target: { ratioAtMost: 3 },
 *       prepare: async () => {
 *         const directory = await Deno.makeTempDir();
 *         return {
 *           sample: () => timeMs(() => writeDocument(directory)),
 *           floor: () => timeMs(() => writeRaw(directory)),
 *           close: () => Deno.remove(directory, { recursive: true }),
 *         };
 *       },
 *     }];
 */

export interface Benchmark {
  /** A unique name in the form `topic: measurement`. Command-line filters match against the name. */
  readonly name: string;
  /** The unit of a sample. Higher is better for `/s`, and lower is better for all other units. */
  readonly unit: "ms" | "MB" | "%" | "/s" | "packets/s" | "B/s" | "times";
  /**
   * The number of samples, 15 by default, taken after one warm-up sample. Use 1, which skips the warm-up, for a long
   * measurement.
   */
  readonly rounds?: number;
  /** Describes the baseline, if `prepare` returns a baseline. */
  readonly floor?: string;
  readonly target?: BenchTarget;
  /** A note for the reader, printed in the result column. */
  readonly remark?: string;
  /** Marks a benchmark that takes minutes. The benchmark runs only if a filter contains this text. */
  readonly optInFilter?: string;
  /** Replaces the default time limit for the setup and all samples. */
  readonly limitMs?: number;
  /** Returns why the benchmark cannot run on this machine, or `undefined` if it can run. */
  readonly skipReason?: () => string | undefined | Promise<string | undefined>;
  /** Sets up the benchmark, with a smaller case if `isShort` is set. Called once, right before sampling. */
  prepare(isShort: boolean): Promise<PreparedBench>;
}

/**
 * A benchmark that is ready for sampling. Benchmark and baseline samples alternate, so that both see the same machine
 * load.
 */
export interface PreparedBench {
  sample(): Promise<number>;
  /** Measures the baseline: the minimum cost of any implementation. */
  floor?(): Promise<number>;
  /** Describes the baseline, if the baseline depends on the machine. */
  readonly floorName?: string;
  /** Overrides the benchmark's target, if the target depends on the machine. */
  readonly target?: BenchTarget;
  close?(): Promise<void>;
}

/** A limit on the median: absolute, as a difference from the baseline, or as a ratio to the baseline. */
export type BenchTarget =
  | { readonly atMost: number }
  | { readonly atLeast: number }
  | { readonly overFloorAtMost: number }
  | { readonly ratioAtMost: number };

/** Returns the duration of `work` in milliseconds. */
export async function timeMs(work: () => unknown): Promise<number> {
  const start = performance.now();
  await work();
  return performance.now() - start;
}

/** Returns a sampler that cycles through samples that were recorded earlier. */
export function replaySamples(samples: readonly number[]): () => Promise<number> {
  let at = 0;
  return () => Promise.resolve(samples[at++ % samples.length]);
}
