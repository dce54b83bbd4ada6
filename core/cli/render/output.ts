import type { Json } from "../../base/mod.ts";
import type { Surroundings } from "../surroundings.ts";
import { painter } from "./colour.ts";
import { tableColumnsMax } from "./columns.ts";
import { type Column, table } from "./table.ts";

/** The values of `-o`. */
export const outputFormats = ["table", "wide", "json", "yaml", "name"] as const;

export type OutputFormat = typeof outputFormats[number];

/** Describes how to list one kind of row. */
export interface Listing<Row> {
  /** The plural noun for the message "There are no …", such as `services`. */
  readonly plural: string;
  /** A hint on how to create the first row, shown if the list is empty. */
  readonly first?: string;
  readonly columns: readonly Column<Row>[];
  /** The row's name, which `-o name` prints and other commands accept. */
  readonly name: (row: Row) => string;
  /** A unique key for the row, if the name is not unique. */
  readonly key?: (row: Row) => string;
  /** The fields that piped `--watch` output compares to detect a change. Defaults to the whole row. */
  readonly steady?: (row: Row) => unknown;
  /** Treat the rows as a log: show the newest rows, and do not report dropped rows as deleted. */
  readonly isLog?: boolean;
}

/** Prints rows in the `-o` format. The message for an empty table goes to stderr, so that scripts get empty output. */
export async function printRows<Row>(
  it: Surroundings,
  format: OutputFormat,
  rows: readonly Row[],
  listing: Listing<Row>,
): Promise<void> {
  if (format === "json" || format === "yaml") return await printData(it, format, rows);
  if (format === "name") {
    it.stdout.write(rows.map((row) => `${listing.name(row)}\n`).join(""));
    return;
  }
  if (rows.length === 0) {
    const first = listing.first === undefined ? "" : `. ${listing.first}`;
    it.stderr.write(`There are no ${listing.plural}${first}\n`);
    return;
  }
  it.stdout.write(tableOf(it, format, rows, listing));
}

/** Formats rows as a table that fits stdout. */
export function tableOf<Row>(
  it: Surroundings,
  format: "table" | "wide",
  rows: readonly Row[],
  listing: Listing<Row>,
): string {
  const columns = listing.columns.filter((column) => format === "wide" || !column.wide);
  return table(rows, columns, painter(it, it.stdout), tableColumnsMax(it));
}

/** Prints a value as JSON or YAML. */
export async function printData(
  it: Surroundings,
  format: "json" | "yaml",
  value: unknown,
): Promise<void> {
  if (format === "json") return it.stdout.write(`${JSON.stringify(value, null, 2)}\n`);
  const { writeYaml } = await import("../../yaml/mod.ts");
  it.stdout.write(writeYaml(JSON.parse(JSON.stringify(value)) as Json));
}
