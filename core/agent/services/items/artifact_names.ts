import { type Artifact, type Clout, hasType } from "../../../clout/mod.ts";
import { sha256 } from "../../../store/mod.ts";

const archiveType = "org.khutulun:1.0::Archive";

const renderedType = "org.khutulun:1.0::RenderedFile";

/** Whether an artifact is a Jinja file, of which its host has what that gives. */
export function isRendered({ types }: { readonly types: readonly string[] }): boolean {
  return types.includes(renderedType);
}

/** Whether any node of a graph has such a file. */
export function hasRendered({ vertexes }: Clout): boolean {
  return [...vertexes.values()].some(({ artifacts }) => [...artifacts.values()].some(isRendered));
}

/** Whether an artifact is unpacked on its host. */
export function isUnpacked(artifact: Artifact): boolean {
  return hasType(artifact, archiveType);
}

/** Returns the name of an artifact's file on a host. */
export function fileNameOf(artifact: Pick<Artifact, "file" | "types">): string {
  const { file } = artifact;
  const path = /^https?:/i.test(file) ? file.replace(/[?#].*$/, "") : file;
  const name = path.slice(path.lastIndexOf("/") + 1) || "file";
  return isRendered(artifact) ? name.replace(/(?<=.)\.(j2|jinja2?)$/, "") : name;
}

/**
 * Returns the name of the folder of an unpacked archive. It is another one for another content, so that a program has what it
 * started with until it is restarted.
 */
export function folderNameOf(artifact: Artifact, digest: string, strip: number): string {
  const stem = fileNameOf(artifact).replace(/(\.tar)?\.[A-Za-z0-9]+$/, "");
  return `${stem}-${sha256(`${digest} ${strip}`).slice("sha256:".length).slice(0, 8)}`;
}
