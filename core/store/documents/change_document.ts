import { ProblemError } from "../../base/mod.ts";
import type { Generations } from "./types.ts";
import type { StateDocument } from "../schemas/documents.ts";

/** The maximum number of compare-and-swap attempts. */
const attemptsMax = 20;

/**
 * Updates a document by compare-and-swap. After a conflict, reads the newest generation and calls `decide` again.
 *
 * @param decide Returns the new spec, or `undefined` to leave the document unchanged. May throw to abort.
 * @returns The resulting document. Throws `STATE_CONFLICT` after 20 consecutive conflicts.
 */
export async function changeDocument<Spec>(
  document: Pick<Generations<Spec>, "newest" | "write">,
  decide: (before: Spec | undefined, next: number) => Spec | undefined | Promise<Spec | undefined>,
): Promise<StateDocument<Spec> | undefined> {
  for (let attempt = 1;; attempt++) {
    const before = await document.newest();
    const spec = await decide(before?.spec, (before?.generation ?? 0) + 1);
    if (spec === undefined) return before;
    try {
      return await document.write(spec, before?.generation ?? 0, { read: before });
    } catch (error) {
      if (!isConflict(error) || attempt >= attemptsMax) throw error;
    }
  }
}

/** Whether a write was rejected because it was based on an outdated generation. */
export function isConflict(error: unknown): boolean {
  return error instanceof ProblemError && error.problem.code === "STATE_CONFLICT";
}
