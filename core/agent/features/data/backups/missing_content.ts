/** Detects backups that succeed but lack the data that their user expects. */
import { formatServiceRef, message, type ProblemParts, suggest } from "../../../../base/mod.ts";
import type { Files } from "../../../../ports/mod.ts";
import { observedItem, type ServiceState } from "../../../services/state/service_state.ts";
import { usersOfData } from "../restore/restore_data.ts";
import type { Series } from "./series.ts";

type Fault = Pick<ProblemParts, "what" | "why" | "fix">;

export const noFilesFix = "If you expect data, check the path to which the programs write";

/** Whether a directory tree has only directories. A tree that cannot be read, or that changes meanwhile, may have files. */
export async function hasNoFiles(
  files: Pick<Files, "list" | "stat">,
  path: string,
): Promise<boolean> {
  try {
    for (const name of await files.list(path)) {
      const child = `${path}/${name}`;
      if ((await files.stat(child))?.kind !== "directory") return false;
      if (!await hasNoFiles(files, child)) return false;
    }
    return true;
  } catch {
    return false;
  }
}

export function noFilesFault(empty: readonly Series[]): Fault | undefined {
  if (empty.length === 0) return undefined;
  const ids = empty.map(({ directory }) => directory.id).join(", ");
  return { what: `The backup has no files of ${ids}`, fix: noFilesFix };
}

/** Reports data that a running instance has not moved into its directory yet. Plugins list such paths in the attribute `unmoved`. */
export function unmovedFault(state: ServiceState, group: readonly Series[]): Fault | undefined {
  const clout = state.graph?.spec.clout;
  const users = clout
    ? group.flatMap(({ directory }) => usersOfData(clout, state.instances, directory))
    : [];
  for (const { id } of users) {
    const paths = observedItem(state, id)?.attributes?.unmoved;
    if (!Array.isArray(paths) || paths.length === 0) continue;
    return {
      what: `The backup lacks the data in "${paths[0]}" of ${id}`,
      why: "That data is in an anonymous volume until the next restart",
      fix: message("Run: ", suggest(`service restart ${formatServiceRef(state.ref)} ${id}`)),
    };
  }
}
