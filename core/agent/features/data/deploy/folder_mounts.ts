/** Reports how containers mount the directories of a deployed service, so that a compose conversion keeps data folders as data. */
import * as z from "zod";
import type { Clout, Vertex } from "../../../../clout/mod.ts";
import { isDirectoryNode } from "../../../../plan/mod.ts";
import type { Infer } from "../../../runtime/api/schemas.ts";

export const folderMount = z.strictObject({
  /** The node of the directory, and its host path. A volume has no path. */
  directory: z.string(),
  path: z.string().optional(),
  /** The node of the container, and the mount point. */
  container: z.string(),
  inside: z.string(),
  /** The template's files that hide a part of the directory. `name` is relative to `inside`, and `source` is an artifact's file. */
  files: z.array(z.strictObject({ name: z.string(), source: z.string().optional() })),
}).meta({ id: "FolderMount", description: "A writable mount of a directory" });
type FolderMount = Infer<typeof folderMount>;

/** Returns the writable mounts of the directories with `keep`, which all directories of a compose project have. */
export function folderMountsOf({ vertexes }: Clout): FolderMount[] {
  const containers = [...vertexes.values()].filter(({ index }) => index === 0);
  return containers.flatMap((container) =>
    container.edges.flatMap(({ properties, target }): FolderMount[] => {
      const directory = vertexes.get(target);
      if (!directory || !isDirectoryNode(directory)) return [];
      const path = directory.properties.get("path");
      const inside = properties.get("inside") ?? path;
      const isWritable = properties.get("read_only") !== true;
      if (!isWritable || directory.properties.get("keep") !== true || typeof inside !== "string") {
        return [];
      }
      return [{
        directory: directory.name,
        ...(typeof path === "string" && { path }),
        container: container.name,
        inside,
        files: filesBelow(container, inside),
      }];
    })
  );
}

function filesBelow({ artifacts, properties }: Vertex, inside: string): FolderMount["files"] {
  const entriesOf = (property: string): { name: string; value: unknown }[] => {
    const files = properties.get(property);
    return [...files instanceof Map ? files : []]
      .filter(([target]) => String(target).startsWith(`${inside}/`))
      .map(([target, value]) => ({ name: String(target).slice(inside.length + 1), value }));
  };
  return [
    // The other values of `files` are paths of the host.
    ...entriesOf("files").flatMap(({ name, value }) => {
      const artifact = artifacts.get(String(value));
      return artifact ? [{ name, source: artifact.file }] : [];
    }),
    ...["inline_files", "secret_files"].flatMap(entriesOf).map(({ name }) => ({ name })),
  ];
}
