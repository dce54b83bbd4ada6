import { fetchedPath } from "../../base/mod.ts";
import { topLevelString } from "../../yaml/mod.ts";

/**
 * The source of a template's files: a folder, an archive, a stored package or an upload.
 *
 * Paths use `/` and are relative to the root, which is the entry file's folder or the archive's root. URLs are passed
 * to `read` unchanged; an implementation without network access returns `undefined`.
 */
export interface SourceFiles {
  read(path: string): Promise<Uint8Array | undefined>;
  /** Whether a path is a directory. If absent, the source has no folders. */
  isFolder?(path: string): Promise<boolean>;
  /** Whether paths must not escape the root with `..`. True for packages and archives, false for a user's folder. */
  readonly isContained?: boolean;
  /** Returns the display name of a path. Defaults to the path itself. */
  label?(path: string): string;
  /** Returns why a path could not be read, as a sentence fragment, or `undefined` if the file simply does not exist. */
  failure?(path: string): string | undefined;
  /** The prefix for artifact paths in the Clout. Defaults to the empty string. */
  readonly artifactPrefix?: string;
  /** The paths of a profile's files. An artifact with another path is expected in the package of the template. */
  readonly profilePaths?: ReadonlySet<string>;
}

/** A profile that templates may import by name. */
export interface ProfileSource {
  readonly name: string;
  readonly files: SourceFiles;
  readonly entry: string;
}

/** Creates `SourceFiles` from in-memory contents. */
export function memoryFiles(
  contents: ReadonlyMap<string, Uint8Array | string>,
  options: { readonly prefix?: string; readonly artifactPrefix?: string } = {},
): SourceFiles {
  const encoder = new TextEncoder();
  return {
    isContained: true,
    read(path) {
      const content = contents.get(path) ?? contents.get(fetchedPath(path));
      return Promise.resolve(typeof content === "string" ? encoder.encode(content) : content);
    },
    label: (path) => (options.prefix ?? "") + path,
    artifactPrefix: options.artifactPrefix ?? "",
  };
}

/**
 * Finds the profiles in a set of files. Each file with `profile: NAME` is the entry file of that profile.
 */
export function findProfiles(
  contents: ReadonlyMap<string, Uint8Array>,
  options: { readonly prefix?: string; readonly artifactPrefix?: string } = {},
): ProfileSource[] {
  const files = { ...memoryFiles(contents, options), profilePaths: new Set(contents.keys()) };
  const decoder = new TextDecoder();
  const found: ProfileSource[] = [];
  for (const [entry, bytes] of contents) {
    if (!/\.ya?ml$/.test(entry)) continue;
    const name = topLevelString(decoder.decode(bytes), "profile");
    if (name) found.push({ name, files, entry });
  }
  return found;
}

/** Resolves `path` relative to the folder of `from` and normalises `.` and `..`. The result may start with `../`. */
export function joinPath(from: string, path: string): string {
  const isRooted = path.startsWith("/");
  const parts = isRooted ? [] : from.split("/").slice(0, -1);
  for (const part of path.split("/")) {
    if (part === "" || part === ".") continue;
    if (part === ".." && parts.length > 0 && parts.at(-1) !== "..") parts.pop();
    else parts.push(part);
  }
  return parts.join("/");
}
