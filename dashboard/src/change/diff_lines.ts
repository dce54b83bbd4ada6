/** A removed or added line in a diff. */
export interface LineChange {
  readonly kind: "gone" | "new";
  readonly text: string;
}

/**
 * Limit on the size of the comparison table. Larger diffs are shown as a full replacement, so that the page does not
 * freeze.
 */
const pairsMax = 250_000;

/** Returns the removed and added lines in order, without context lines. */
export function diffLines(before: string, after: string): readonly LineChange[] {
  const [oldLines, newLines] = [linesOf(before), linesOf(after)];
  let start = 0;
  while (
    start < Math.min(oldLines.length, newLines.length) && oldLines[start] === newLines[start]
  ) start++;
  let end = 0;
  while (
    end < Math.min(oldLines.length, newLines.length) - start &&
    oldLines.at(-1 - end) === newLines.at(-1 - end)
  ) end++;
  return compare(
    oldLines.slice(start, oldLines.length - end),
    newLines.slice(start, newLines.length - end),
  );
}

function linesOf(text: string): string[] {
  return text === "" ? [] : text.replace(/\n$/, "").split("\n");
}

/** Computes the diff from the longest common subsequence of lines. */
function compare(oldLines: readonly string[], newLines: readonly string[]): LineChange[] {
  const removed = oldLines.map((text): LineChange => ({ kind: "gone", text }));
  const added = newLines.map((text): LineChange => ({ kind: "new", text }));
  if (oldLines.length * newLines.length > pairsMax) return [...removed, ...added];
  const width = newLines.length + 1;
  const common = new Uint32Array((oldLines.length + 1) * width);
  for (let i = oldLines.length - 1; i >= 0; i--) {
    for (let j = newLines.length - 1; j >= 0; j--) {
      common[i * width + j] = oldLines[i] === newLines[j]
        ? common[(i + 1) * width + j + 1] + 1
        : Math.max(common[(i + 1) * width + j], common[i * width + j + 1]);
    }
  }
  const changes: LineChange[] = [];
  let [i, j] = [0, 0];
  while (i < oldLines.length || j < newLines.length) {
    if (i < oldLines.length && j < newLines.length && oldLines[i] === newLines[j]) {
      i++;
      j++;
    } else if (
      j === newLines.length ||
      i < oldLines.length && common[(i + 1) * width + j] >= common[i * width + j + 1]
    ) changes.push(removed[i++]);
    else changes.push(added[j++]);
  }
  return changes;
}
