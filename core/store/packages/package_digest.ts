import { compareStrings, fail, formatBytes } from "../../base/mod.ts";
import { sha256 } from "../files/sha256.ts";

export interface PackageFile {
  /** The file's content. Empty if `large` is set. */
  readonly bytes: Uint8Array;
  readonly executable: boolean;
  readonly large?: LargeFile;
}

/** A package file that is streamed from disk instead of being loaded into memory. */
export interface LargeFile {
  /** The absolute path in the state directory. */
  readonly path: string;
  readonly digest: string;
  readonly sizeBytes: number;
  /** Reads the content in chunks. */
  readonly pieces: () => AsyncIterable<Uint8Array>;
}

/** Package files of at least this size are not loaded into memory, except for YAML files and plugin files. */
export const largeBytesMin = 8 * 1024 * 1024;

/** The limits on an uploaded package. */
export const packageLimits = {
  filesMax: 10_000,
  /** The total size of all files, far above that of a typical template. */
  bytesMax: 64 * 1024 * 1024 * 1024,
  /** The total size of the files that are loaded into memory. */
  readBytesMax: 1024 * 1024 * 1024,
  pathBytesMax: 1_000,
} as const;

/** Returns the `sha256:…` digest of a file's content. */
export function digestOfFile({ bytes, large }: PackageFile): string {
  return large?.digest ?? sha256(bytes);
}

export function sizeOfFile({ bytes, large }: PackageFile): number {
  return large?.sizeBytes ?? bytes.length;
}

/**
 * Returns a package's digest, which is the hash of a manifest with one line per file, sorted by path:
 *
 *     644 <sha256 of the content, hex> service.yaml
 *     755 <sha256 of the content, hex> scripts/web.py
 */
export function packageDigest(files: ReadonlyMap<string, PackageFile>): string {
  const lines = [...files].sort(([a], [b]) => compareStrings(a, b)).map(([path, file]) => {
    const hex = digestOfFile(file).slice("sha256:".length);
    return `${file.executable ? "755" : "644"} ${hex} ${path}\n`;
  });
  return sha256(new TextEncoder().encode(lines.join("")));
}

/** Rejects a package that is empty or too large, or whose paths are ambiguous or lead outside the package. */
export function checkPackageFiles(files: ReadonlyMap<string, PackageFile>): void {
  if (files.size === 0) refuse("", "The package is empty");
  if (files.size > packageLimits.filesMax) {
    refuse("", `The package has ${files.size} files; the limit is ${packageLimits.filesMax}`);
  }
  let total = 0;
  for (const [path, file] of files) {
    checkPackagePath(path);
    total += sizeOfFile(file);
    for (let at = path.indexOf("/"); at >= 0; at = path.indexOf("/", at + 1)) {
      if (files.has(path.slice(0, at))) refuse(path, `"${path.slice(0, at)}" is a file`);
    }
  }
  checkPackageSize(total);
}

/** Rejects a size above the package limit. */
export function checkPackageSize(bytes: number): void {
  if (bytes <= packageLimits.bytesMax) return;
  refuse(
    "",
    `The package has ${formatBytes(bytes)}; the limit is ${formatBytes(packageLimits.bytesMax)}`,
  );
}

/** Rejects a path that is not normalised or could lead outside its package. */
export function checkPackagePath(path: string): void {
  if (path === "") refuse(path, "The path is empty");
  if (new TextEncoder().encode(path).length > packageLimits.pathBytesMax) {
    refuse(path, "The path is too long");
  }
  // deno-lint-ignore no-control-regex
  if (/[\u0000-\u001f\u007f]/.test(path)) refuse(path, "The path has control characters");
  if (!path.isWellFormed()) refuse(path, "The path is not well-formed Unicode");
  if (path.startsWith("/")) refuse(path, "The path is absolute");
  const parts = path.split("/");
  if (parts.includes("..")) refuse(path, "The path leads out of the package");
  if (parts.includes(".") || parts.includes("")) {
    refuse(path, 'The path contains "." or an empty segment');
  }
}

function refuse(path: string, why: string): never {
  fail("STATE_PACKAGE_PATH", {
    what: path === "" ? "Invalid package" : `Invalid path "${path.slice(0, 200)}" in a package`,
    why,
    fix: "Name files by paths relative to the package's own directory",
  });
}
