import type { Problem, SourcePosition } from "../../base/mod.ts";
import { positionOf, SourceText, type YamlNode } from "../../yaml/mod.ts";
import { type Analysis, analyze } from "../compile/run.ts";
import type { ProfileSource, SourceFiles } from "../resolve/source_files.ts";
import type { ToscaFileCache } from "../resolve/tosca_file_cache.ts";
import { type Excerpt, excerptAt, withoutLine } from "./excerpt.ts";
import { lineStart, type PathPart } from "./lines.ts";
import type { NodeBlocks } from "./node_blocks.ts";

/** A document that is being edited. Line endings are LF. */
export interface EditedFile {
  readonly text: string;
  readonly blocks: NodeBlocks;
  /** The document's path in `files`. The content in `files` may be out of date. */
  readonly path: string;
  readonly files: SourceFiles;
  readonly profiles: readonly ProfileSource[];
  readonly cache: ToscaFileCache;
}

/** The analysis of a document around one cursor position. */
export interface EditorContext {
  readonly file: EditedFile;
  readonly analysis: Analysis;
  /** Returns the position of a YAML node in the full document or in an imported file. */
  positionOf(node: YamlNode): SourcePosition;
  /** Converts an offset in the full document to a position. */
  placeOf(offset: number): SourcePosition;
  /** The problems found in the excerpt. They are complete only for the excerpt's `firstLine` to `lastLine`. */
  readonly problems: readonly Problem[];
  readonly excerpt: Excerpt;
}

/**
 * Analyses the excerpt around an offset. If parsing fails, retries without the cursor's line, then with only the text
 * above that line. Returns `undefined` if all attempts fail.
 */
export async function openContext(
  file: EditedFile,
  offset: number,
): Promise<EditorContext | undefined> {
  const excerpt = excerptAt(file.text, file.blocks, offset);
  const { text } = excerpt;
  return await read(file, excerpt, text) ??
    await read(file, excerpt, withoutLine(text, excerpt.offset)) ??
    await read(file, excerpt, text.slice(0, lineStart(text, excerpt.offset)));
}

async function read(
  file: EditedFile,
  excerpt: Excerpt,
  text: string,
): Promise<EditorContext | undefined> {
  const bytes = new TextEncoder().encode(text);
  const { path, files, profiles, cache } = file;
  const around: SourceFiles = {
    ...files,
    read: (each) => each === path ? Promise.resolve(bytes) : files.read(each),
  };
  const { value, problems } = await analyze({ files: around, entry: path, profiles, cache });
  if (!value) return undefined;
  const own = value.toscaFile.file;
  const toDocumentPosition = (position: SourcePosition) =>
    position.file === own ? excerpt.toDocumentPosition(position) : position;
  return {
    file,
    analysis: value,
    positionOf: (node) => toDocumentPosition(positionOf(node)),
    placeOf: (offset) => new SourceText(own, file.text).position(offset, offset),
    excerpt,
    problems: problems.map((each) =>
      each.where?.position
        ? { ...each, where: { ...each.where, position: toDocumentPosition(each.where.position) } }
        : each
    ),
  };
}

/** Returns the YAML node at a path, or `undefined` if the path does not exist. */
export function valueAt(root: YamlNode, path: readonly PathPart[]): YamlNode | undefined {
  let node: YamlNode | undefined = root;
  for (const part of path) {
    if (node?.kind === "map" && typeof part === "string") node = node.get(part);
    else if (node?.kind === "list" && typeof part === "number") node = node.items[part];
    else return undefined;
  }
  return node;
}
