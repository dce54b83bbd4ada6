/** Returns the parent directory of a path, without a trailing slash. Returns `""` for a bare name. */
export function parentOf(path: string): string {
  const at = path.lastIndexOf("/");
  return at < 0 ? "" : path.slice(0, at);
}

/** Like `parentOf`, but the parent of `/srv` is `/`. */
export function absoluteParentOf(path: string): string {
  return parentOf(path) || "/";
}

/** Joins a directory and a name. The directory `""` means the working directory. */
export function joinPath(folder: string, name: string): string {
  return folder === "" || name.startsWith("/") ? name : `${folder}/${name}`;
}

/** Normalises a path by removing `.`, repeated slashes and inner `..`. A relative path keeps its leading `..`. */
export function normalPath(path: string): string {
  const out: string[] = [];
  for (const part of path.split("/")) {
    if (part === "" || part === ".") continue;
    if (part === ".." && out.length > 0 && out.at(-1) !== "..") out.pop();
    else if (part !== ".." || !path.startsWith("/")) out.push(part);
  }
  return (path.startsWith("/") ? "/" : "") + out.join("/");
}

/** Returns `path` relative to `folder`. Both arguments must be absolute. */
export function relativePath(folder: string, path: string): string {
  const from = folder.split("/").filter((part) => part !== "");
  const to = path.split("/").filter((part) => part !== "");
  let shared = 0;
  while (shared < from.length && shared < to.length - 1 && from[shared] === to[shared]) shared++;
  return [...from.slice(shared).map(() => ".."), ...to.slice(shared)].join("/");
}
