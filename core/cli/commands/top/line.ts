import { visibleLine } from "../../../base/mod.ts";
import type { Paint, Style } from "../../render/terminal/style.ts";
import { widthOf } from "../../render/table/fit_widths.ts";

/** A line made of segments, each with an optional style. */
export type Line = readonly (string | readonly [text: string, style: Style | undefined])[];

/** Renders a line, truncated to the given width and with control characters escaped. */
export function drawLine(line: Line, columns: number, paint: Paint): string {
  let left = columns;
  return line.map((piece) => {
    const [text, style] = typeof piece === "string" ? [piece, undefined] : piece;
    const shown = cut(visibleLine(text), left);
    left -= widthOf(shown);
    return style && shown !== "" ? paint(style, shown) : shown;
  }).join("");
}

/** Pads rows into aligned columns. The first row has the titles. */
export function inColumns(rows: readonly Line[]): Line[] {
  const textOf = (piece: Line[number] = "") => typeof piece === "string" ? piece : piece[0];
  const count = Math.max(0, ...rows.map((row) => row.length));
  const widths = Array.from(
    { length: count },
    (_, at) => Math.max(...rows.map((row) => widthOf(textOf(row[at])))),
  );
  return rows.map((row) =>
    row.flatMap((piece, at): Line => {
      const rest = " ".repeat(widths[at] - widthOf(textOf(piece)));
      return at === row.length - 1 ? [piece] : [piece, `${rest}  `];
    })
  );
}

function cut(text: string, columns: number): string {
  if (widthOf(text) <= columns) return text;
  return columns < 1 ? "" : `${[...text].slice(0, columns - 1).join("")}…`;
}
