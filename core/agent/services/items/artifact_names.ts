import { folderKey, folderPatterns, folderType, sourceFolderType } from "../../../base/mod.ts";
import { type Artifact, type Clout, hasType } from "../../../clout/mod.ts";
import type { Effect } from "../../../plan/mod.ts";
import { sha256 } from "../../../store/mod.ts";

const archiveType = "org.khutulun:1.0::Archive";

const renderedType = "org.khutulun:1.0::RenderedFile";

/** Whether an artifact is a Jinja template that the host renders. */
export function isRendered({ types }: { readonly types: readonly string[] }): boolean {
  return types.includes(renderedType);
}

export function hasRendered({ vertexes }: Clout): boolean {
  return [...vertexes.values()].some(({ artifacts }) => [...artifacts.values()].some(isRendered));
}

export function isUnpacked(artifact: Artifact): boolean {
  return hasType(artifact, archiveType) || isFolder(artifact);
}

export function isFolder({ types }: { readonly types: readonly string[] }): boolean {
  return types.includes(folderType);
}

export function isSource({ types }: { readonly types: readonly string[] }): boolean {
  return types.includes(sourceFolderType);
}

/** Returns the key of an artifact in the index of its package. */
export function indexKeyOf(name: string, artifact: Artifact): string {
  if (!isFolder(artifact)) return artifact.file;
  const exclude = artifact.properties.get("exclude");
  return folderKey(
    artifact.file,
    folderPatterns(name, Array.isArray(exclude) ? exclude.map(String) : [], isSource(artifact)),
  );
}

/** Returns the directory in which a host unpacks folders for commands. */
export function folderCacheOf(data: string): string {
  return `${data}/khutulun.folders`;
}

/** Returns the `path` of a Folder artifact, as plugins see it. */
export function folderPathOf(data: string, digest: string): string {
  return `${folderCacheOf(data)}/${digest.slice("sha256:".length)}`;
}

/** Returns the digests of the folders whose `path` occurs in a step's command, or is the source of its write. */
export function foldersNamedIn(effect: Effect): string[] {
  const text = JSON.stringify(
    "exec" in effect ? effect.exec : "write" in effect ? effect.write.artifact?.path ?? "" : "",
  );
  const matches = text.matchAll(/\/khutulun\.folders\/([0-9a-f]{64})/g);
  return [...new Set(matches.map(([, hex]) => `sha256:${hex}`))];
}

/** Returns an artifact's file name on the host, without a URL's query or a template's `.j2` suffix. */
export function fileNameOf(artifact: Pick<Artifact, "file" | "types">): string {
  const { file } = artifact;
  if (isFolder(artifact)) return /([^/]*[^/.][^/]*)\/$/.exec(file)?.[1] ?? "folder";
  const path = /^https?:/i.test(file) ? file.replace(/[?#].*$/, "") : file;
  const name = path.slice(path.lastIndexOf("/") + 1) || "file";
  return isRendered(artifact) ? name.replace(/(?<=.)\.(j2|jinja2?)$/, "") : name;
}

/**
 * Names an unpacked archive's folder after its content, so that a running program keeps its files until it restarts.
 */
export function folderNameOf(artifact: Artifact, digest: string, strip: number): string {
  const stem = fileNameOf(artifact).replace(/(\.tar)?\.[A-Za-z0-9]+$/, "");
  return `${stem}-${sha256(`${digest} ${strip}`).slice("sha256:".length).slice(0, 8)}`;
}
