import type { Box } from "./boxes.ts";

/** The maximum number of instance rows in a box. If a node has more instances, those in the worst state are shown. */
export const rowsMax = 6;

const headPx = 40;
const rowPx = 28;
const bottomPx = 8;
const collapsedPx = 38;

/** Spacing for a graph with few boxes. */
export const roomy = {
  boxGap: 36,
  laneHeight: 12,
  margin: 4,
  widthOf: () => 212,
  gapAfter: () => 76,
};

/** Spacing for a graph with many boxes. */
export const dense = { ...roomy, boxGap: 18, widthOf: () => 168, gapAfter: () => 52 };

/** Returns a box's height. It must match the style sheet, because the graph is laid out before it is rendered. */
export function boxHeight({ instances, resources }: Box, isCollapsed: boolean): number {
  if (isCollapsed) return collapsedPx;
  return headPx + (Math.min(instances.length, rowsMax) + resources.length) * rowPx + bottomPx;
}
