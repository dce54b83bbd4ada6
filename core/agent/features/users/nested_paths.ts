/** Finds the paths below a directory that a change of its owner must skip. */
import { formatServiceRef } from "../../../base/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { Files } from "../../../ports/mod.ts";
import { parseMounts } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { DirectoryUse } from "../../services/users/directory_owners.ts";

export interface NestedPathParts extends Pick<AgentContext, "own"> {
  readonly files: Pick<Files, "readText" | "realPath">;
}

/** Returns the mount points, and the directories of this and other services, that are below the directory. */
export async function nestedPaths(
  { files, own }: NestedPathParts,
  { directory, path }: DirectoryUse,
  siblings: readonly DirectoryUse[],
): Promise<string[]> {
  const paths: unknown[] = siblings.map((each) => each.path);
  const real = await files.realPath(path);
  for (const { at } of parseMounts(await files.readText("/proc/self/mountinfo"))) {
    if (at.startsWith(`${real}/`)) paths.push(path + at.slice(real.length));
  }
  // No other service has a directory below a default path.
  for (const other of directory.properties.path ? await own.ledger.services() : []) {
    if (formatServiceRef(other) === formatServiceRef(directory)) continue;
    for (const applied of (await own.placements(other).read())?.items ?? []) {
      const { attributes, properties } = applied.item as unknown as Item;
      paths.push(properties.path ?? attributes.path);
    }
  }
  return [...new Set(paths)].filter((each): each is string =>
    typeof each === "string" && each.startsWith(`${path}/`)
  );
}
