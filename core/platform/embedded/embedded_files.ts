/** File contents by slash-separated path within a package. */
type FileTree = ReadonlyMap<string, Uint8Array>;

/** The packages that every cluster starts with. */
export interface EmbeddedFiles {
  /** The files of each profile, by name (`org.khutulun:1.0`). */
  readonly profiles: ReadonlyMap<string, FileTree>;
  /** The `plugin.yaml` and `plugin.wasm` of each plugin, by name. */
  readonly plugins: ReadonlyMap<string, FileTree>;
}

const depthMax = 8;

/**
 * Reads the bundled profiles and plugins. `root` is the directory of `main.ts` or `main.js`.
 *
 * A checkout that was not built has no plugins.
 */
export async function readEmbedded(root: URL): Promise<EmbeddedFiles> {
  const profiles = new Map<string, FileTree>();
  for (const name of await namesIn(new URL("profiles/", root))) {
    for (const version of await namesIn(new URL(`profiles/${name}/`, root))) {
      const files = await readTree(new URL(`profiles/${name}/${version}/`, root));
      profiles.set(`${name}:${version}`, files);
    }
  }
  const plugins = new Map<string, FileTree>();
  for (const name of await namesIn(new URL("build/plugins/", root))) {
    const files = new Map<string, Uint8Array>();
    for (const file of ["plugin.yaml", "plugin.wasm"]) {
      files.set(file, await Deno.readFile(new URL(`build/plugins/${name}/${file}`, root)));
    }
    plugins.set(name, files);
  }
  return { profiles, plugins };
}

/** Reads the files of an example such as `hello-world`. Returns `undefined` if there is no such example. */
export async function readExample(root: URL, name: string): Promise<FileTree | undefined> {
  const names = await namesIn(new URL("examples/", root));
  return names.includes(name) ? await readTree(new URL(`examples/${name}/`, root)) : undefined;
}

/** Reads the starter files for new plugins, by language. The map is empty in a checkout that was not built. */
export function readKits(root: URL): Promise<ReadonlyMap<string, FileTree>> {
  return readSubfolders(new URL("build/kits/", root));
}

/** Reads the templates of the library, by name. */
export function readLibrary(root: URL): Promise<ReadonlyMap<string, FileTree>> {
  return readSubfolders(new URL("library/", root));
}

async function readSubfolders(folder: URL): Promise<ReadonlyMap<string, FileTree>> {
  const trees = new Map<string, FileTree>();
  for (const name of await namesIn(folder)) {
    trees.set(name, await readTree(new URL(`${name}/`, folder)));
  }
  return trees;
}

/**
 * Reads a file of the dashboard. Returns `undefined` if the file does not exist, as in a checkout that was not built.
 */
export async function readDashboardFile(
  root: URL,
  name: string,
): Promise<Uint8Array<ArrayBuffer> | undefined> {
  try {
    return await Deno.readFile(new URL(`build/dashboard/${name}`, root));
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
}

async function readTree(folder: URL, depth = 0): Promise<Map<string, Uint8Array>> {
  if (depth > depthMax) throw new Error(`Folders are nested too deep: "${folder.pathname}"`);
  const files = new Map<string, Uint8Array>();
  for (const { name, isDirectory } of await entriesIn(folder)) {
    if (!isDirectory) {
      files.set(name, await Deno.readFile(new URL(encodeURIComponent(name), folder)));
      continue;
    }
    const below = await readTree(new URL(`${encodeURIComponent(name)}/`, folder), depth + 1);
    for (const [path, bytes] of below) files.set(`${name}/${path}`, bytes);
  }
  return files;
}

async function namesIn(folder: URL): Promise<string[]> {
  return (await entriesIn(folder)).filter((each) => each.isDirectory).map((each) => each.name);
}

async function entriesIn(folder: URL): Promise<Deno.DirEntry[]> {
  try {
    const entries = await Array.fromAsync(Deno.readDir(folder));
    return entries.sort((a, b) => a.name < b.name ? -1 : 1);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return [];
    throw error;
  }
}
