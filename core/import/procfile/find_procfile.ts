import { joinPath } from "../../base/mod.ts";
import { selectsComposeFile } from "../compose/mod.ts";
import type { ImportFiles, ImportOptions } from "../draft/mod.ts";

/** Matches `Procfile`, and variants such as `Procfile.dev`. */
const procfileName = /(^|\/)Procfile(\.(?!ya?ml$|json$)[\w-]+)?$/;

/** Returns the Procfile that a path names. A folder stands for its Procfile, unless it has a compose project. */
export async function findProcfile(
  files: ImportFiles,
  path: string,
  options: ImportOptions,
): Promise<string | undefined> {
  if (await files.kind(path) !== "directory") return procfileName.test(path) ? path : undefined;
  const procfile = joinPath(path === "." ? "" : path, "Procfile");
  const isChosen = await files.kind(procfile) === "file" &&
    !await selectsComposeFile(files, path, options);
  return isChosen ? procfile : undefined;
}
