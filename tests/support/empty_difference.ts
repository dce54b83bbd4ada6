import type { CloutDifference } from "../../core/clout/mod.ts";

export function isEmptyDifference(diff: CloutDifference): boolean {
  return diff.order === undefined &&
    [diff.service, diff.added, diff.removed, diff.changed].every((each) => each.length === 0);
}
