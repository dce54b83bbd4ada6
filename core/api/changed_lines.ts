import { structuredPatch } from "diff";

/** The number of context lines around a change. */
const context = 1;
/** The maximum edit distance. Larger diffs take too long to compute. */
const editsMax = 500;

/** One line of a file diff. */
export interface ChangedLine {
  readonly change: "removed" | "added" | "same" | "gap";
  readonly text: string;
}

/** Returns the changed lines with context, or `undefined` if the texts differ too much. */
export function changedLines(before: string, after: string): readonly ChangedLine[] | undefined {
  const options = { context, maxEditLength: editsMax };
  const patch = structuredPatch("", "", before, after, undefined, undefined, options);
  return patch?.hunks.flatMap(({ lines }, at) => [
    ...(at > 0 ? [{ change: "gap", text: "" } as const] : []),
    ...lines.flatMap(lineOf),
  ]);
}

function lineOf(line: string): ChangedLine[] {
  const text = line.slice(1);
  if (line.startsWith("-")) return [{ change: "removed", text }];
  if (line.startsWith("+")) return [{ change: "added", text }];
  return line.startsWith(" ") ? [{ change: "same", text }] : []; // skip the "No newline at end of file" marker
}
