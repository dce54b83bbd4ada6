import type { CliEnvironment } from "../../environment.ts";
import { painter } from "../terminal/style.ts";
import { fitWidths } from "./fit_widths.ts";
import { type Listing, type OutputFormat, printData } from "../output.ts";
import { cellsOf, formatCells } from "./table.ts";

/** Implements `--watch` for a pipe: prints all rows first, then only rows that were added, changed or deleted. */
export class ChangedRows<Row> {
  readonly #env: CliEnvironment;
  readonly #format: OutputFormat;
  readonly #listing: Listing<Row>;
  #seen: ReadonlyMap<string, Row> | undefined;
  /** The column widths used so far. They only grow. */
  #widths: readonly number[] | undefined;

  constructor(env: CliEnvironment, format: OutputFormat, listing: Listing<Row>) {
    this.#env = env;
    this.#format = format;
    this.#listing = listing;
  }

  async show(rows: readonly Row[]): Promise<void> {
    const before = this.#seen;
    const now = this.#byKey(rows);
    this.#seen = now;
    if (rows.length === 0 && (before === undefined || before.size > 0)) {
      this.#env.stderr.write(`There are no ${this.#listing.plural}\n`);
    }
    const steady = this.#listing.comparable ?? ((row: Row) => row);
    const isSame = (row: Row, known: Row | undefined) =>
      known !== undefined && JSON.stringify(steady(known)) === JSON.stringify(steady(row));
    const changed = [...now].filter(([key, row]) => !isSame(row, before?.get(key)))
      .map(([, row]) => row);
    const deleted = this.#listing.isLog
      ? []
      : [...before ?? []].filter(([key]) => !now.has(key)).map(([, row]) => row);
    if (this.#format === "table" || this.#format === "wide") {
      this.#printTable(changed, "");
      this.#printTable(deleted, "  deleted");
      return;
    }
    for (const row of changed) await this.#print(row);
    for (const row of deleted) await this.#print({ ...row, deleted: true });
  }

  /** Indexes rows by key. Rows with the same key are distinguished by their order. */
  #byKey(rows: readonly Row[]): Map<string, Row> {
    const keyOf = this.#listing.key ?? this.#listing.name;
    const found = new Map<string, Row>();
    for (const row of rows) {
      let key = keyOf(row);
      while (found.has(key)) key += "+";
      found.set(key, row);
    }
    return found;
  }

  #printTable(rows: readonly Row[], suffix: string): void {
    if (rows.length === 0) return;
    const columns = this.#listing.columns.filter((each) => this.#format === "wide" || !each.wide);
    const cells = rows.map((row) => cellsOf(row, columns));
    const titles = columns.map(({ title }) => title);
    const widths = fitWidths([titles, ...cells], 0, Infinity)!
      .map((width, at) => Math.max(width, this.#widths?.[at] ?? 0));
    const paint = painter(this.#env, this.#env.stdout);
    const text = formatCells(
      this.#widths === undefined ? [titles, ...cells] : cells,
      widths,
      paint,
    );
    this.#widths = widths;
    this.#env.stdout.write(suffix ? text.replaceAll("\n", `${suffix}\n`) : text);
  }

  async #print(row: Row): Promise<void> {
    const { stdout } = this.#env;
    if (this.#format === "name") return stdout.write(`${this.#listing.name(row)}\n`);
    if (this.#format === "json") return stdout.write(`${JSON.stringify(row)}\n`);
    stdout.write("---\n");
    await printData(this.#env, "yaml", row);
  }
}
