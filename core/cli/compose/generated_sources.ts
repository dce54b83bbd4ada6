import { generatedName, joinPath, normalPath } from "../../base/mod.ts";
import type { SourceFiles } from "../../tosca/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { importFileAccess } from "../files/import_access.ts";

/** Returns the compiler's view of a generated template, and of the artifacts around its absolute `folder`. */
export function generatedSources(
  env: CliEnvironment,
  folder: string,
  template: string,
): { readonly files: SourceFiles; readonly entry: string } {
  const { read, kind } = importFileAccess(env);
  const bytes = new TextEncoder().encode(template);
  const files: SourceFiles = {
    read: async (path) =>
      path === generatedName ? bytes : await read(normalPath(joinPath(folder, path))),
    isFolder: async (path) => await kind(normalPath(joinPath(folder, path))) === "directory",
  };
  return { files, entry: generatedName };
}
