import { type Artifact, type Clout, hasType } from "../../../clout/mod.ts";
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
  return hasType(artifact, archiveType);
}

/** Returns an artifact's file name on the host, without a URL's query or a template's `.j2` suffix. */
export function fileNameOf(artifact: Pick<Artifact, "file" | "types">): string {
  const { file } = artifact;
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
