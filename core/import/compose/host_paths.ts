import { compareStrings, joinPath, normalPath, relativePath } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import { literal, type TemplatePath } from "../draft/mod.ts";
import { shortHash } from "./directory_names.ts";
import { writtenFormOf } from "./load/mod.ts";
import type { ProjectContext, ServiceImport } from "./service_import.ts";
import { entriesOf, get, itemsOf, peek } from "./tree.ts";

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

/** Whether `path` is `folder` or is below `folder`. */
export function contains(folder: string, path: string): boolean {
  return `${path}/`.startsWith(folder === "/" ? folder : `${folder}/`);
}

/** Whether another mount of a service covers a file of the folder that is mounted at `target`. */
export function isHidden(definition: YamlNode | undefined, target: string, name: string): boolean {
  return ["volumes", "configs", "secrets"].flatMap((key) => itemsOf(get(definition, key)))
    .map((item) => peek(get(item, "target")) ?? "")
    .some((other) =>
      other.startsWith(`${target}/`) && `${target}/${name}/`.startsWith(`${other}/`)
    );
}

/** Returns the bind mounts of all services. */
export function bindMountsOf(
  { services }: ProjectContext,
): readonly { readonly source: YamlNode; readonly isReadOnly: boolean }[] {
  return [...services.values()].flatMap((each) => itemsOf(get(each, "volumes"))).flatMap((item) => {
    const source = get(item, "source");
    if (peek(get(item, "type")) !== "bind" || !source || !peek(source)) return [];
    return [{ source, isReadOnly: peek(get(item, "read_only")) === "true" }];
  });
}

/**
 * Returns the host path for a path of the model. Relative paths move to `/srv/PROJECT`, except with `--in-place`. The
 * result does not depend on the order of the mounts.
 */
export function hostPath(context: ProjectContext, node: YamlNode): string {
  const { options, folder, root } = context;
  const path = localPath(context, node);
  if (writtenPath(node).startsWith("/") || (options.inPlace && path.startsWith("/"))) return path;
  const own = movedPath(context, node);
  const others = [
    ...bindMountsOf(context).map(({ source }) => source),
    ...entriesOf(get(root, "configs")).flatMap(({ value }) => get(value, "file") ?? []),
  ].filter((each) => !writtenPath(each).startsWith("/")).map((each) => movedPath(context, each))
    .filter((each) => each.path !== path)
    .sort((a, b) => compareStrings(a.rank, b.rank));
  // Outside the project folder too, a mount stays below a mounted parent folder, so that both share their files.
  const parent = others.find((each) => contains(each.path, path) && !contains(each.path, folder));
  if (parent && !contains(folder, path)) {
    return joinPath(hostPath(context, parent.node), relativePath(parent.path, path));
  }
  // Different folders, such as `./data` and `../data`, must not share a path.
  const isTaken = others.some(({ preferred, rank }) =>
    preferred === own.preferred && rank < own.rank
  );
  return isTaken ? `${own.preferred}-${shortHash(own.rank)}` : own.preferred;
}

/** Returns the name of the project's folder below `/srv` and `/mnt`. */
export function dataFolder({ options }: ProjectContext): string {
  return options.dataFolder?.() ?? options.project;
}

interface MovedPath {
  readonly node: YamlNode;
  readonly path: string;
  readonly preferred: string;
  /** If two paths prefer the same host path, the lower rank wins. Paths in the project folder come first. */
  readonly rank: string;
}

function movedPath(context: ProjectContext, node: YamlNode): MovedPath {
  const { folder } = context;
  const [path, written] = [localPath(context, node), writtenPath(node)];
  const isInHome = written.startsWith("~");
  const inside = isInHome
    ? written.replace(/^~\/*|\/+$/g, "")
    : path === folder
    ? ""
    : relativePath(folder, path);
  const isOutside = inside.startsWith("../");
  const name = isOutside ? path.split("/").at(-1)! : inside;
  const home = `/srv/${dataFolder(context)}`;
  const rank = `${isOutside ? 2 : isInHome ? 1 : 0} ${inside}`;
  return { node, path, preferred: name === "" ? home : joinPath(home, name), rank };
}

/** Mounts a file of the container's host read-only. */
export function mountHostFile(service: ServiceImport, path: string, target: string): TemplatePath {
  service.node.map("files").set(literal(target), literal(path));
  return service.node.at("properties", "files", literal(target));
}
