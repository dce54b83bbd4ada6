/** Text files and folder trees on a simulated disk. */
import type { MemoryDisk } from "../../../core/sim/mod.ts";

export function readText(disk: MemoryDisk, path: string): string | undefined {
  const node = disk.find(path);
  return node?.kind === "file" ? new TextDecoder().decode(node.bytes) : undefined;
}

/** Replaces a file, and creates its parent folders. */
export function writeText(disk: MemoryDisk, path: string, text: string): void {
  disk.makeDirectory(path.slice(0, path.lastIndexOf("/")) || "/", 0o755, true);
  disk.removeAll(path);
  disk.writeNew(path, new TextEncoder().encode(text), 0o644);
  disk.syncNames(path);
}

export function namesIn(disk: MemoryDisk, folder: string): string[] {
  return disk.find(folder)?.kind === "directory" ? disk.list(folder) : [];
}

/** Returns the texts of a folder's files, by relative path. */
export function readTree(disk: MemoryDisk, folder: string): Record<string, string> {
  return Object.fromEntries(
    Object.entries(disk.texts(folder)).map(([path, text]) => [path.slice(folder.length + 1), text]),
  );
}

export function writeTree(
  disk: MemoryDisk,
  folder: string,
  tree: Readonly<Record<string, string>>,
): void {
  disk.makeDirectory(folder, 0o755, true);
  for (const [path, text] of Object.entries(tree)) writeText(disk, `${folder}/${path}`, text);
}

/** Returns the values of an option that has the form `--name=value`. */
export function optionValues(argv: readonly string[], name: string): string[] {
  return argv.filter((word) => word.startsWith(`${name}=`)).map((word) =>
    word.slice(name.length + 1)
  );
}
