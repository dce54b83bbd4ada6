import type { Benchmark, BenchTarget, PreparedBench } from "./benchmark.ts";
import { registerCleanup, withTimeout } from "./cleanup.ts";
import { formatTable } from "../../lib/table.ts";

const roundsDefault = 15;
const roundsShort = 3;

const rowMsMax = 15 * 60_000;

/** The result of one benchmark. */
export interface BenchResult {
  readonly name: string;
  readonly unit: Benchmark["unit"];
  readonly floorName?: string;
  readonly median?: number;
  readonly p90?: number;
  readonly floor?: number;
  readonly ratio?: number;
  readonly target?: string;
  readonly verdict: "met" | "missed" | "" | "skipped" | "failed";
  readonly reason?: string;
}

/** Runs one benchmark. Never throws or hangs: an error or a timeout becomes a failed result. */
export async function runBenchmark(
  row: Benchmark,
  isShort = false,
  limitMs = row.limitMs ?? rowMsMax,
): Promise<BenchResult> {
  const { name, unit } = row;
  try {
    const skipReason = await row.skipReason?.();
    if (skipReason) return { name, unit, verdict: "skipped", reason: skipReason };
    const { samples, floors, floorName, target } = await withTimeout(
      limitMs,
      "benchmark",
      takeSamples(row, isShort),
    );
    const median = quantile(samples, 0.5);
    const floor = floors.length > 0 ? quantile(floors, 0.5) : undefined;
    return {
      name,
      unit,
      floorName,
      median,
      p90: quantile(samples, 0.9),
      floor,
      ratio: floor ? median / floor : undefined,
      target: target && formatTarget(target, unit),
      verdict: target ? judge(target, median, floor) : "",
      reason: row.remark,
    };
  } catch (error) {
    return { name, unit, verdict: "failed", reason: firstLineOf(error) };
  }
}

interface Samples {
  readonly samples: number[];
  readonly floors: number[];
  readonly floorName?: string;
  readonly target?: BenchTarget;
}

async function takeSamples(row: Benchmark, isShort: boolean): Promise<Samples> {
  const bench = await row.prepare(isShort);
  const close = registerCleanup(async () => await bench.close?.());
  try {
    return await sampleAll(row, bench, isShort);
  } finally {
    await close();
  }
}

async function sampleAll(row: Benchmark, bench: PreparedBench, isShort: boolean): Promise<Samples> {
  const rounds = Math.min(row.rounds ?? roundsDefault, isShort ? roundsShort : Infinity);
  const samples: number[] = [];
  const floors: number[] = [];
  if (rounds > 1) { // Discards one sample of each to warm up caches.
    await bench.sample();
    await bench.floor?.();
  }
  for (let round = 0; round < rounds; round++) {
    if (bench.floor) floors.push(await bench.floor());
    samples.push(await bench.sample());
  }
  const { floorName = row.floor, target = row.target } = bench;
  return { samples, floors, floorName, target };
}

/** Returns the first line of an error's message. */
export function firstLineOf(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).split("\n", 1)[0];
}

/** Returns the `q` quantile of the values, with linear interpolation. */
export function quantile(values: readonly number[], q: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  const position = (sorted.length - 1) * q;
  const below = Math.floor(position);
  const above = Math.ceil(position);
  return sorted[below] + (sorted[above] - sorted[below]) * (position - below);
}

function judge(target: BenchTarget, median: number, floor: number | undefined): "met" | "missed" {
  const met = "atMost" in target
    ? median <= target.atMost
    : "atLeast" in target
    ? median >= target.atLeast
    : floor === undefined
    ? false
    : "overFloorAtMost" in target
    ? median - floor <= target.overFloorAtMost
    : median <= floor * target.ratioAtMost;
  return met ? "met" : "missed";
}

function formatTarget(target: BenchTarget, unit: string): string {
  if ("atMost" in target) return `≤ ${formatValue(target.atMost, unit)}`;
  if ("atLeast" in target) return `≥ ${formatValue(target.atLeast, unit)}`;
  if ("overFloorAtMost" in target) return `≤ floor + ${formatValue(target.overFloorAtMost, unit)}`;
  return `≤ ${target.ratioAtMost} × floor`;
}

function formatValue(value: number | undefined, unit: string): string {
  if (value === undefined) return "";
  const digits = Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2;
  return unit === "/s" ? `${value.toFixed(digits)}/s` : `${value.toFixed(digits)} ${unit}`;
}

/** Formats a result's median and baseline for the progress output, which is printed before the final table. */
export function formatFigure({ median, floor, unit }: BenchResult): string {
  const beside = floor === undefined ? "" : ` vs. floor ${formatValue(floor, unit)}`;
  return formatValue(median, unit) + beside;
}

/** Formats the results as a text table. */
export function formatResults(results: readonly BenchResult[]): string {
  const header = ["benchmark", "median", "p90", "floor", "ratio", "target", "result"];
  const lines = results.map((each) => [
    each.name,
    formatValue(each.median, each.unit),
    formatValue(each.p90, each.unit),
    each.floor === undefined ? "" : `${formatValue(each.floor, each.unit)} (${each.floorName})`,
    each.ratio === undefined ? "" : `× ${each.ratio.toFixed(2)}`,
    each.target ?? "",
    [each.verdict, each.reason].filter(Boolean).join(": "),
  ]);
  return formatTable(header, lines);
}
