import { scanYaml, stringOf, type YamlNode } from "../../yaml/lazy.ts";

/** A remote file that a template imports. */
export interface ImportedUrl {
  readonly url: string;
  /** The URL of the file's TOSCA repository, if any. Paths with a leading slash are resolved against it. */
  readonly root: string | undefined;
}

/**
 * Returns the URLs that a TOSCA file imports, without compiling the file: absolute URLs, paths in remote repositories,
 * and relative paths if the file itself is remote.
 */
export async function importedUrls(
  bytes: Uint8Array,
  file: string,
  root?: string,
): Promise<ImportedUrl[]> {
  if (!/\.ya?ml$/i.test(file.replace(/[?#].*$/, ""))) return [];
  const tree = await scanYaml(bytes, file);
  if (tree?.kind !== "map") return [];
  const imports = tree.get("imports");
  if (imports?.kind !== "list") return [];
  return imports.items.flatMap((item) => {
    const url = stringOf(item) ?? textAt(item, "url");
    if (url === undefined) return [];
    const repository = textAt(item, "repository");
    const base = repository === undefined
      ? url.startsWith("/") ? root : undefined
      : repositoryUrl(tree, repository);
    const full = base === undefined
      ? url
      : `${base.replace(/\/?$/, "/")}${url.replace(/^\/+/, "")}`;
    const inside = base ?? root;
    if (isOnServer(full)) return [{ url: full, root: inside }];
    const isBeside = isOnServer(file) && !/^[a-z][a-z0-9+.-]*:/i.test(full);
    return isBeside ? [{ url: new URL(full, file).href, root: inside }] : [];
  });
}

/**
 * Returns the URLs of a TOSCA file's artifacts: absolute URLs, paths in remote repositories, and relative paths if the
 * file itself is remote.
 */
export async function artifactUrls(bytes: Uint8Array, file: string): Promise<string[]> {
  if (!/\.ya?ml$/i.test(file.replace(/[?#].*$/, ""))) return [];
  const tree = await scanYaml(bytes, file);
  if (tree?.kind !== "map") return [];
  const urls: string[] = [];
  const add = (artifact: YamlNode) => {
    const name = textAt(artifact, "file");
    const repository = textAt(artifact, "repository");
    if (name === undefined) return;
    const base = repository === undefined ? undefined : repositoryUrl(tree, repository);
    const full = base === undefined ? name : `${base.replace(/\/?$/, "/")}${name}`;
    const isBeside = isOnServer(file) && !/^[a-z][a-z0-9+.-]*:/i.test(full);
    if (isOnServer(full)) urls.push(full);
    else if (isBeside) urls.push(new URL(full, file).href);
  };
  const visit = (node: YamlNode): void => {
    if (node.kind === "list") node.items.forEach(visit);
    if (node.kind !== "map") return;
    for (const { key, value } of node.entries) {
      if (stringOf(key) === "artifacts" && value.kind === "map") {
        value.entries.forEach((each) => add(each.value));
      } else visit(value);
    }
  };
  visit(tree);
  return urls;
}

function isOnServer(name: string): boolean {
  return /^https?:\/\//i.test(name);
}

function repositoryUrl(root: YamlNode, name: string): string | undefined {
  const repositories = root.kind === "map" ? root.get("repositories") : undefined;
  const found = repositories?.kind === "map" ? repositories.get(name) : undefined;
  return found && (stringOf(found) ?? textAt(found, "url"));
}

function textAt(node: YamlNode, key: string): string | undefined {
  const value = node.kind === "map" ? node.get(key) : undefined;
  return value && stringOf(value);
}
