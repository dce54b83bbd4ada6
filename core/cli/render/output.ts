import type { Json } from "../../base/mod.ts";

import { painter, tableColumnsMax } from "./terminal/style.ts";
import { type Column, table } from "./table/table.ts";
import type { CliEnvironment } from "../environment.ts";

/** The values of `-o`. */
export const outputFormats = ["table", "wide", "json", "yaml", "name"] as const;

export type OutputFormat = typeof outputFormats[number];

/** Describes how to list one kind of row. */
export interface Listing<Row> {
  /** The plural noun for the message "There are no …", such as `services`. */
  readonly plural: string;
  /** A hint on how to create the first row, shown if the list is empty. */
  readonly emptyHint?: string;
  readonly columns: readonly Column<Row>[];
  /** The row's name, which `-o name` prints and other commands accept. */
  readonly name: (row: Row) => string;
  /** A unique key for the row, if the name is not unique. */
  readonly key?: (row: Row) => string;
  /** The fields that piped `--watch` output compares to detect a change. Defaults to the whole row. */
  readonly comparable?: (row: Row) => unknown;
  /** Treat the rows as a log: show the newest rows, and do not report dropped rows as deleted. */
  readonly isLog?: boolean;
}

/** Prints rows in the `-o` format. The message for an empty table goes to stderr, so that scripts get empty output. */
export async function printRows<Row>(
  env: CliEnvironment,
  format: OutputFormat,
  rows: readonly Row[],
  listing: Listing<Row>,
): Promise<void> {
  if (format === "json" || format === "yaml") return await printData(env, format, rows);
  if (format === "name") {
    env.stdout.write(rows.map((row) => `${listing.name(row)}\n`).join(""));
    return;
  }
  if (rows.length === 0) {
    const first = listing.emptyHint === undefined ? "" : `. ${listing.emptyHint}`;
    env.stderr.write(`There are no ${listing.plural}${first}\n`);
    return;
  }
  env.stdout.write(formatListing(env, format, rows, listing));
}

/** Formats rows as a table that fits stdout. */
export function formatListing<Row>(
  env: CliEnvironment,
  format: "table" | "wide",
  rows: readonly Row[],
  listing: Listing<Row>,
): string {
  const columns = listing.columns.filter((column) => format === "wide" || !column.wide);
  return table(rows, columns, painter(env, env.stdout), tableColumnsMax(env));
}

/** Prints a value as JSON or YAML. */
export async function printData(
  env: CliEnvironment,
  format: "json" | "yaml",
  value: unknown,
): Promise<void> {
  const json = JSON.stringify(value, null, 2);
  if (format === "json") return env.stdout.write(`${json}\n`);
  const { writeYaml } = await import("../../yaml/mod.ts");
  env.stdout.write(writeYaml(JSON.parse(json) as Json));
}

/** Formats a value for display: strings without quotes, other values as JSON. */
export function formatValue(value: Json): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}
