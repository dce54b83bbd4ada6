import { type Paint, styleOf } from "../terminal/style.ts";
import { fitWidths, widthOf, wrapCell } from "./fit_widths.ts";
import { firstLine } from "./one_line.ts";

export interface Column<Row> {
  readonly title: string;
  /** Shown with `-o wide` only. */
  readonly wide?: boolean;
  /** Hide the column if it is empty in every row. */
  readonly sparse?: boolean;
  readonly of: (row: Row) => string;
}

const gap = "  ";

/**
 * Formats rows as a table with two spaces between columns. A cell shows the first line of its text, and that line is never truncated.
 *
 * If the table is wider than `columnsMax`, cells wrap at spaces. If it would still be too wide or too tall, each row
 * becomes a block with one line per column.
 */
export function table<Row>(
  rows: readonly Row[],
  allColumns: readonly Column<Row>[],
  paint: Paint,
  columnsMax = Infinity,
): string {
  const columns = allColumns.filter((each) =>
    !each.sparse || rows.some((row) => each.of(row) !== "")
  );
  const titles = columns.map((column) => column.title);
  const cells = rows.map((row) => cellsOf(row, columns));
  const widths = fitWidths([titles, ...cells], gap.length, columnsMax);
  if (widths === undefined) return blocks(titles, cells, paint, columnsMax);
  return formatRow(titles, widths, (text) => paint("bold", text)) +
    formatCells(cells, widths, paint);
}

/** Returns the first line of each cell of a row. An empty cell becomes `-`. */
export function cellsOf<Row>(row: Row, columns: readonly Column<Row>[]): string[] {
  return columns.map((column) => firstLine(column.of(row)) || "-");
}

/** Formats table rows at fixed column widths, without a header. */
export function formatCells(
  cells: readonly (readonly string[])[],
  widths: readonly number[],
  paint: Paint,
): string {
  return cells.map((row) => formatRow(row, widths, (text, whole) => styled(text, whole, paint)))
    .join("");
}

function formatRow(
  row: readonly string[],
  widths: readonly number[],
  applyStyle: (text: string, whole: string) => string,
): string {
  const wrapped = row.map((text, at) => wrapCell(text, widths[at]));
  const height = Math.max(...wrapped.map((lines) => lines.length));
  return Array.from({ length: height }, (_, line) => {
    const shown = wrapped.map((lines, at) => {
      const text = lines[line] ?? "";
      const rest = widths[at] - widthOf(text);
      return (text && applyStyle(text, row[at])) + " ".repeat(Math.max(0, rest));
    });
    return `${shown.join(gap).trimEnd()}\n`;
  }).join("");
}

function blocks(
  titles: readonly string[],
  cells: readonly (readonly string[])[],
  paint: Paint,
  columnsMax: number,
): string {
  const width = Math.max(...titles.map(widthOf));
  const indent = " ".repeat(width) + gap;
  return cells.map((row) =>
    row.map((text, at) => {
      if (text === "-") return "";
      const pad = " ".repeat(width - widthOf(titles[at]));
      const lines = wrapCell(text, Math.max(1, columnsMax - indent.length))
        .map((line) => `${styled(line, text, paint)}\n`);
      return `${paint("bold", titles[at])}${pad}${gap}${lines.join(indent)}`;
    }).join("")
  ).join("\n");
}

function styled(text: string, whole: string, paint: Paint): string {
  const style = styleOf(whole);
  return style ? paint(style, text) : text;
}
