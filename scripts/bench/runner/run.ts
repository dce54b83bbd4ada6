import {
  type BenchResult,
  firstLineOf,
  formatFigure,
  formatResults,
  runBenchmark,
} from "./result.ts";
import type { Benchmark } from "./benchmark.ts";
import { runAllCleanups, withTimeout } from "./cleanup.ts";
import { exitWithUsageError, readArguments, type Usage } from "../../lib/read_arguments.ts";

const cleanupMsMax = 3 * 60_000;
const exitInterrupted = 130;
const secondSignalMsMin = 1_000;

/** The exports of a benchmark file in `scripts/bench/`. */
export interface BenchModule {
  readonly rows: readonly Benchmark[];
  /** Releases the resources that the file's benchmarks share. */
  readonly close?: () => Promise<void>;
}

/** Imports every benchmark file directly in `scripts/bench/`. */
export async function loadModules(): Promise<BenchModule[]> {
  const folder = new URL("../", import.meta.url);
  const names = [...Deno.readDirSync(folder)].map((entry) => entry.name)
    .filter((name) => name.endsWith(".ts") && !name.endsWith("_test.ts")).sort();
  const modules: BenchModule[] = [];
  for (const name of names) modules.push(await import(new URL(name, folder).href));
  return modules;
}

/** The parsed command line of a benchmark run. */
export interface BenchOptions {
  /** Substrings of benchmark names. If the list is empty, all benchmarks run except those that take minutes. */
  readonly filters: readonly string[];
  /** Whether to take fewer samples and use smaller cases. */
  readonly isShort: boolean;
  readonly isJson: boolean;
}

/** Parses the command line and loads the benchmarks. Exits with a usage error if a filter matches no benchmark. */
export async function loadBenchRun(
  about: Pick<Usage, "task" | "about">,
  args?: readonly string[],
): Promise<{ readonly wishes: BenchOptions; readonly modules: readonly BenchModule[] }> {
  const { values, words } = readArguments({
    ...about,
    options: {
      json: { about: "prints the results as JSON" },
      short: { about: "takes fewer samples and uses smaller cases" },
    },
    words: { name: "FILTER", about: "runs only the benchmarks whose name contains this text" },
  }, args);
  const modules = await loadModules();
  const rows = modules.flatMap((each) => each.rows);
  const unknown = unknownFilter(words, rows);
  if (unknown !== undefined) exitWithUsageError(about, formatUnknownFilter(unknown, rows));
  return { wishes: { filters: words, isShort: values.short, isJson: values.json }, modules };
}

/** Returns the first filter that matches no benchmark, or `undefined`. */
export function unknownFilter(
  filters: readonly string[],
  rows: readonly Pick<Benchmark, "name">[],
): string | undefined {
  return filters.find((filter) => !rows.some((row) => matchesFilters(row, [filter])));
}

/** Formats the error for an unknown filter, and lists the topics (`store` for the benchmark `store: write`). */
function formatUnknownFilter(filter: string, rows: readonly Pick<Benchmark, "name">[]): string {
  const topics = new Set(rows.map(({ name }) => name.split(":")[0]));
  return `no benchmark has "${filter}" in its name (topics: ${[...topics].sort().join(", ")})`;
}

/** Whether a benchmark's name contains one of the filters. An empty filter list matches every benchmark. */
export function matchesFilters(
  { name }: Pick<Benchmark, "name">,
  filters: readonly string[],
): boolean {
  return filters.length === 0 || filters.some((filter) => name.includes(filter));
}

/** Returns the skip reason for a slow benchmark that no filter explicitly selects, and `undefined` otherwise. */
export function slowSkipReason(
  { optInFilter }: Pick<Benchmark, "optInFilter">,
  filters: readonly string[],
): string | undefined {
  if (optInFilter === undefined || filters.some((filter) => filter.includes(optInFilter))) {
    return undefined;
  }
  return `it takes minutes; to run it: deno task bench "${optInFilter}"`;
}

/** Runs benchmarks sequentially, and reports progress on stderr. */
export class BenchRun {
  readonly #results: BenchResult[] = [];
  readonly #options: BenchOptions;
  readonly #startMs = performance.now();
  readonly #uncaught: unknown[] = [];
  #isEnding = false;
  #endingSinceMs = 0;

  constructor(wishes: BenchOptions) {
    this.#options = wishes;
  }

  /** Adds results that another process measured. */
  add(results: readonly BenchResult[]): void {
    this.#results.push(...results);
  }

  /**
   * Prints the results and exits. If a signal handler is already shutting down, waits for that handler to exit instead.
   */
  async end(): Promise<never> {
    if (this.#isEnding) await new Promise(() => {});
    this.#print();
    // Exit explicitly, because a benchmark that timed out may still be running.
    Deno.exit(this.#results.some(({ verdict }) => verdict === "failed") ? 1 : 0);
  }

  #print(): void {
    const results = this.#results;
    const minutes = ((performance.now() - this.#startMs) / 60_000).toFixed(1);
    const load = Deno.loadavg()[0].toFixed(1);
    console.error(`${results.length} benchmarks in ${minutes} minutes, load ${load}`);
    const { isJson } = this.#options;
    console.log(isJson ? JSON.stringify(results, undefined, 2) : formatResults(results));
  }

  /** Runs the module's benchmarks that match the filters, and then releases the module's shared resources. */
  async measure({ rows, close }: BenchModule): Promise<void> {
    const { filters, isShort } = this.#options;
    for (const row of rows.filter((each) => matchesFilters(each, filters))) {
      if (this.#isEnding) return;
      const reason = slowSkipReason(row, filters);
      if (reason) {
        this.#results.push({ name: row.name, unit: row.unit, verdict: "skipped", reason });
        continue;
      }
      console.error(`measuring ${row.name} …`);
      const startMs = performance.now();
      const result = this.#withUncaughtErrors(await runBenchmark(row, isShort));
      if (this.#isEnding) return;
      const seconds = ((performance.now() - startMs) / 1_000).toFixed(1);
      console.error(
        `  ${
          [`after ${seconds} s`, formatFigure(result), result.verdict, result.reason]
            .filter(Boolean).join(", ")
        }`,
      );
      this.#results.push(result);
      // Leftovers of a failed benchmark could distort the next benchmark, which recreates any shared resources that it
      // needs.
      if (result.verdict === "failed") await cleanUp(runAllCleanups().then(() => close?.()));
    }
    await cleanUp(close?.());
  }

  /** Installs handlers that attribute uncaught errors to the running benchmark, and clean up on SIGINT and SIGTERM. */
  installHandlers(): void {
    globalThis.addEventListener("unhandledrejection", (event) => {
      event.preventDefault();
      this.#uncaught.push(event.reason);
    });
    globalThis.addEventListener("error", (event) => {
      event.preventDefault();
      this.#uncaught.push(event.error);
    });
    for (const signal of ["SIGINT", "SIGTERM"] as const) {
      Deno.addSignalListener(signal, () => this.#end());
    }
  }

  async #end(): Promise<void> {
    if (this.#isEnding) {
      // A second signal exits without waiting for cleanup. One Ctrl-C can arrive twice, from the terminal and from the
      // task runner.
      if (performance.now() - this.#endingSinceMs > secondSignalMsMin) Deno.exit(exitInterrupted);
      return;
    }
    this.#isEnding = true;
    this.#endingSinceMs = performance.now();
    console.error("cleaning up …");
    await cleanUp(runAllCleanups());
    if (this.#results.length > 0) this.#print(); // Partial results may have taken minutes.
    Deno.exit(exitInterrupted);
  }

  #withUncaughtErrors(result: BenchResult): BenchResult {
    const errors = this.#uncaught.splice(0);
    if (errors.length === 0 || result.verdict === "failed") return result;
    const { name, unit } = result;
    return { name, unit, verdict: "failed", reason: `uncaught error: ${firstLineOf(errors[0])}` };
  }
}

async function cleanUp(work: Promise<unknown> | undefined): Promise<void> {
  try {
    await withTimeout(cleanupMsMax, "cleanup", Promise.resolve(work));
  } catch (error) {
    console.error(firstLineOf(error));
  }
}
