import type { AsideSpec } from "../../../store/mod.ts";

/** Names data that was set aside in a graph: the same copy may be restored, and set aside again, more than once. */
export function restoreKey({ copy, at }: Pick<AsideSpec, "copy" | "at">): string {
  return `${copy} ${at}`;
}

const emptyPrefix = "empty ";

const needsDiskSuffix = " on its disk";

/**
 * Returns the graph's key for a request to start with an empty directory. With `needsDisk`, the request does not permit a start
 * while the directory's disk is not mounted.
 */
export function emptyKey(
  at: string,
  { needsDisk = false }: { readonly needsDisk?: boolean } = {},
): string {
  return emptyPrefix + at + (needsDisk ? needsDiskSuffix : "");
}

/** Whether a key requests an empty directory on the directory's own disk. */
export function needsDisk(key: string): boolean {
  return isEmptyKey(key) && key.endsWith(needsDiskSuffix);
}

export function isEmptyKey(key: string): boolean {
  return key.startsWith(emptyPrefix);
}
