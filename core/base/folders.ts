/**
 * The format of Folder artifacts, which the CLI writes and agents read.
 *
 * A folder is one byte stream: for each entry a line with a `FolderEntry` in JSON, followed by a file's content. The stream is cut
 * into chunks, which are stored by digest, so that versions share their unchanged parts. A list chunk has one digest per line. The
 * root chunk lists the list chunks, and its digest is the folder's digest.
 */

/** A directory comes before its entries. Only a build context has modes, and only those that differ from `defaultModeOf`. */
export type FolderEntry =
  | readonly [kind: "directory", path: string, unused?: null, mode?: number]
  | readonly [kind: "file" | "executable", path: string, sizeBytes: number, mode?: number]
  | readonly [kind: "link", path: string, target: string];

export function defaultModeOf(kind: FolderEntry[0]): number {
  return kind === "file" ? 0o644 : 0o755;
}

/** Returns an entry's mode in a build context. The owner keeps the rights that the build and the clean-up need. */
export function contextModeOf([kind, , , mode]: FolderEntry): number {
  return (mode ?? defaultModeOf(kind)) & 0o777 | (kind === "directory" ? 0o700 : 0o400);
}

export const folderType = "org.khutulun:1.0::Folder";
export const sourceFolderType = "org.khutulun:1.1::SourceFolder";

export const folderLimits = {
  /** Files, directories and links. */
  entriesMax: 100_000,
  bytesMax: 16 * 1024 * 1024 * 1024,
  chunkBytesMax: 256 * 1024,
  /** The chunks of one folder, including its lists. */
  chunksMax: 500_000,
} as const;

/** The file of a package that holds its `FolderIndex` in JSON. */
export const folderIndexName = ".khutulun-folders";

export interface FolderIndex {
  /** Digests by `folderKey`. */
  readonly folders: Readonly<Record<string, string>>;
  /** The images that came with the template, by the name of their node template. */
  readonly images?: Readonly<Record<string, readonly PackedImage[]>>;
}

export interface PackedImage {
  /** The key of the image's OCI layout in `folders`. */
  readonly folder: string;
  /** The digest of `imageSourceOf` for the node when the image was taken. */
  readonly source: string;
  /** As in the image's configuration, such as `amd64`. */
  readonly architecture: string;
}

/** As in Docker, a build context includes these files even if they are ignored. */
const buildFiles = ["Containerfile", "Dockerfile", ".containerignore", ".dockerignore"];

/** The dependencies on the user's machine would replace those that the build of a SourceFolder installs. */
const localDependencies = [".venv", "venv", "**/node_modules", "**/__pycache__"];

/** Returns the patterns that follow those of the ignore file, for an artifact with this name and `exclude` property. */
export function folderPatterns(
  artifact: string,
  exclude: readonly string[],
  isSource = false,
): string[] {
  if (isSource) return [...localDependencies, ...exclude];
  return [...artifact === "context" ? buildFiles.map((name) => `!${name}`) : [], ...exclude];
}

/** Identifies a selection of a folder's files. `file` is the folder's path in the package, with a trailing slash. */
export function folderKey(file: string, patterns: readonly string[]): string {
  return patterns.length === 0 ? file : `${file}${JSON.stringify(patterns)}/`;
}

/** Distinguishes a `folderKey` from the path of a file. */
export function isFolderKey(key: string): boolean {
  return key.endsWith("/");
}

/** As many links as Linux follows for one path. */
const followedLinksMax = 40;

/** Returns a link that leads out of its folder or into a loop, even by way of other links. `links` has the targets by path. */
export function findEscapingLink(links: ReadonlyMap<string, string>): string | undefined {
  return links.keys().find((start) => {
    const resolved: string[] = [];
    const waiting = start.split("/");
    let followed = 0;
    for (let part = waiting.shift(); part !== undefined; part = waiting.shift()) {
      if (part === "" || part === ".") continue;
      if (part === "..") {
        if (resolved.pop() === undefined) return true;
        continue;
      }
      const target = links.get([...resolved, part].join("/"));
      if (target === undefined) resolved.push(part);
      else if (target.startsWith("/") || ++followed > followedLinksMax) return true;
      else waiting.unshift(...target.split("/"));
    }
    return false;
  });
}

/** Concatenates chunks. A single chunk is not copied. */
export function joinBytes(parts: readonly Uint8Array[]): Uint8Array {
  if (parts.length === 1) return parts[0];
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
