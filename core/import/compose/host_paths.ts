import { joinPath, relativePath, shellQuote } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import type { ProjectContext, ServiceImport } from "./service_import.ts";

/** File extensions, for guessing whether a path that does not exist is a file or a folder. */
export const looksLikeFile =
  /[^/]\.(conf|cfg|ini|ya?ml|toml|json|sh|sql|env|xml|txt|pem|crt|key|htpasswd|js|py|php|cnf|properties|db|sqlite3?|html?|rules|list|lua|vcl|template)$/i;

/** Returns the host path for a bind mount that was relative to the compose file or to the user's home directory. */
export function hostPath({ files, options, folder }: ProjectContext, path: string): string {
  const home = `/srv/${options.project}`;
  if (path.startsWith("~")) return joinPath(home, path.replace(/^~\/*/, ""));
  const whole = files.absolute(path);
  if (options.inPlace) return whole;
  const start = files.absolute(folder || ".");
  if (whole === start) return home;
  const inside = relativePath(start, whole);
  return joinPath(home, inside.startsWith("../") ? whole.split("/").at(-1)! : inside);
}

/** Adds a note that a directory has a new location, with the command that copies its contents. */
export async function noteMovedDirectory(
  service: ServiceImport,
  item: YamlNode,
  source: string,
  path: string,
  there: string,
): Promise<void> {
  const { files, options, folder, directories } = service.context;
  const home = `/srv/${options.project}`;
  const isFull = (await files.list(path)).length > 0;
  const isInside = !/^~|(^|\/)\.\.\//.test(source);
  const enter = folder === "" ? "" : `cd ${shellQuote(folder)}; `;
  const copy = isInside
    ? `mkdir -p ${home}; ${enter}cp -a --parents {} ${home}`
    : `mkdir -p ${home}; cp -a ${shellQuote(path)} ${shellQuote(there)}`;
  const before = source.startsWith("~")
    ? "in your home directory"
    : "next to the compose file; --in-place keeps the current path";
  service.addNote("differs", item, `is now under ${home} instead of ${before}`, {
    item: source,
    place: directories.get(`path ${there}`)?.at(),
    ...(isFull && { fix: `Copy the contents: ${copy}` }),
  });
}
