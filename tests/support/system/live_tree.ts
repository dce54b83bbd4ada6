/** Reads a directory in which a running agent creates and removes entries, such as locks. */

/** Returns the sorted paths below a directory. The paths of folders end with a slash. */
export function listTree(directory: string, excluded?: RegExp): string[] {
  const entries = unlessRemoved(() => [...Deno.readDirSync(directory)]) ?? [];
  return entries.flatMap(({ name, isDirectory }) => {
    const path = `${directory}/${name}`;
    if (excluded?.test(path)) return [];
    return isDirectory ? [`${path}/`, ...listTree(path, excluded)] : [path];
  }).sort();
}

export function unlessRemoved<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}
