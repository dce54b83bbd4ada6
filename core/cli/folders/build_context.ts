/** Keeps podman from applying a context's ignore file a second time, because its rules differ from Docker's. */
import type { FolderEntry } from "../../base/mod.ts";
import type { ChunkedFolder } from "./chunk_folder.ts";

type Content = NonNullable<ChunkedFolder["local"]>;

/** Podman prefers this file to `.dockerignore`. */
export const finalIgnoreFile = ".containerignore";

/** Adds an ignore file that hides only itself and `hidden`, unless the context has no ignore file. */
export function withFinalIgnoreFile(
  { entries, readPart }: Content,
  hidden: readonly string[],
): Content {
  if (!entries.some(([, path]) => path === finalIgnoreFile || path === ".dockerignore")) {
    return { entries, readPart };
  }
  const bytes = new TextEncoder().encode([...new Set([finalIgnoreFile, ...hidden]), ""].join("\n"));
  const entry: FolderEntry = ["file", finalIgnoreFile, bytes.length];
  return {
    entries: [...entries.filter(([, path]) => path !== finalIgnoreFile), entry],
    readPart: (path, offset, length) =>
      path === finalIgnoreFile
        ? Promise.resolve(bytes.subarray(offset, offset + length))
        : readPart(path, offset, length),
  };
}
