import { normalPath } from "../../base/mod.ts";
import type { ImportFiles } from "../../import/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { readFile } from "./user_files.ts";

/** Gives the importer read access to the user's files. */
export function importFileAccess(env: CliEnvironment): ImportFiles {
  return {
    read: async (path) =>
      (await env.files.stat(path))?.kind === "file" ? await readFile(env, path) : undefined,
    kind: async (path) => (await env.files.stat(path))?.kind,
    isPrivate: async (path) => (await env.files.stat(path))?.isPrivate ?? false,
    sizeBytes: async (path) => (await env.files.stat(path))?.sizeBytes ?? 0,
    list: async (path) =>
      (await env.files.stat(path))?.kind === "directory" ? await env.files.list(path) : [],
    absolute: (path) => absolutePath(env, path),
  };
}

export function absolutePath(env: CliEnvironment, path: string): string {
  return normalPath(path.startsWith("/") ? path : `${env.directory()}/${path}`) || "/";
}

/** Returns a path as the user would type it: relative if the file is below the working directory. */
export function displayPath(env: CliEnvironment, path: string): string {
  const prefix = `${env.directory()}/`;
  return path.startsWith(prefix) ? path.slice(prefix.length) : path;
}
