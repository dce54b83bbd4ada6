import { close, rows } from "../lab_cluster.ts";
import type { Benchmark } from "./benchmark.ts";
import { type BenchResult, firstLineOf } from "./result.ts";
import { type BenchOptions, BenchRun, loadBenchRun, matchesFilters } from "./run.ts";
import { registerCleanup } from "./cleanup.ts";
import { bootHosts } from "../../../tests/lab/host.ts";
import { closeLaboratory, labCache, openLaboratory } from "../../../tests/lab/laboratory.ts";
import { whyNoLab } from "../../../tests/lab/machine.ts";
import { ensureRoot } from "../../../tests/lab/root.ts";
import { stageCheckout } from "../../../tests/lab/stage.ts";

/** The default filters: the benchmarks whose results depend on systemd running the units. */
const defaultFilters = ["cli:", "deploy:", "idle agent"];

const about =
  `Runs benchmarks of "deno task bench" on one systemd host, then the three-host benchmarks.
Without a FILTER, the single-host benchmarks are those that depend on systemd running the units.`;

/**
 * Runs this checkout's benchmarks inside one lab host, then the benchmarks that need three hosts. Prints one combined
 * table and exits the process.
 */
export async function benchInLab(args: readonly string[]): Promise<never> {
  const { wishes, modules } = await loadBenchRun({ task: "deno task lab --bench", about }, args);
  const filters = wishes.filters.length > 0 ? wishes.filters : defaultFilters;
  const singleHostRows = modules.flatMap((each) => each.rows)
    .filter((row) => matchesFilters(row, filters) && !rows.includes(row));
  const run = new BenchRun(wishes);
  run.installHandlers();
  if (singleHostRows.length > 0) {
    run.add(await measureOnHost(singleHostRows, { ...wishes, filters }));
  }
  // With `lab --bench`, the cluster benchmarks run without being named in a filter.
  await run.measure({ rows: rows.map((row) => ({ ...row, optInFilter: undefined })), close });
  return await run.end();
}

/** If the benchmarks cannot run on a host, each result carries the reason. */
async function measureOnHost(
  wanted: readonly Benchmark[],
  wishes: BenchOptions,
): Promise<readonly BenchResult[]> {
  const all = (verdict: BenchResult["verdict"], reason: string) =>
    wanted.map(({ name, unit }) => ({ name, unit, verdict, reason }));
  const lacking = await whyNoLab();
  if (lacking) return all("skipped", lacking);
  try {
    const names = new Set(wanted.map(({ name }) => name));
    return (await benchOnHost(wishes)).filter(({ name }) => names.has(name));
  } catch (error) {
    console.error(`  failed: ${firstLineOf(error)}`);
    return all("failed", firstLineOf(error));
  }
}

async function benchOnHost({ filters, isShort }: BenchOptions): Promise<BenchResult[]> {
  const root = await ensureRoot(labCache, (line) => console.error(line));
  const laboratory = await openLaboratory(labCache);
  const close = registerCleanup(async () => void await closeLaboratory(laboratory));
  try {
    console.error(`one host in "${laboratory.folder}"`);
    const command = await stageCheckout(laboratory.shared);
    const host = (await bootHosts({ ...laboratory, root }, 1)).get("h1")!;
    const flags = isShort ? ["--json", "--short"] : ["--json"];
    const argv = await host.enterCommand([...command, ...flags, ...filters]);
    const options = { args: argv.slice(1), stdin: "null", stderr: "inherit" } as const;
    const { stdout, code } = await new Deno.Command(argv[0], options).output();
    if (stdout.length === 0) throw new Error(`the benchmarks in the host exited with code ${code}`);
    return JSON.parse(new TextDecoder().decode(stdout));
  } finally {
    await close();
  }
}
