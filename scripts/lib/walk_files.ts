/**
 * Yields the files in `starts` (files or folders) whose names end with `suffix`, in sorted order. All paths are
 * relative to `root`.
 */
export function* walkFiles(
  root: string,
  starts: readonly string[],
  suffix: string,
): Generator<string> {
  for (const start of starts) {
    const info = tryStat(`${root}/${start}`);
    if (!info) continue;
    if (info.isFile) {
      if (start.endsWith(suffix)) yield start;
      continue;
    }
    const names = [...Deno.readDirSync(`${root}/${start}`)].map((entry) => entry.name).sort();
    yield* walkFiles(root, names.map((name) => `${start}/${name}`), suffix);
  }
}

function tryStat(path: string): Deno.FileInfo | undefined {
  try {
    return Deno.statSync(path);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
}
