import { joinPath, normalPath, relativePath } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import { literal, type TemplatePath } from "../draft/mod.ts";
import { writtenFormOf } from "./load/mod.ts";
import type { ProjectContext, ServiceImport } from "./service_import.ts";
import { peek } from "./tree.ts";

/** File extensions, for guessing whether a path that does not exist is a file or a folder. */
export const looksLikeFile =
  /[^/]\.(conf|cfg|ini|ya?ml|toml|json|sh|sql|env|xml|txt|pem|crt|key|htpasswd|js|py|php|cnf|properties|db|sqlite3?|html?|rules|list|lua|vcl|template|sock)$|\/\.env$/i;

/** Returns a path as the user wrote it, such as `./data`, with the values of its variables. */
export function writtenPath(node: YamlNode): string {
  return peek(writtenFormOf(node) ?? node) ?? "";
}

/** Returns the local path of a bind mount's source. A Windows path counts as a folder next to the compose file. */
export function localPath({ folder }: ProjectContext, node: YamlNode): string {
  const path = peek(node) ?? "";
  const [, rest] = /^(?:[a-z]:[\\/]|\\\\)(.*)$/i.exec(path) ?? [];
  return rest === undefined ? path : normalPath(`${folder}/${rest.replaceAll("\\", "/")}`);
}

/** Returns the host path for a path of the model. Relative paths move to `/srv/PROJECT`, except with `--in-place`. */
export function hostPath(context: ProjectContext, node: YamlNode): string {
  const { options, folder, hostPaths } = context;
  const [path, written] = [localPath(context, node), writtenPath(node)];
  if (written.startsWith("/") || (options.inPlace && path.startsWith("/"))) return path;
  const home = `/srv/${options.project}`;
  const inside = written.startsWith("~")
    ? written.replace(/^~\/*|\/+$/g, "")
    : path === folder
    ? ""
    : relativePath(folder, path);
  const name = inside.startsWith("../") ? path.split("/").at(-1)! : inside;
  const preferred = name === "" ? home : joinPath(home, name);
  // Different folders, such as `./data` and `../data`, must not share a path.
  let there = preferred;
  for (let number = 2; (hostPaths.get(there) ?? path) !== path; number++) {
    there = `${preferred}-${number}`;
  }
  hostPaths.set(there, path);
  return there;
}

/** Mounts a file of the container's host read-only. */
export function mountHostFile(service: ServiceImport, path: string, target: string): TemplatePath {
  service.node.map("files").set(literal(target), literal(path));
  return service.node.at("properties", "files", literal(target));
}
