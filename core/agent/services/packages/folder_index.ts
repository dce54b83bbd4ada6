import * as z from "zod";
import { fail, type FolderIndex, folderIndexName, isFolderKey } from "../../../base/mod.ts";
import type { Store } from "../../../store/mod.ts";
import type { PackageFiles } from "./upload.ts";

const schema: z.ZodType<FolderIndex> = z.object({
  folders: z.record(z.string().refine(isFolderKey), z.string().regex(/^sha256:[0-9a-f]{64}$/)),
  images: z.record(
    z.string(),
    z.array(z.object({ folder: z.string(), source: z.string(), architecture: z.string() })),
  ).optional(),
});

/** Returns the folders and images of a package. */
export function folderIndexOf(files: PackageFiles): FolderIndex {
  return parseFolderIndex(files.get(folderIndexName)?.bytes);
}

export function parseFolderIndex(bytes: Uint8Array | undefined): FolderIndex {
  if (bytes === undefined) return { folders: {} };
  try {
    return schema.parse(JSON.parse(new TextDecoder().decode(bytes)));
  } catch {
    fail("AGENT_UPLOAD_INVALID", {
      what: "Cannot use the uploaded files",
      why: `"${folderIndexName}" is not a valid list of folders`,
      fix: "Rename the file: its name is reserved",
    });
  }
}

/**
 * Fails unless all chunks of a package's folders have been uploaded. Call it before storing the package, so that no incomplete
 * package is stored, and again afterwards, because the pruner may have removed a chunk in between.
 */
export async function requireFolders(
  { chunks }: Pick<Store, "chunks">,
  namespace: string,
  files: PackageFiles,
): Promise<void> {
  for (const digest of new Set(Object.values(folderIndexOf(files).folders))) {
    await chunks.require(namespace, digest);
  }
}
