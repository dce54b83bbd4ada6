/** The width of a heat map row in SVG units. The row is stretched to the available space. */
export const stripWidth = 900;

/**
 * The kinds of heat map cell. Cells for problems have a minimum width, so that a single problem is visible among
 * hundreds of hosts.
 */
export type CellKind = "ready" | "waits" | "failed" | "gone" | "near";

const minWidths: Readonly<Record<CellKind, number>> = {
  ready: 0,
  waits: 4,
  failed: 5,
  gone: 4,
  near: 4,
};
const heights: Readonly<Record<CellKind, readonly [top: number, height: number]>> = {
  ready: [4, 20],
  waits: [4, 20],
  failed: [4, 20],
  gone: [0, 28],
  near: [11, 6],
};

export interface Strip {
  /** Returns an SVG path with one cell at each of the given host columns. */
  draw(columns: readonly number[], kind: CellKind): string;
}

/** Returns the renderer of heat map rows for the given number of hosts. */
export function createStrip(hosts: number): Strip {
  const columnWidth = stripWidth / Math.max(1, hosts);
  return {
    draw(columns, kind) {
      const width = Math.max(minWidths[kind], kind === "ready" ? columnWidth * 0.8 : columnWidth);
      const [top, height] = heights[kind];
      return [...new Set(columns)].map((column) => {
        const x = column * columnWidth + (columnWidth - width) / 2;
        return `M${x.toFixed(1)} ${top}h${width.toFixed(1)}v${height}h-${width.toFixed(1)}z`;
      }).join("");
    },
  };
}
