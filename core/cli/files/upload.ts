import {
  fail,
  fetchedPath,
  type FolderIndex,
  folderIndexName,
  folderKey,
  formatBytes,
  joinPath,
  nearest,
  normalPath,
  parentOf,
  privateFilesName,
  shellQuote,
} from "../../base/mod.ts";
import {
  checkContents,
  type Content,
  type PackedFile,
  packFiles,
  packName,
} from "./pack_upload.ts";
import { archiveBytesMax, isPackage, openPackage, readFolder, unpackPackage } from "./archives.ts";
import { findInLibrary, isScript, libraryEntry, type LibraryTemplate } from "./library.ts";
import { isUrl, RemoteFiles } from "./remote_files.ts";
import type { YamlNode } from "../../yaml/lazy.ts";
import type { CliEnvironment } from "../environment.ts";
import type { LocalFolder } from "../folders/find_folders.ts";
import { contentOf, prefixPositions, type SourceUpload } from "./source_upload.ts";
import { isReachable, noSuchPath, readFile } from "./user_files.ts";

export type { SourceUpload };

/** Whether a template argument is a path rather than the name of a registered template. */
export async function isPath(env: CliEnvironment, word: string): Promise<boolean> {
  return word.includes("/") || /\.ya?ml$/.test(word) || await isReachable(env, word);
}

/**
 * Collects a template, its imports and its artifacts for upload, but no other files from its folder.
 *
 * References are found by scanning the YAML, without compiling it. An invalid template is therefore uploaded too, and
 * the agent's compiler reports its problems. `inputFiles` are omitted from Folder artifacts.
 */
export async function uploadTemplate(
  env: CliEnvironment,
  path: string,
  inputFiles: readonly string[] = [],
): Promise<SourceUpload> {
  const builtIn = await findInLibrary(env, path);
  if (builtIn) return await uploadLibraryTemplate(builtIn);
  if (!isUrl(path) && await env.files.stat(joinPath(path, packName))) {
    return await (await import("./packed_template.ts")).uploadPacked(env, path);
  }
  const remote = new RemoteFiles(env);
  if (await isPackage(env, path)) {
    const archive = await openPackage(env, remote, path);
    checkArchive([...archive.members.values()].map((each) => each.sizeBytes));
    return await packContents(await unpackPackage(archive, path), archive.entry);
  }
  const fetched = new Map<string, Content>();
  if (isUrl(path)) {
    fetched.set(path, await remote.require(path));
    await fetchImports(env, remote, fetched, fetched);
    await fetchArtifacts(env, remote, fetched, fetched);
    return await packContents(byPackagePath(fetched), fetchedPath(path));
  }
  return await uploadLocal(env, normalPath(await findTemplate(env, path)), inputFiles);
}

/** Collects all files of a library template. The service keeps this copy, so an upgrade of Khutulun does not change it. */
export async function uploadLibraryTemplate(template: LibraryTemplate): Promise<SourceUpload> {
  const { files, ahead } = await packFiles(
    new Map(
      [...template.files].map((
        [path, content],
      ) => [path, { content, executable: isScript(content) }]),
    ),
  );
  const toLocalPaths = prefixPositions(files, `${template.name}/`);
  return { upload: { files, entry: libraryEntry }, ahead, toLocalPaths };
}

/** Collects a template that exists only in memory, as if it were the file `entry`. */
export async function uploadGenerated(
  env: CliEnvironment,
  entry: string,
  template: string,
  inputFiles: readonly string[],
): Promise<SourceUpload> {
  return await uploadLocal(env, entry, inputFiles, new TextEncoder().encode(template));
}

async function uploadLocal(
  env: CliEnvironment,
  entry: string,
  inputFiles: readonly string[],
  template?: Uint8Array,
): Promise<SourceUpload> {
  const remote = new RemoteFiles(env);
  const fetched = new Map<string, Content>();
  const found = new Map<string, Content>();
  const waiting = [entry];
  while (waiting.length > 0) {
    const file = waiting.pop()!;
    if (found.has(file)) continue;
    const content = file === entry && template || await contentOf(env, file);
    found.set(file, content);
    checkContents(found);
    if (!/\.ya?ml$/.test(file) || !(content instanceof Uint8Array)) continue;
    for (const name of await filesNamedIn(content, file)) {
      const target = normalPath(joinPath(parentOf(file), name));
      if ((await env.files.stat(target))?.kind === "file") waiting.push(target);
    }
  }
  await fetchImports(env, remote, found, fetched);
  await fetchArtifacts(env, remote, new Map([...found, ...fetched]), fetched);
  return await packFolder(env, found, entry, undefined, byPackagePath(fetched), inputFiles);
}

/**
 * Downloads remote imports recursively, because the agent does not download files. A failed download is reported and
 * skipped; the compiler then points to the import.
 */
async function fetchImports(
  env: CliEnvironment,
  remote: RemoteFiles,
  from: ReadonlyMap<string, Content>,
  fetched: Map<string, Content>,
): Promise<void> {
  const { importedUrls } = await import("./imported_urls.ts");
  const waiting = (await Promise.all(
    [...from].map(([file, content]) =>
      content instanceof Uint8Array ? importedUrls(content, file) : []
    ),
  )).flat();
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    const { url, root } = next;
    if (fetched.has(url)) continue;
    const bytes = await remote.read(url);
    if (!bytes) {
      reportFailedFetch(env, remote, url);
      continue;
    }
    fetched.set(url, bytes);
    checkContents(fetched);
    waiting.push(...await importedUrls(bytes, url, root));
  }
}

/** Downloads remote artifacts, and any files that a remote template refers to by relative path. */
async function fetchArtifacts(
  env: CliEnvironment,
  remote: RemoteFiles,
  from: ReadonlyMap<string, Content>,
  fetched: Map<string, Content>,
): Promise<void> {
  const { artifactUrls } = await import("./imported_urls.ts");
  for (const [file, bytes] of [...from]) {
    if (!/\.ya?ml$/i.test(file) || !(bytes instanceof Uint8Array)) continue;
    const named = new Set(await artifactUrls(bytes, file));
    const beside = isUrl(file) ? await filesNamedIn(bytes, file) : [];
    for (const url of new Set([...named, ...[...beside].map((each) => new URL(each, file).href)])) {
      const found = fetched.has(url) ? undefined : await remote.readAny(url);
      if (found) fetched.set(url, found);
      else if (named.has(url) && !fetched.has(url)) reportFailedFetch(env, remote, url);
    }
  }
}

function reportFailedFetch(env: CliEnvironment, remote: RemoteFiles, url: string): void {
  env.stderr.write(`cannot fetch ${url}: ${remote.failure(url)}\n`);
}

/** Re-keys downloaded files from their URLs to their paths in the package. */
function byPackagePath(fetched: ReadonlyMap<string, Content>): ReadonlyMap<string, Content> {
  return new Map([...fetched].map(([url, bytes]) => [fetchedPath(url), bytes]));
}

/** Builds an upload from files that have no local path, such as the contents of an archive. */
async function packContents(
  contents: ReadonlyMap<string, Content>,
  entry: string,
): Promise<SourceUpload> {
  const { files, ahead } = await packFiles(
    new Map([...contents].map(([path, content]) => [path, { content, executable: false }])),
  );
  return { upload: { files, entry }, ahead, toLocalPaths: (problem) => problem };
}

/** Limits an archive's unpacked size, because archives are unpacked in memory. */
function checkArchive(sizes: readonly number[]): void {
  const bytes = sizes.reduce((sum, each) => sum + each, 0);
  if (bytes <= archiveBytesMax) return;
  fail("CLI_FILE", {
    what: `Cannot upload the archive: it holds ${formatBytes(bytes)}`,
    why: `Archives are read into memory, up to ${formatBytes(archiveBytesMax)}`,
    fix: "Unpack it, and give the path of the template: large files are then sent in pieces",
  });
}

/** Collects a profile's whole folder for upload, except hidden files. A single file is handled like a template. */
export async function uploadFolder(env: CliEnvironment, path: string): Promise<SourceUpload> {
  const info = await env.files.stat(path);
  if (info?.kind === "file") return await uploadTemplate(env, path);
  if (!info) noSuchPath(path);
  const found = await readFolder(env, normalPath(path));
  if (found.size === 0) {
    fail("CLI_FILE", { what: `Cannot upload "${path}": it contains no files` });
  }
  return await packFolder(env, found, undefined, normalPath(path));
}

/** Resolves a path to a template: the file itself, or the only template in the folder. */
export async function findTemplate(env: CliEnvironment, path: string): Promise<string> {
  if (isUrl(path) || await isPackage(env, path)) return path;
  const info = await env.files.stat(path);
  if (!info) noSuchPath(path, await similarPath(env, path));
  if (info.kind === "file") return path;
  const templates = await templatesIn(env, path);
  if (templates.length === 1) return templates[0];
  const [compose] = await filesWithKey(env, path, /^services\s*:/m);
  fail("CLI_FILE", {
    what: templates.length === 0
      ? `Cannot find a service template in "${path}"`
      : `Cannot choose a service template in "${path}": there are ${templates.length}`,
    why: templates.length === 0
      ? `The folder has no compose.yaml, and no YAML file with the key "service_template"`
      : `These files have the key "service_template": ${templates.join(", ")}`,
    fix: templates.length === 0 && compose !== undefined
      ? `To use a compose file, give its path: ${shellQuote(compose)}`
      : "Give the path of the file",
  });
}

/** Returns an existing path that differs from a missing path only by a typo in its last part. */
async function similarPath(env: CliEnvironment, path: string): Promise<string | undefined> {
  const folder = parentOf(path);
  if ((await env.files.stat(folder || "."))?.kind !== "directory") return undefined;
  const name = nearest(path.split("/").at(-1)!, await env.files.list(folder || "."));
  return name && joinPath(folder, name);
}

/** Lists the service templates in a folder. */
export function templatesIn(env: CliEnvironment, folder: string): Promise<string[]> {
  return filesWithKey(env, folder, /^service_template\s*:/m);
}

async function filesWithKey(env: CliEnvironment, folder: string, key: RegExp): Promise<string[]> {
  const found: string[] = [];
  for (const name of await env.files.list(folder)) {
    const file = joinPath(folder, name);
    if (!/\.ya?ml$/.test(name) || (await env.files.stat(file))?.kind !== "file") continue;
    if (key.test(new TextDecoder().decode(await readFile(env, file)))) found.push(file);
  }
  return found;
}

/** TOSCA keys whose values, at any depth, may be file paths (TOSCA 2.0, sections 6.8, 12.4 and 15.3). */
const fileKeys = new Set([
  "imports",
  "url",
  "file",
  "artifacts",
  "implementation",
  "primary",
  "dependencies",
]);

async function filesNamedIn(bytes: Uint8Array, file: string): Promise<Set<string>> {
  const { scanYaml, stringOf } = await import("../../yaml/lazy.ts");
  const names = new Set<string>();
  const visit = (node: YamlNode, isFilePlace: boolean): void => {
    if (node.kind === "list") node.items.forEach((item) => visit(item, isFilePlace));
    else if (node.kind === "map") {
      for (const { key, value } of node.entries) {
        // The patterns of a Folder name files that must not be uploaded.
        if (isFilePlace && stringOf(key) === "exclude" && value.kind === "list") continue;
        // The short notation of an operation is the name of its script.
        if (stringOf(key) === "operations" && value.kind === "map") {
          for (const each of value.entries) {
            if (each.value.kind === "scalar") visit(each.value, true);
          }
        }
        visit(value, isFilePlace || fileKeys.has(stringOf(key) ?? ""));
      }
    } else if (isFilePlace && typeof node.value === "string" && isRelative(node.value)) {
      names.add(node.value);
    }
  };
  const value = await scanYaml(bytes, file);
  if (value) visit(value, false);
  return names;
}

function isRelative(text: string): boolean {
  return text !== "" && !text.startsWith("/") && !/^[a-z][a-z0-9+.-]*:/i.test(text) &&
    !/[\n\0]/.test(text);
}

/** Builds an upload from local files. The package's root defaults to their deepest common folder. */
async function packFolder(
  env: CliEnvironment,
  found: ReadonlyMap<string, Content>,
  entry: string | undefined,
  folder?: string,
  fetched: ReadonlyMap<string, Content> = new Map(),
  inputFiles: readonly string[] = [],
): Promise<SourceUpload> {
  const { buildFiles, folders } = await foldersOf(env, found, inputFiles);
  const root = folder ??
    commonFolder([...found.keys(), ...folders.map(({ path }) => joinPath(path, "file"))]);
  // The common folder of absolute paths is "" if they share only the root directory.
  const prefix = root !== "" || entry?.startsWith("/") ? `${root}/` : "";
  const inside = (path: string) => path.slice(prefix.length);
  const contents = new Map<string, PackedFile>();
  const privatePaths: string[] = [];
  for (const [path, content] of [...found].sort(([a], [b]) => a < b ? -1 : 1)) {
    const { executable = false, isPrivate = false } = await env.files.stat(path) ?? {};
    contents.set(inside(path), { content, executable });
    if (isPrivate && path !== entry) privatePaths.push(`${inside(path)}\n`);
  }
  if (privatePaths.length > 0) {
    const content = new TextEncoder().encode(privatePaths.join(""));
    contents.set(privateFilesName, { content, executable: false });
  }
  if (folders.length > 0) {
    const digests = folders.filter(({ path }) => `${path}/`.startsWith(prefix)).map((
      { path, patterns, content },
    ) => [folderKey(`${inside(path) || "."}/`, patterns), content.digest]);
    const index: FolderIndex = { folders: Object.fromEntries(digests) };
    const content = new TextEncoder().encode(JSON.stringify(index));
    contents.set(folderIndexName, { content, executable: false });
  }
  for (const [path, content] of fetched) contents.set(path, { content, executable: false });
  const { files, ahead } = await packFiles(contents);
  return {
    upload: { files, ...(entry !== undefined && { entry: inside(entry) }) },
    ahead,
    ...(folders.length > 0 && { folders: folders.map(({ content }) => content) }),
    ...(buildFiles.length > 0 && { buildFiles }),
    toLocalPaths: prefixPositions(files, prefix),
  };
}

/** Reads the Folder artifacts, and finds the build files, that the YAML files among `found` define. */
async function foldersOf(
  env: CliEnvironment,
  found: ReadonlyMap<string, Content>,
  inputFiles: readonly string[],
): Promise<{ readonly buildFiles: string[][]; readonly folders: readonly LocalFolder[] }> {
  const documents = [...found].flatMap(([path, content]) =>
    /\.ya?ml$/.test(path) && content instanceof Uint8Array ? [[path, content] as const] : []
  );
  if (
    !documents.some(([, bytes]) => /Folder|containerfile/.test(new TextDecoder().decode(bytes)))
  ) return { buildFiles: [], folders: [] };
  const { buildFilesIn, readFolders } = await import("../folders/find_folders.ts");
  const byPath = new Map(documents);
  return { buildFiles: buildFilesIn(byPath), folders: await readFolders(env, byPath, inputFiles) };
}

/** Returns the deepest folder that contains all paths, without a trailing slash. The working directory is `""`. */
function commonFolder(paths: readonly string[]): string {
  let common = parentOf(paths[0]);
  for (const path of paths) {
    while (common !== "" && !path.startsWith(`${common}/`)) common = parentOf(common);
  }
  const isOutside = paths.some((path) => path.startsWith("../"));
  if (common === "" && isOutside) {
    fail("CLI_FILE", {
      what: "Cannot upload the template: it needs files above the working directory",
      why: paths.filter((path) => path.startsWith("../")).join(", "),
      fix:
        "Run the command in the folder that contains all of them, or give the absolute path of the template",
    });
  }
  return common;
}

/** The files of a built plugin. Sources and build output in the same folder are not uploaded. */
const pluginFiles = ["plugin.yaml", "plugin.wasm"] as const;

/** Collects a plugin's two files for upload. `path` is the plugin's folder or one of the two files. */
export async function uploadPlugin(env: CliEnvironment, path: string): Promise<SourceUpload> {
  const info = await env.files.stat(path) ?? noSuchPath(path);
  const named = normalPath(path);
  const isPart = pluginFiles.some((name) => `/${named}`.endsWith(`/${name}`));
  if (info.kind === "file" && !isPart) return await uploadFolder(env, path);
  const folder = info.kind === "file" ? parentOf(named) : named;
  const found = new Map<string, Content>();
  for (const name of pluginFiles) {
    const file = joinPath(folder, name);
    if ((await env.files.stat(file))?.kind === "file") found.set(file, await contentOf(env, file));
  }
  if (found.size > 0) return await packFolder(env, found, undefined, folder);
  fail("CLI_FILE", {
    what: `Cannot register "${path}" as a plugin`,
    why: `It has neither a file "${pluginFiles[0]}" nor "${pluginFiles[1]}"`,
    fix: "Give the folder that contains both",
  });
}
