import type { AsideSpec } from "../../../store/mod.ts";

/**
 * Identifies set-aside data in a graph. It includes the time, because data can be restored and set aside repeatedly.
 */
export function restoreKey({ copy, at }: Pick<AsideSpec, "copy" | "at">): string {
  return `${copy} ${at}`;
}

export function copyOfKey(key: string): string {
  return key.split(" ")[0];
}

const emptyPrefix = "empty ";

const needsDiskSuffix = " on its disk";

/** Returns the key that requests an empty directory. With `needsDisk`, the directory's disk must be mounted first. */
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
