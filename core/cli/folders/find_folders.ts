/** Finds the Folder artifacts of a template by scanning its YAML, and reads them for the upload. */
import { folderPatterns, joinPath, normalPath, parentOf } from "../../base/mod.ts";
import { parseYaml, stringOf, type YamlNode } from "../../yaml/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { displayPath } from "../files/import_access.ts";
import { awaitRead } from "../files/user_files.ts";
import { withFinalIgnoreFile } from "./build_context.ts";
import { ChunkCache } from "./chunk_cache.ts";
import { type ChunkedFolder, chunkFolder, type ReadPart } from "./chunk_folder.ts";
import { listFolder } from "./list_folder.ts";

export interface LocalFolder {
  /** The working directory is `""`. */
  readonly path: string;
  readonly patterns: readonly string[];
  readonly content: ChunkedFolder;
}

/**
 * `documents` has the YAML files by local path. A missing folder is skipped, and the compiler reports it. `inputFiles` are
 * omitted from every folder, because inputs may be secret.
 */
export async function readFolders(
  env: CliEnvironment,
  documents: ReadonlyMap<string, Uint8Array>,
  inputFiles: readonly string[],
): Promise<LocalFolder[]> {
  const absolute = (path: string): string => normalPath(joinPath(env.directory(), path));
  const trees = [...documents].flatMap(([file, bytes]) => {
    const tree = parseYaml(new TextDecoder().decode(bytes), file).value;
    return at(tree, "tosca_definitions_version") ? [{ file, tree: tree! }] : [];
  });
  const parents = new Map(
    trees.flatMap(({ tree }) => entriesOf(at(tree, "artifact_types")))
      .map(([name, type]) => [name, shortName(at(type, "derived_from"))]),
  );
  const found = new Map<string, LocalFolder>();
  for (const { file, tree } of trees) {
    for (const [name, artifact] of artifactsIn(tree)) {
      const given = textOf(at(artifact, "file"));
      if (given === undefined || given.startsWith("/") || at(artifact, "repository")) continue;
      const type = builtInAncestor(shortName(at(artifact, "type")), parents);
      if (type !== "Folder" && type !== "SourceFolder") continue;
      const isSource = type === "SourceFolder";
      const path = normalPath(joinPath(parentOf(file), given));
      const exclude = at(at(artifact, "properties"), "exclude");
      const items = exclude?.kind === "list" ? exclude.items : [];
      const patterns = folderPatterns(
        name,
        items.flatMap((each) => stringOf(each) ?? []),
        isSource,
      );
      const key = JSON.stringify([path, patterns]);
      if (found.has(key) || (await env.files.stat(path || "."))?.kind !== "directory") continue;
      // The template is not part of a folder around it, so that editing the template rebuilds nothing.
      const prefix = absolute(path).replace(/\/?$/, "/");
      const omitted = new Set(
        [...trees.map(({ file }) => file), ...inputFiles].map(absolute)
          .flatMap((file) => file.startsWith(prefix) ? [file.slice(prefix.length)] : []),
      );
      const folder = path === env.directory() ? "." : displayPath(env, path) || ".";
      const cache = await ChunkCache.open(env, prefix + patterns.join());
      const ignoredBuildFiles = name === "context" && !isSource ? [] : undefined;
      const entries = await listFolder(env, folder, {
        patterns,
        omitted,
        stamps: cache.stamps,
        ignoredBuildFiles,
      });
      const readPart: ReadPart = (inside, offset, length) => {
        const local = joinPath(folder, inside);
        return awaitRead(local, env.files.readPart(local, offset, length), {
          fix: "Make the file readable, or add it to .dockerignore",
        });
      };
      const final = ignoredBuildFiles
        ? withFinalIgnoreFile({ entries, readPart }, ignoredBuildFiles)
        : { entries, readPart };
      const content = await chunkFolder(folder, final.entries, final.readPart, cache);
      await cache.save();
      found.set(key, { path, patterns, content });
    }
  }
  return [...found.values()];
}

/** Returns the possible local paths of each build file, in order of preference. */
export function buildFilesIn(documents: ReadonlyMap<string, Uint8Array>): string[][] {
  const search = (file: string, node: YamlNode | undefined): string[][] =>
    entriesOf(node).flatMap(([key, value]) => {
      if (key !== "artifacts") return search(file, value);
      const [recipe, context] = ["containerfile", "context"].map((name) =>
        textOf(at(at(value, name), "file"))
      );
      const paths = recipe
        ? [recipe]
        : context
        ? [`${context}/Containerfile`, `${context}/Dockerfile`]
        : [];
      return [paths.map((path) => normalPath(joinPath(parentOf(file), path)))];
    });
  return [...documents].flatMap(([file, bytes]) =>
    search(file, parseYaml(new TextDecoder().decode(bytes), file).value)
  );
}

/** A template's own type named `Folder` takes precedence over the built-in type. */
function builtInAncestor(name: string, parents: ReadonlyMap<string, string>): string {
  const seen = new Set<string>();
  while (parents.has(name) && !seen.has(name)) {
    seen.add(name);
    name = parents.get(name)!;
  }
  return name;
}

function* artifactsIn(node: YamlNode): Generator<[string, YamlNode]> {
  for (const [key, value] of entriesOf(node)) {
    yield* key === "artifacts" ? entriesOf(value) : artifactsIn(value);
  }
}

function entriesOf(node: YamlNode | undefined): [string, YamlNode][] {
  if (node?.kind !== "map") return [];
  return node.entries.map(({ key, value }) => [stringOf(key) ?? "", value]);
}

function at(node: YamlNode | undefined, key: string): YamlNode | undefined {
  return node?.kind === "map" ? node.get(key) : undefined;
}

function textOf(node: YamlNode | undefined): string | undefined {
  return node && stringOf(node);
}

/** Returns a type's name without its namespace. */
function shortName(node: YamlNode | undefined): string {
  return (textOf(node) ?? "").split(":").at(-1)!;
}
