import { walkFiles } from "../lib/walk_files.ts";

/**
 * Matches the source files of profiles and examples. Other files in those folders are generated, such as an example's
 * container image. The filter uses extensions because a checkout may not have Git metadata.
 */
const sourceFile = /\.(?:j2|json|py|sh|yaml)$/;

/** Yields the root-relative paths of the files in `folders` that are embedded in the executable. */
export function* embeddedFiles(root: string, folders: readonly string[]): Generator<string> {
  for (const path of walkFiles(root, folders, "")) {
    if (path.startsWith("library/")) yield path; // The library has no generated files.
    else if (path.startsWith("build/") ? !path.endsWith(".digest") : sourceFile.test(path)) {
      yield path;
    }
  }
}
